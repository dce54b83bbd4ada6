import {
  formatDurationMs,
  formatServiceRef,
  type Problem,
  problem,
  ProblemError,
  sameJson,
  type ServiceRef,
  visibleLine,
} from "../../../base/mod.ts";
import type { Step } from "../../../plan/mod.ts";
import type {
  BackgroundCommand,
  BackgroundCommands,
  Clock,
  Command,
  CommandResult,
} from "../../../ports/mod.ts";
import { timeText } from "../../runtime/context/agent_context.ts";
import type { Bus } from "../../runtime/context/bus.ts";
import type { Recorder } from "../../runtime/context/recorder.ts";
import type { RecentAnswers } from "../host_plan/recent_answers.ts";

/** How long after its start a pass waits for a long command before it goes on without it. */
const patienceMs = 3_000;

/** From TERM to KILL: what is cut short may have to write down how far it is. */
const graceMs = 60_000;

/** How often those who wait are told what a command says. */
const tellEveryMs = 5_000;

/** An event tells of a command that is under way for so long. */
const minuteMs = 60_000;
const eventsAfterMs = [1, 5, 15, 30, 60].map((minutes) => minutes * minuteMs);

/** What is said of a command stays the same for so long: hosts write it down, and look again where another one has written. */
const describeEveryMs = 10_000;

const saidLengthMax = 200;

/** Who asks for a command that may take long. */
export interface LastingAsker {
  readonly ref: ServiceRef;
  /** It is to take the step's items away, which ends nothing else than such a command. */
  readonly isRemoval: boolean;
  /** Progress of the deploy that waits for the command; absent if none does. */
  readonly progress?: {
    readonly generation: number;
    readonly done: number;
    readonly total: number;
  };
}

interface Run {
  readonly step: Step;
  readonly startedMs: number;
  readonly stop: AbortController;
  /** Resolves when the command has ended, or the agent has detached from it. */
  readonly over: Promise<void>;
  /** By service. Who has been told how it ended asks no more. */
  readonly askers: Map<string, Asker>;
  ending?: { readonly result: CommandResult; readonly atMs: number };
  said?: string;
  toldMs: number;
  events: number;
  described?: { readonly text: string; readonly atMs: number };
}

/** Stored with a command as JSON. Other versions of the agent read it after an upgrade. */
interface CommandNote extends Pick<LastingAsker, "ref" | "isRemoval"> {
  readonly step: Step;
}

interface Asker extends LastingAsker {
  readonly items: Set<string>;
  /** A pass waits for it at this moment. */
  isWaiting: boolean;
}

/**
 * The commands of this host that may take minutes or hours, such as the pull of an image. No pass waits for them: it leaves what
 * needs one for the pass that follows its end. So they go on when a service gets a newer generation, and hold up nothing else.
 *
 * The commands outlive the agent. A restarted agent reattaches to them before it starts or stops any command.
 */
export class LastingCommands {
  readonly #clock: Clock;
  readonly #background: BackgroundCommands;
  readonly #bus: Bus;
  readonly #recorder: Pick<Recorder, "record">;
  readonly #recent: Pick<RecentAnswers, "forget">;
  readonly #runs = new Set<Run>();
  readonly #detach = new AbortController();
  #reattached?: Promise<void>;

  constructor(parts: {
    readonly clock: Clock;
    readonly background: BackgroundCommands;
    readonly bus: Bus;
    readonly recorder: Pick<Recorder, "record">;
    readonly recent: Pick<RecentAnswers, "forget">;
  }) {
    this.#clock = parts.clock;
    this.#background = parts.background;
    this.#bus = parts.bus;
    this.#recorder = parts.recorder;
    this.#recent = parts.recent;
  }

  /**
   * Returns how a step's command has ended. One that is under way with the same key is joined. Fails with `AGENT_STEP_LASTS` where
   * it takes longer than a moment: `ended` is published once it is over, and whoever asks again then is told.
   */
  async run(
    step: Step,
    command: Command,
    asker: LastingAsker,
    signal: AbortSignal,
  ): Promise<CommandResult> {
    await this.#reattach();
    const key = formatServiceRef(asker.ref);
    const run = this.#find(step, key) ?? this.#start(step, command, asker);
    if (!sameJson(run.step.do, step.do)) throw new ProblemError(this.#describe(run));
    const items = new Set([...run.askers.get(key)?.items ?? [], ...itemsOf(step)]);
    const self: Asker = { ...asker, items, isWaiting: true };
    run.askers.set(key, self);
    await this.#waitFor(run, run.startedMs + patienceMs - this.#clock.monotonicMs(), signal);
    self.isWaiting = false;
    if (run.ending !== undefined && !signal.aborted) {
      this.#leave(run, key);
      const { result } = run.ending;
      // It was ended for others, who needed it no more, when this one came.
      if (result.failure !== "aborted") return result;
      return await this.run(step, command, asker, signal);
    }
    await this.#tellEvent(run, self);
    throw new ProblemError(this.#describe(run));
  }

  /**
   * Stops the commands of items that are being removed, unless other services need them too. Returns when the commands have ended.
   * Clients that follow `generation` are notified of the wait.
   */
  async end(
    ref: ServiceRef,
    isGoing: (item: string) => boolean,
    generation?: number,
  ): Promise<void> {
    await this.#reattach();
    const key = formatServiceRef(ref);
    const ended: Promise<void>[] = [];
    for (const run of this.#runs) {
      const asker = run.askers.get(key);
      if (asker === undefined || asker.isRemoval) continue;
      for (const item of asker.items) if (isGoing(item)) asker.items.delete(item);
      if (asker.items.size > 0) continue;
      this.#leave(run, key);
      if (run.askers.size > 0) continue;
      run.stop.abort();
      ended.push(this.#awaitStop(run, ref, generation));
    }
    await Promise.all(ended);
  }

  /** Forgets how commands ended that a pass, begun after that, has not asked for any more. */
  forget(ref: ServiceRef, begunMs: number): void {
    const key = formatServiceRef(ref);
    for (const run of this.#runs) {
      if (run.ending !== undefined && run.ending.atMs <= begunMs) this.#leave(run, key);
    }
  }

  /** Stops following the commands, and leaves them running for the next agent. */
  async detach(): Promise<void> {
    this.#detach.abort();
    await Promise.all([...this.#runs].map(({ over }) => over));
  }

  /** Follows the commands that an earlier agent has started, each on behalf of the service that asked first. */
  #reattach(): Promise<void> {
    return this.#reattached ??= this.#background.list().then((commands) => {
      for (const command of commands) {
        const { step, ref, isRemoval }: CommandNote = JSON.parse(command.note);
        const asker = { ref, isRemoval, items: new Set(itemsOf(step)), isWaiting: false };
        this.#follow(step, Promise.resolve(command), command.ageMs).askers
          .set(formatServiceRef(ref), asker);
      }
    }, (error) => {
      this.#reattached = undefined;
      throw error;
    });
  }

  /**
   * Returns the run of a step, or another one under its key that has to end first. How one has ended is told to those alone who
   * had asked for it.
   */
  #find(step: Step, asker: string): Run | undefined {
    const runs = [...this.#runs].filter((run) =>
      run.step.key === step.key && (run.ending === undefined || run.askers.has(asker))
    );
    return runs.find((run) => sameJson(run.step.do, step.do)) ??
      runs.find((run) => run.ending === undefined && run.askers.has(asker));
  }

  #start(step: Step, command: Command, { ref, isRemoval }: LastingAsker): Run {
    const note = JSON.stringify({ step, ref, isRemoval } satisfies CommandNote);
    const description = `${step.why} (${formatServiceRef(ref)})`;
    return this.#follow(
      step,
      this.#background.start({ ...command, description, note, graceMs }),
      0,
    );
  }

  #follow(step: Step, started: Promise<BackgroundCommand>, ageMs: number): Run {
    const stop = new AbortController();
    const over = Promise.withResolvers<void>();
    const run: Run = {
      step,
      startedMs: this.#clock.monotonicMs() - ageMs,
      stop,
      over: over.promise,
      askers: new Map(),
      toldMs: -Infinity,
      events: eventsAfterMs.filter((each) => each <= ageMs).length,
    };
    this.#runs.add(run);
    const onLine = (line: string) => this.#hear(run, line);
    started
      .then((command) => command.wait({ onLine, stop: stop.signal, detach: this.#detach.signal }))
      .catch((error): CommandResult => ({
        exit: -1,
        stdout: "",
        stderr: String(error),
        truncated: false,
      }))
      .then((result) => {
        if (result === undefined) return over.resolve();
        run.ending = { result, atMs: this.#clock.monotonicMs() };
        if (run.askers.size === 0) this.#runs.delete(run);
        over.resolve();
        for (const { isWaiting, ref } of run.askers.values()) {
          if (isWaiting) continue;
          this.#recent.forget(ref);
          this.#bus.publish({ kind: "ended", ref });
        }
      });
    return run;
  }

  #leave(run: Run, asker: string): void {
    run.askers.delete(asker);
    if (run.askers.size === 0 && run.ending !== undefined) this.#runs.delete(run);
  }

  /** Returns when the command has ended, or after `durationMs`. */
  async #waitFor(run: Run, durationMs: number, signal: AbortSignal): Promise<void> {
    if (run.ending !== undefined || durationMs <= 0) return;
    const early = new AbortController();
    const sleep = this.#clock.sleep(durationMs, AbortSignal.any([signal, early.signal]));
    await Promise.race([run.over, sleep.catch(() => {})]);
    early.abort();
  }

  /** Reports the wait repeatedly, because a client may begin to follow at any time. */
  async #awaitStop(run: Run, ref: ServiceRef, generation: number | undefined): Promise<void> {
    const { item, why } = run.step;
    const message = `wait up to ${formatDurationMs(graceMs)} for this step to end: ${why}`;
    const { signal } = this.#detach;
    for (;;) {
      await this.#waitFor(run, patienceMs, signal);
      if (run.ending !== undefined || signal.aborted) return;
      if (generation === undefined) continue;
      const at = timeText(this.#clock.nowMs());
      const progress = { at, kind: "step", item, message, done: 0, total: 1 } as const;
      this.#bus.publish({ kind: "progress", ref, generation, progress });
    }
  }

  #hear(run: Run, line: string): void {
    const said = visibleLine(line.trim()).slice(0, saidLengthMax);
    if (said === "" || said === run.said) return;
    run.said = said;
    const nowMs = this.#clock.monotonicMs();
    if (nowMs - run.toldMs < tellEveryMs) return;
    run.toldMs = nowMs;
    for (const { progress, ref } of run.askers.values()) {
      if (progress === undefined) continue;
      const { generation, ...far } = progress;
      const { item, why } = run.step;
      const at = timeText(this.#clock.nowMs());
      const told = { at, kind: "step", item, message: `${why}: ${said}`, ...far } as const;
      this.#bus.publish({ kind: "progress", ref, generation, progress: told });
    }
  }

  /** Few of them, however long it takes. */
  async #tellEvent(run: Run, { ref }: Asker): Promise<void> {
    const forMs = this.#clock.monotonicMs() - run.startedMs;
    const due = eventsAfterMs.filter((each) => each <= forMs).length;
    if (due <= run.events) return;
    run.events = due;
    const { item, why } = run.step;
    const data = { step: why, minutes: Math.floor(forMs / minuteMs), ...saidIn(run) };
    await this.#recorder.record({ ref, item, type: "underway", data });
  }

  #describe(run: Run): Problem {
    const { item, why } = run.step;
    const nowMs = this.#clock.monotonicMs();
    if (run.described === undefined || nowMs - run.described.atMs >= describeEveryMs) {
      const seconds = Math.max(1, Math.floor((nowMs - run.startedMs) / 1_000));
      const said = run.said === undefined ? "" : ` (${run.said})`;
      const text = `Under way for ${formatDurationMs(seconds * 1_000)}: ${why}${said}`;
      run.described = { text, atMs: nowMs };
    }
    return problem("AGENT_STEP_LASTS", {
      severity: "warning",
      what: run.described.text,
      where: { subject: item },
      fix: "Wait: the agent continues when the command has ended",
    });
  }
}

function itemsOf({ item, besides = [] }: Step): string[] {
  return [item, ...besides];
}

function saidIn({ said }: Run): { readonly said?: string } {
  return said === undefined ? {} : { said };
}
