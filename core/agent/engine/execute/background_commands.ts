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
import { sliceOf, type Step } from "../../../plan/mod.ts";
import type {
  BackgroundCommand,
  BackgroundCommands,
  Clock,
  Command,
  CommandResult,
} from "../../../ports/mod.ts";
import { formatRfc3339 } from "../../runtime/context/agent_context.ts";
import type { Bus } from "../../runtime/context/bus.ts";
import type { Recorder } from "../../runtime/context/recorder.ts";
import { foldersNamedIn } from "../../services/items/artifact_names.ts";
import { BuildLog } from "./build_log.ts";
import {
  type BuildOutputPorts,
  isBuildStep,
  isRootlessBuild,
  storeBuildOutput,
} from "./build_output.ts";
import type { HostFolders } from "./host_folders.ts";
import { reattachedScript, type ScriptCommands } from "./script_commands.ts";

/** How long after a command's start a reconcile pass waits for it, before the pass continues without the result. */
const foregroundWaitMs = 3_000;

/** The same for a command that reads a folder. Most incremental builds end in this time, and a second pass would delay the start. */
const buildWaitMs = 5_000;

const startWaitMs = 200;
/** The time between SIGTERM and SIGKILL, in which a command can save its progress. */
const graceMs = 60_000;

/** The minimum interval between progress reports with a command's output. */
const progressIntervalMs = 5_000;

const minuteMs = 60_000;
/** An event is recorded when a background command has run for each of these durations. */
const eventsAfterMs = [1, 5, 15, 30, 60].map((minutes) => minutes * minuteMs);

/** Throttles changes of a command's status text, because each change causes a status write that wakes other hosts. */
const describeEveryMs = 10_000;

const lineLengthMax = 200;

export interface CommandRequester {
  readonly ref: ServiceRef;
  /** The command removes the step's items, so their removal must not cancel it. */
  readonly isRemoval: boolean;
  /** Progress of the deploy that waits for the command; absent if none does. */
  readonly progress?: StepCounts;
}

type StepCounts = Readonly<Record<"generation" | "done" | "total", number>>;

interface Services extends BuildOutputPorts {
  readonly clock: Clock;
  readonly background: BackgroundCommands;
  readonly bus: Bus;
  readonly recorder: Pick<Recorder, "record">;
  readonly folders?: Pick<HostFolders, "hold" | "provide" | "prune">;
  readonly scripts?: Pick<ScriptCommands, "runOf" | "environmentOf" | "keepOutput">;
}

interface Run {
  /** The step of the first requester, which may belong to another namespace. Reports use `Requester.step` instead. */
  readonly step: Step;
  readonly startedMs: number;
  /** Until when a pass waits for the command. Postponed once, when the command's folders have been unpacked. */
  foregroundEndMs: number;
  readonly stop: AbortController;
  /** Resolves when the command has ended, or the agent has detached from it. */
  readonly finished: Promise<unknown>;
  /** Set until the command has started, or has failed to start. */
  starting?: Promise<unknown>;
  /** The requesters by service. A requester is removed when it has received the result. */
  readonly requesters: Map<string, Requester>;
  outcome?: { readonly result: CommandResult; readonly atMs: number };
  lastLine?: string;
  reportedMs: number;
}

/** Stored with a command as JSON. Other versions of the agent read it after an upgrade. */
interface CommandNote extends Pick<CommandRequester, "ref" | "isRemoval"> {
  readonly step: Step;
}

interface Requester extends CommandRequester {
  readonly step: Step;
  readonly items: Set<string>;
  /** The number of entries of `eventsAfterMs` that need no further event. */
  events: number;
  described?: { readonly text: string; readonly atMs: number };
  /** A reconcile pass is currently waiting for the command. */
  isWaiting: boolean;
}

/**
 * Tracks long commands, such as image pulls. A reconcile pass does not wait for them; a later pass collects the result.
 * The commands therefore survive a new generation, and block no other work.
 *
 * The commands outlive the agent. A restarted agent reattaches to them before it starts or stops any command.
 */
export class BackgroundCommandTracker {
  readonly builds = new BuildLog();
  readonly #clock: Clock;
  readonly #services: Services;
  readonly #runs = new Set<Run>();
  readonly #detach = new AbortController();
  #reattached?: Promise<void>;

  constructor(services: Services) {
    this.#clock = services.clock;
    this.#services = services;
  }

  /**
   * Starts a step's command, or joins a running command with the same key, and returns the result. Throws
   * `AGENT_STEP_LASTS` if the command takes longer than `foregroundWaitMs`. The caller then calls again after the
   * `ended` event.
   */
  async run(
    step: Step,
    command: Command,
    requester: CommandRequester,
    signal: AbortSignal,
  ): Promise<CommandResult> {
    await this.#reattach();
    const key = formatServiceRef(requester.ref);
    if (!requester.isRemoval) this.#requireRemovalEnded(step.item, key);
    const { scripts } = this.#services;
    const script = this.#find(step, key) ? undefined : scripts?.runOf(step);
    if (script) command = { ...command, env: await scripts!.environmentOf(requester.ref, script) };
    const run = this.#find(step, key) ?? this.#start(step, command, requester);
    const earlier = run.requesters.get(key);
    if (!sameJson(run.step.do, step.do)) throw new ProblemError(this.#describe(run, earlier!));
    const self: Requester = {
      ...requester,
      step,
      items: new Set([...earlier?.items ?? [], ...itemsOf(step)]),
      events: earlier?.events ?? this.#dueEvents(run),
      described: earlier?.step.why === step.why ? earlier.described : undefined,
      isWaiting: true,
    };
    run.requesters.set(key, self);
    this.#recordBuild(run);
    for (let endMs = -Infinity; endMs < run.foregroundEndMs;) {
      endMs = run.foregroundEndMs;
      await this.#waitFor(run, endMs - this.#clock.monotonicMs(), signal);
    }
    self.isWaiting = false;
    if (run.outcome !== undefined && !signal.aborted) {
      this.#leave(run, key);
      const { result } = run.outcome;
      // The command was already being cancelled when this requester joined, so start it again.
      if (result.failure !== "aborted") return result;
      return await this.run(step, command, requester, signal);
    }
    await this.#recordEvent(run, self);
    throw new ProblemError(this.#describe(run, self));
  }

  /**
   * Stops the commands of items that are being removed, unless other services need them too. Returns when the commands have ended.
   * Clients that follow `generation` are notified of the wait.
   */
  async end(
    ref: ServiceRef,
    isRemoved: (item: string) => boolean,
    generation?: number,
  ): Promise<void> {
    await this.#reattach();
    const key = formatServiceRef(ref);
    const ended: Promise<void>[] = [];
    for (const run of this.#runs) {
      const requester = run.requesters.get(key);
      if (requester === undefined || requester.isRemoval) continue;
      for (const item of requester.items) if (isRemoved(item)) requester.items.delete(item);
      if (requester.items.size > 0) continue;
      this.#leave(run, key);
      if (run.requesters.size > 0) continue;
      run.stop.abort();
      ended.push(this.#awaitStop(run, requester, generation));
    }
    await Promise.all(ended);
  }

  /** Whether the command of a step has begun and not ended. */
  isRunning(key: string): boolean {
    return this.#runs.values().some(({ outcome, step }) => step.key === key && !outcome);
  }

  /** Returns the steps of a service whose commands have begun and not ended, including the commands of an earlier agent. */
  async runningSteps(ref: ServiceRef): Promise<Step[]> {
    await this.#reattach();
    const key = formatServiceRef(ref);
    return [...this.#runs].filter(({ outcome, requesters }) => !outcome && requesters.has(key))
      .map(({ step }) => step);
  }

  /** Waits briefly for the commands that are about to start, because systemd starts nothing while it reloads. */
  async awaitStarts(signal: AbortSignal): Promise<void> {
    const starts = [...this.#runs].flatMap(({ starting }) => starting ?? []);
    if (starts.length > 0) {
      await this.#waitFor({ finished: Promise.all(starts) }, startWaitMs, signal);
    }
  }

  /** Stops the obsolete commands that were started before `startedByMs`, and does not wait for them. */
  async cancel(isObsolete: (key: string) => boolean, startedByMs: number): Promise<void> {
    await this.#reattach();
    for (const run of this.#runs) {
      if (run.startedMs < startedByMs && isObsolete(run.step.key)) run.stop.abort();
    }
  }

  /** Discards results that a reconcile pass did not collect, although the pass began after the command ended. */
  forget(ref: ServiceRef, begunMs: number): void {
    const key = formatServiceRef(ref);
    for (const run of this.#runs) {
      if (run.outcome !== undefined && run.outcome.atMs <= begunMs) this.#leave(run, key);
    }
  }

  /** Stops following the commands, and leaves them running for the next agent. */
  async detach(): Promise<void> {
    this.#detach.abort();
    await Promise.all([...this.#runs].map(({ finished: over }) => over));
  }

  /** Follows the commands that an earlier agent has started, each on behalf of the service that asked first. */
  #reattach(): Promise<void> {
    return this.#reattached ??= this.#services.background.list().then((commands) => {
      for (const command of commands) {
        const { step, ref, isRemoval }: CommandNote = JSON.parse(command.note);
        const script = this.#services.scripts?.runOf(step);
        const started = Promise.resolve(script ? reattachedScript(script, command) : command);
        const run = this.#follow(ref, step, started, command.ageMs);
        run.requesters.set(formatServiceRef(ref), {
          ...{ ref, isRemoval, step, items: new Set(itemsOf(step)) },
          ...{ events: this.#dueEvents(run), isWaiting: false },
        });
      }
      // A crash or a power cut leaves the folders of the commands that it interrupted.
      void this.#services.folders?.prune();
    }, (error) => {
      this.#reattached = undefined;
      throw error;
    });
  }

  /** If an item is wanted again during its removal, its steps were planned from a state that the removal is about to change. */
  #requireRemovalEnded(item: string, service: string): void {
    for (const run of this.#runs) {
      const requester = run.requesters.get(service);
      if (!run.outcome && requester?.isRemoval && requester.step.item === item) {
        throw new ProblemError(this.#describe(run, requester));
      }
    }
  }

  /**
   * Returns the step's run, or a different run with the same key that must end first. Only its requesters can find a
   * finished run.
   */
  #find(step: Step, requester: string): Run | undefined {
    const runs = [...this.#runs].filter((run) =>
      run.step.key === step.key && (run.outcome === undefined || run.requesters.has(requester))
    );
    return runs.find((run) => sameJson(run.step.do, step.do)) ??
      runs.find((run) => run.outcome === undefined && run.requesters.has(requester));
  }

  #start(step: Step, command: Command, { ref, isRemoval }: CommandRequester): Run {
    const note = JSON.stringify({ step, ref, isRemoval } satisfies CommandNote);
    const description = `${step.why} (${formatServiceRef(ref)})`;
    const { background, folders } = this.#services;
    const start = (): Promise<BackgroundCommand> =>
      background.start({
        ...command,
        description,
        note,
        graceMs,
        ...(isBuildStep(step) && { isBuild: true }),
        ...(isRootlessBuild(step) && { slice: sliceOf(ref.namespace) }),
      });
    // Unpacking a large folder is part of the wait that the reconcile pass can leave.
    const started = folders && foldersNamedIn(step.do).length > 0
      ? folders.provide(ref.namespace, step, this.#detach.signal).then(() => {
        run.foregroundEndMs = this.#clock.monotonicMs() + buildWaitMs;
        return start();
      })
      : start();
    const run: Run = this.#follow(ref, step, started, 0);
    run.starting = Promise.allSettled([started]).then(() => delete run.starting);
    return run;
  }

  #follow(ref: ServiceRef, step: Step, started: Promise<BackgroundCommand>, ageMs: number): Run {
    const stop = new AbortController();
    const over = Promise.withResolvers<void>();
    const run: Run = {
      step,
      startedMs: this.#clock.monotonicMs() - ageMs,
      foregroundEndMs: this.#clock.monotonicMs() - ageMs + foregroundWaitMs,
      stop,
      finished: over.promise,
      requesters: new Map(),
      reportedMs: -Infinity,
    };
    this.#runs.add(run);
    const releaseFolders = this.#services.folders?.hold(step);
    const onLine = (line: string) => this.#onOutput(run, line);
    const { scripts } = this.#services;
    const script = scripts?.runOf(step);
    started
      .then((command) => {
        const ended = command.wait({ onLine, stop: stop.signal, detach: this.#detach.signal });
        // No pass collects the result of a slow script that has recorded its own success, so the output is kept here.
        return script ? ended.then((it) => it && scripts!.keepOutput(ref, script, it)) : ended;
      })
      .catch((error) => ({ exit: -1, stdout: "", stderr: String(error), truncated: false }))
      .then((result) => {
        if (result === undefined) return over.resolve();
        void releaseFolders?.();
        run.outcome = { result, atMs: this.#clock.monotonicMs() };
        this.#recordBuild(run);
        for (const { ref, step } of run.requesters.values()) {
          void storeBuildOutput(this.#services, ref, step, result);
        }
        if (run.requesters.size === 0) this.#runs.delete(run);
        over.resolve();
        for (const { isWaiting, ref } of run.requesters.values()) {
          if (!isWaiting) this.#services.bus.publish({ kind: "ended", ref });
        }
      });
    return run;
  }

  #recordBuild({ outcome, requesters, startedMs }: Run): void {
    const result = outcome &&
      { isSuccess: outcome.result.exit === 0, tookMs: Math.round(outcome.atMs - startedMs) };
    for (const { progress, ref, step } of requesters.values()) {
      if (progress) {
        this.builds.record(ref, step, {
          generation: progress.generation,
          ...(result && { result }),
        });
      }
    }
  }

  #leave(run: Run, requester: string): void {
    run.requesters.delete(requester);
    if (run.requesters.size === 0 && run.outcome !== undefined) this.#runs.delete(run);
  }

  async #waitFor(
    run: Pick<Run, "finished" | "outcome">,
    durationMs: number,
    signal: AbortSignal,
  ): Promise<void> {
    if (run.outcome !== undefined || durationMs <= 0) return;
    const early = new AbortController();
    const sleep = this.#clock.sleep(durationMs, AbortSignal.any([signal, early.signal]));
    await Promise.race([run.finished, sleep.catch(() => {})]);
    early.abort();
  }

  /** Reports the wait repeatedly, because a client may begin to follow at any time. */
  async #awaitStop(
    run: Run,
    { ref, step }: Requester,
    generation: number | undefined,
  ): Promise<void> {
    const { item, why } = step;
    const message = `wait up to ${formatDurationMs(graceMs)} for this step to end: ${why}`;
    const { signal } = this.#detach;
    for (;;) {
      await this.#waitFor(run, foregroundWaitMs, signal);
      if (run.outcome !== undefined || signal.aborted) return;
      if (generation !== undefined) {
        this.#publish(ref, { generation, done: 0, total: 1 }, item, message);
      }
    }
  }

  #onOutput(run: Run, line: string): void {
    for (const { ref } of run.requesters.values()) {
      line = this.#services.redactors?.of(ref).text(line) ?? line;
    }
    const lastLine = visibleLine(line.trim()).slice(0, lineLengthMax);
    if (lastLine === "" || lastLine === run.lastLine) return;
    run.lastLine = lastLine;
    const nowMs = this.#clock.monotonicMs();
    if (nowMs - run.reportedMs < progressIntervalMs) return;
    run.reportedMs = nowMs;
    for (const { progress, ref, step: { item, why } } of run.requesters.values()) {
      if (progress) this.#publish(ref, progress, item, `${why}: ${lastLine}`);
    }
  }

  #publish(
    ref: ServiceRef,
    { generation, ...counts }: StepCounts,
    item: string,
    message: string,
  ): void {
    const at = formatRfc3339(this.#clock.nowMs());
    const progress = { at, kind: "step", item, message, ...counts } as const;
    this.#services.bus.publish({ kind: "progress", ref, generation, progress });
  }

  #dueEvents({ startedMs }: Run): number {
    return eventsAfterMs.filter((each) => each <= this.#clock.monotonicMs() - startedMs).length;
  }

  /** Records an event if the command has reached the next duration in `eventsAfterMs`. */
  async #recordEvent(run: Run, requester: Requester): Promise<void> {
    const forMs = this.#clock.monotonicMs() - run.startedMs;
    const due = this.#dueEvents(run);
    if (due <= requester.events) return;
    requester.events = due;
    const { ref, step: { item, why } } = requester;
    const said = run.lastLine;
    const data = { step: why, minutes: Math.floor(forMs / minuteMs), ...(said && { said }) };
    await this.#services.recorder.record({ ref, item, type: "underway", data });
  }

  #describe(run: Run, requester: Requester): Problem {
    const { item, why } = requester.step;
    const nowMs = this.#clock.monotonicMs();
    if (requester.described === undefined || nowMs - requester.described.atMs >= describeEveryMs) {
      const seconds = Math.max(1, Math.floor((nowMs - run.startedMs) / 1_000));
      const lastLine = run.lastLine === undefined ? "" : ` (${run.lastLine})`;
      const text = `In progress for ${formatDurationMs(seconds * 1_000)}: ${why}${lastLine}`;
      requester.described = { text, atMs: nowMs };
    }
    return problem("AGENT_STEP_LASTS", {
      severity: "warning",
      what: requester.described.text,
      where: { subject: item },
      fix: "Wait: the agent continues when the command has finished",
    });
  }
}

function itemsOf({ item, besides = [] }: Step): string[] {
  return [item, ...besides];
}
