/**
 * The lifecycle of one service on one host (deploy, change, delete), in stages that a fault sweep can interrupt.
 *
 * The postconditions of each stage are checked here, independently of the agent's code.
 */
import assert from "node:assert/strict";
import { type Agent, createAgent } from "../../../core/agent/mod.ts";
import { ProblemError } from "../../../core/base/mod.ts";
import type {
  DiskDirectory,
  DiskNode,
  FakeMachine,
  Faults,
  FaultsOptions,
} from "../../../core/sim/mod.ts";
import { helloGraph } from "../fixtures/hello_graph.ts";
import { modelLanguage, SimulatedHost, uploadOf } from "./simulated_host.ts";
import { traces } from "./simulated_service.ts";

export const ref = { namespace: "default", service: "hello" };

/** The stages that the fault sweep interrupts. */
export const stages = ["deploy", "change", "delete"] as const;
export type Stage = typeof stages[number];

/** The desired state of the service, or `gone` after a delete. */
export type DesiredState = { readonly greeting: string; readonly port?: number } | "gone";

const desiredByStage: Readonly<Record<Stage, DesiredState>> = {
  deploy: { greeting: "hello" },
  change: { greeting: "good day" },
  delete: "gone",
};

/** How long a restarted agent runs without requests, so that it can clean up. */
const aloneMs = 150_000;

/** One agent process, which may be killed at any side effect. */
export class LifecycleAgent {
  #agent?: Agent;
  readonly #ended = new AbortController();
  #running?: Promise<void>;

  private constructor(readonly host: SimulatedHost, readonly faults: Faults) {}

  /** Starts an agent and runs `work` with it. Returns whether the agent survived until `work` finished. */
  static async run(
    host: SimulatedHost,
    work: (life: LifecycleAgent) => Promise<void>,
    faulty: Omit<FaultsOptions, "clock"> = {},
  ): Promise<{ survived: boolean; faults: Faults }> {
    const { ports, faults } = host.ports(faulty);
    const life = new LifecycleAgent(host, faults);
    const all = (async () => {
      life.#agent = await createAgent(ports, host.options, modelLanguage);
      life.#running = life.#agent.run(life.#ended.signal);
      life.#running.catch(() => {});
      await work(life);
      life.#ended.abort();
      await life.#running;
      await life.#agent.close();
    })();
    await host.clock.run(Promise.race([all, faults.stopped()]));
    return { survived: !faults.isStopped, faults };
  }

  /** Requests a stage's desired state, and waits for convergence. */
  runStage(stage: Stage): Promise<void> {
    return this.reach(desiredByStage[stage]);
  }

  /** Requests a desired state, and waits for convergence. */
  async reach(wanted: DesiredState): Promise<void> {
    const generation = await this.ask(wanted);
    if (generation === undefined) return;
    const never = new AbortController().signal;
    let last;
    for await (const each of this.#agent!.handlers.services.follow(ref, generation, never)) {
      last = each;
    }
    assert.equal(last?.kind, "settled", `${JSON.stringify(wanted)}: ${JSON.stringify(last)}`);
  }

  /**
   * Requests a desired state, and waits only for the acknowledgement. Returns the generation to follow, if there is
   * one.
   */
  async ask(wanted: DesiredState): Promise<number | undefined> {
    const { handlers } = this.#agent!;
    const services = await handlers.services.list();
    const isThere = services.some(({ ref: { service } }) => service === ref.service);
    if (wanted === "gone" && !isThere) return undefined;
    const answer = wanted === "gone"
      ? await handlers.services.delete(ref, {})
      : await handlers.services.deploy(requestFor(wanted));
    // The timers of a killed agent still fire on the host's clock, but a dead process sends no answer.
    if (this.faults.isStopped) await new Promise(() => {});
    assert.deepEqual(answer.problems, []);
    return answer.generation;
  }

  async rest(): Promise<void> {
    await this.host.clock.sleep(aloneMs);
  }
}

function requestFor({ greeting, port }: Exclude<DesiredState, "gone">) {
  const graph = helloGraph({ greeting, ...(port !== undefined && { port: { port } }) });
  const files = { "service.yaml": graph, "serve.sh": "#!/bin/sh\n" };
  // Disable rollback: a process killed right after a change would trigger it, but the checks expect every acknowledged
  // change to persist.
  return { ref, template: { upload: uploadOf(files) }, turns: { rollback: false } };
}

/**
 * Asserts that the host matches the desired state and has no leftovers. Unless `isDeleted` is set, the shared state may
 * still hold the documents of an absent service, from a deploy that was interrupted before its acknowledgement.
 */
export function checkHost(
  host: SimulatedHost,
  wanted: DesiredState,
  { isDeleted = true }: { readonly isDeleted?: boolean } = {},
): void {
  if (wanted === "gone") return checkNothingLeft(host, isDeleted);
  const { machine } = host;
  const running = machine.running();
  assert.deepEqual(running.map(({ argv }) => argv[0]).sort(), ["client", "web"], "each runs once");
  const [web, client] = ["web", "client"].map((name) =>
    running.find(({ argv }) => argv[0] === name)!
  );
  assert.equal(web.env.GREETING, wanted.greeting);
  if (wanted.port !== undefined) assert.equal(web.env.PORT, String(wanted.port));
  assert.equal(client.env.SERVER, web.env.PORT);
  assert.deepEqual(claimsOf(machine), [`/state/hosts/alpha/claims/tcp/${web.env.PORT}`]);
  assert.deepEqual(tree(machine, "/own/data"), [
    "/own/data/khutulun.hello.site-0/",
    "/own/data/khutulun.hello.web-0/",
    "/own/data/khutulun.hello.web-0/serve.sh",
  ]);
  if (host.options.systemd === "none") {
    const pids = tree(machine, "/run/khutulun")
      .map((path) => [path, host.files()[path].split(" ")[0]]);
    assert.deepEqual(pids, [
      ["/run/khutulun/khutulun.hello.client-0.pid", String(client.pid)],
      ["/run/khutulun/khutulun.hello.web-0.pid", String(web.pid)],
    ]);
    return;
  }
  const units = ["khutulun.hello.client-0.service", "khutulun.hello.web-0.service"];
  assert.deepEqual(running.map(({ unit }) => unit).sort(), units);
  assert.deepEqual(tree(machine, unitDirectory), [
    ...units.flatMap((unit) => [unit.replace(/service$/, "env"), unit])
      .map((name) => `${unitDirectory}/${name}`),
    `${unitDirectory}/multi-user.target.wants/`,
    ...units.map((unit) => `${unitDirectory}/multi-user.target.wants/${unit}`),
  ]);
}

/** The directory of unit files on a host with systemd. */
export const unitDirectory = "/etc/systemd/system";

function checkNothingLeft(host: SimulatedHost, isDeleted: boolean): void {
  const { machine } = host;
  assert.deepEqual(machine.running().map(({ argv }) => argv), [], "nothing runs");
  assert.deepEqual(claimsOf(machine), []);
  for (
    const place of [
      ...["/own/data", "/own/boot", "/run/khutulun", "/log", "/own/ledger/default"],
      unitDirectory,
    ]
  ) {
    const left = tree(machine, place).filter((path) => path !== "/run/khutulun/checked");
    assert.deepEqual(left, [], `nothing is left in ${place}`);
  }
  // A deploy that was interrupted before its first document never created a service, so its hidden files remain.
  const documents = tree(machine, "/state/namespaces/default/service")
    .filter((path) => !path.endsWith("/") && !path.split("/").at(-1)!.startsWith("."));
  if (isDeleted) assert.deepEqual(documents, []);
}

function claimsOf(machine: FakeMachine): string[] {
  return tree(machine, "/state/hosts/alpha/claims")
    .filter((path) => !path.endsWith("/") && !path.includes("/."));
}

/** Returns every path below a directory. The paths of directories end with a slash. */
function tree(machine: FakeMachine, root: string): string[] {
  const found = machine.disk.find(root);
  const below = (node: DiskDirectory, path: string): string[] =>
    [...node.entries].flatMap(([name, child]) => pathsOf(child, `${path}/${name}`)).sort();
  const pathsOf = (node: DiskNode, path: string): string[] =>
    node.kind === "directory" ? [`${path}/`, ...below(node, path)] : [path];
  return found?.kind === "directory" ? below(found, root) : [];
}

/**
 * A crash point: the number of the side effect at which the agent is killed, and how. `power` simulates a power loss of
 * the whole host.
 */
export interface CrashPoint {
  readonly stage: Stage;
  readonly effect: number;
  readonly moment: "before" | "torn" | "after" | "power";
  /** Whether the command is repeated as soon as the next agent starts, before that agent has cleaned up. */
  readonly isRetriedAtOnce: boolean;
}

/** Returns the number of an agent's side effects from its start to the end of a stage. */
export async function countEffects(
  stage: Stage,
  seeded: () => Promise<SimulatedHost> = SimulatedHost.seeded,
): Promise<number> {
  const host = await hostBefore(stage, seeded);
  const { faults } = await LifecycleAgent.run(host, (life) => life.runStage(stage));
  checkHost(host, desiredByStage[stage]);
  return faults.effects.length;
}

/**
 * Runs the lifecycle up to a crash point, restarts the agent, repeats the request and finishes the lifecycle. The
 * result must be the same as without the crash.
 */
export async function checkCrashRecovery(
  { stage, effect, moment, isRetriedAtOnce }: CrashPoint,
  seeded: () => Promise<SimulatedHost> = SimulatedHost.seeded,
): Promise<string> {
  const host = await hostBefore(stage, seeded);
  const stopAt = { effect, moment: moment === "power" ? "before" : moment } as const;
  const { survived, faults } = await LifecycleAgent.run(host, (life) => life.runStage(stage), {
    stopAt,
  });
  const where = faults.effects.at(-1)!;
  if (!survived && moment === "power") {
    host.machine.powerLoss();
    host.machine.boot();
  }
  try {
    const programs = host.machine.running().map(({ argv }) => argv[0]);
    assert.deepEqual(programs, [...new Set(programs)], "no program runs twice");
    await LifecycleAgent.run(host, async (life) => {
      if (!isRetriedAtOnce) await life.rest();
      await life.runStage(stage).catch((error) => {
        // The new agent can complete an interrupted delete just before the command is repeated.
        const code = error instanceof ProblemError && error.problem.code;
        if (!(isRetriedAtOnce && stage === "delete" && code === "AGENT_SERVICE_UNKNOWN")) {
          throw error;
        }
      });
      // If the agent died between removing the service and releasing its ports, the periodic sweep releases them.
      if (isRetriedAtOnce && stage === "delete") await life.rest();
    });
    checkHost(host, desiredByStage[stage]);
    await LifecycleAgent.run(host, async (life) => {
      await life.runStage("delete");
      if (isRetriedAtOnce) await life.rest();
    });
    checkHost(host, "gone");
    if (isRetriedAtOnce) assert.deepEqual(lastingFiles(host), lastingFiles(await seeded()));
  } catch (error) {
    const message = error instanceof Error ? error.message : String(error);
    const retry = isRetriedAtOnce ? ", retried at once" : "";
    throw new Error(`${stage}, cut ${moment} effect ${effect} (${where})${retry}: ${message}`, {
      cause: error,
    });
  }
  return where;
}

function lastingFiles(host: SimulatedHost): string[] {
  return traces(host).filter((path) => path !== "/run/khutulun/checked");
}

/** Returns a host on which all stages before the given stage have completed. */
async function hostBefore(
  stage: Stage,
  seeded: () => Promise<SimulatedHost>,
): Promise<SimulatedHost> {
  const host = await seeded();
  for (const each of stages.slice(0, stages.indexOf(stage))) {
    await LifecycleAgent.run(host, (life) => life.runStage(each));
    checkHost(host, desiredByStage[each]);
  }
  host.machine.disk.syncAll();
  return host;
}
