/**
 * A deterministic simulation run of one service on one host, derived from one seed. It mixes commands with agent
 * crashes, power losses, file system errors, hanging plugins and process crashes.
 *
 * Independent checks verify that no acknowledged change is lost, that no process runs twice, that the host converges
 * within a time limit after the faults stop, and that a delete leaves no files or processes behind.
 */
import assert from "node:assert/strict";
import { isUnhandled, ProblemError } from "../../../core/base/mod.ts";
import {
  type FakeMachine,
  type FaultRule,
  type Faults,
  type PluginModel,
  SeededRandom,
} from "../../../core/sim/mod.ts";
import { checkHost, type DesiredState, LifecycleAgent } from "./service_lifecycle.ts";
import { SimulatedHost } from "./simulated_host.ts";

export interface HostSimulationOptions {
  readonly seed: string;
  /** Number of successive agent processes that run with faults. */
  readonly lives: number;
  /** Replaces plugin models with broken ones, to test that the checks detect the bugs. */
  readonly plugins?: Readonly<Record<string, PluginModel>>;
}

/** The log and statistics of a simulation run. */
export interface HostSimulationReport {
  readonly lines: readonly string[];
  readonly effects: number;
  readonly virtualMs: number;
}

/** The maximum duration of an agent process with faults, and the time limit for the final agent to converge. */
const lifeMs = 40_000;
const healMs = 240_000;
const yearMs = 365 * 86_400_000;

/** Runs a single-host simulation. If an invariant is violated, throws an error whose message contains the full log. */
export async function runHostSimulation(
  { seed, lives, plugins }: HostSimulationOptions,
): Promise<HostSimulationReport> {
  const simulation = new HostSimulation(seed, plugins);
  try {
    return await simulation.run(lives);
  } catch (error) {
    const message = error instanceof Error ? error.message : String(error);
    throw new Error(
      `seed ${seed}: ${message}\n${simulation.lines.join("\n")}\n` +
        `replay: deno task sim --seed ${seed} --lives ${lives}`,
      { cause: error },
    );
  }
}

class HostSimulation {
  readonly lines: string[] = [];
  readonly #random: SeededRandom;
  readonly #plugins: Readonly<Record<string, PluginModel>>;
  #host!: SimulatedHost;
  #effects = 0;
  /** The possible desired states: the last acknowledged request, plus later unacknowledged requests. */
  #possible: DesiredState[] = ["gone"];
  readonly #doubled: string[] = [];

  constructor(seed: string, plugins: HostSimulationOptions["plugins"] = {}) {
    this.#plugins = plugins;
    this.#random = new SeededRandom(seed).stream("story");
  }

  async run(lives: number): Promise<HostSimulationReport> {
    const program = (argv: readonly string[], env: Readonly<Record<string, string>>) =>
      this.#begin(argv, env);
    this.#host = await SimulatedHost.seeded({ program }, this.#plugins);
    this.#machine.disk.syncAll();
    for (let life = 0; life < lives; life++) await this.#runWithFaults();
    await this.#heal();
    const virtualMs = this.#host.clock.monotonicMs();
    return { lines: this.lines, effects: this.#effects, virtualMs };
  }

  get #machine(): FakeMachine {
    return this.#host.machine;
  }

  /** Checks on each process start that the same program is not already running. */
  #begin(argv: readonly string[], env: Readonly<Record<string, string>>) {
    if (this.#machine.running().some((each) => each.argv[0] === argv[0])) {
      this.#doubled.push(`"${argv[0]}" is started while it runs, at ${this.#now}`);
    }
    return { ...(env.PORT && { listens: [`tcp/${env.PORT}`] }) };
  }

  get #now(): string {
    return `${this.#host.clock.monotonicMs()} ms`;
  }

  #log(line: string): void {
    this.lines.push(`  ${this.#now}: ${line}`);
  }

  async #runWithFaults(): Promise<void> {
    const random = this.#random;
    const rules = Array.from({ length: random.integer(0, 2) }, () => this.#rule());
    const stopAt = random.chance(0.6)
      ? {
        effect: random.integer(1, 120),
        moment: random.pick(["before", "torn", "after"] as const),
      }
      : undefined;
    this.#log(`a life${stopAt ? ` to effect ${stopAt.effect} (${stopAt.moment})` : ""}`);
    const { survived, faults } = await LifecycleAgent.run(
      this.#host,
      (life) => this.#work(life),
      { rules, ...(stopAt && { stopAt }) },
    ).catch((error) => this.#tolerateStartFailure(error));
    this.#effects += faults?.effects.length ?? 0;
    if (!survived) this.#log(`the agent died at ${faults?.effects.at(-1) ?? "its start"}`);
    this.#checkNothingDoubled();
    if (random.chance(0.2)) {
      this.#log("the power fails");
      this.#machine.powerLoss();
      this.#stepWall(random.integer(-yearMs, yearMs));
      this.#machine.boot();
    } else if (random.chance(0.5)) this.#stepWall(random.integer(-600_000, 600_000));
  }

  #stepWall(byMs: number): void {
    this.#log(`the wall clock jumps by ${byMs} ms`);
    this.#host.clock.stepWall(byMs);
  }

  /** Tolerates an agent that fails to start because of file system faults, but rethrows internal errors. */
  #tolerateStartFailure(error: unknown): { survived: boolean; faults?: Faults } {
    if (!(error instanceof ProblemError)) throw error;
    assert.ok(!isUnhandled(error.problem), error.message);
    this.#log(`the agent did not start: ${error.message}`);
    return { survived: false };
  }

  async #work(life: LifecycleAgent): Promise<void> {
    const until = this.#host.clock.monotonicMs() + lifeMs;
    while (this.#host.clock.monotonicMs() < until && !life.faults.isStopped) {
      if (this.#random.chance(0.5)) await this.#ask(life);
      if (this.#random.chance(0.3)) this.#killOne();
      const pauseMs = this.#random.integer(10, 15_000);
      await this.#host.clock.sleep(pauseMs);
    }
  }

  async #ask(life: LifecycleAgent): Promise<void> {
    const wanted: DesiredState = this.#random.chance(0.25) ? "gone" : {
      greeting: `hello ${this.#random.integer(1, 3)}`,
      ...(this.#random.chance(0.5) && { port: 20_005 + this.#random.integer(0, 1) }),
    };
    this.#log(`asks for ${JSON.stringify(wanted)}`);
    this.#possible.push(wanted);
    try {
      await life.ask(wanted);
      this.#possible = [wanted];
      this.#log("the request is acknowledged");
    } catch (error) {
      if (error instanceof ProblemError) {
        assert.ok(!isUnhandled(error.problem), `${error.message}: ${error.problem.why}`);
      } else if (!(error instanceof assert.AssertionError)) throw error;
      this.#log(`which fails: ${error.message.split("\n")[0]}`);
    }
  }

  #killOne(): void {
    const running = this.#machine.running();
    if (running.length === 0) return;
    const process = this.#random.pick(running);
    this.#log(`"${process.argv[0]}" is killed`);
    this.#machine.exit(process);
  }

  #rule(): FaultRule {
    const random = this.#random;
    const skip = random.integer(0, 60);
    const times = random.integer(1, 5);
    const state = /^\/state/;
    const rule: FaultRule = random.pick<FaultRule>([
      { operations: ["writeNew", "append"], fault: { fail: "ENOSPC" } },
      { operations: ["writeNew", "rename"], subject: state, fault: { fail: "EIO" } },
      { operations: ["readText", "list", "stat"], subject: state, fault: { fail: "ESTALE" } },
      { operations: ["readText", "list"], subject: state, fault: { fail: "ETIMEDOUT" } },
      { operations: ["link"], fault: { doneButFails: "EEXIST" } },
      { operations: ["rename"], subject: state, fault: { doneButFails: "EIO" } },
      { operations: ["list"], subject: state, fault: { staleListMs: 30_000 } },
      { operations: ["tryLock"], fault: { lostLock: true } },
      { operations: ["plugin"], fault: { hang: true } },
      { operations: ["plugin"], subject: /process/, fault: { fail: "EIO" } },
      { operations: ["readText", "writeNew", "link"], fault: { delayMs: 3_000 } },
    ]);
    this.#log(`${rule.operations} ${rule.subject ?? ""} will ${JSON.stringify(rule.fault)}`);
    return { ...rule, skip, times };
  }

  /**
   * The fault-free phase: the host must converge to the acknowledged state without new requests. Then a change and a
   * delete must succeed.
   */
  async #heal(): Promise<void> {
    this.#log("the faults end");
    await LifecycleAgent.run(this.#host, () => this.#host.clock.sleep(healMs));
    this.#checkNothingDoubled();
    this.#checkPossible();
    const last: DesiredState = { greeting: "hello again", port: 20_007 };
    await LifecycleAgent.run(this.#host, async (life) => {
      await life.reach(last);
      await this.#host.clock.sleep(healMs); // abandoned claims are released after a delay
    });
    checkHost(this.#host, last);
    await LifecycleAgent.run(this.#host, (life) => life.reach("gone"));
    await LifecycleAgent.run(this.#host, () => this.#host.clock.sleep(healMs));
    checkHost(this.#host, "gone");
  }

  #checkPossible(): void {
    const failures = this.#possible.map((wanted) => {
      try {
        checkHost(this.#host, wanted, { isDeleted: false });
        return undefined;
      } catch (error) {
        return `not as ${JSON.stringify(wanted)}: ${(error as Error).message}`;
      }
    });
    assert.ok(failures.includes(undefined), failures.join("\n"));
  }

  #checkNothingDoubled(): void {
    assert.deepEqual(this.#doubled, []);
  }
}
