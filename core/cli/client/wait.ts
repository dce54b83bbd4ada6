/** The wait of all commands for work in the agents. It handles `--timeout`, Ctrl-C and reconnects, and determines their exit codes. */
import { fail, formatDurationMs, type ProblemParts } from "../../base/mod.ts";
import type { CliEnvironment } from "../environment.ts";
import { ProgressView } from "../render/terminal/progress.ts";
import { poll } from "./poll.ts";
import {
  type Attempt,
  connectionReporter,
  type ReconnectOptions,
  withReconnect,
} from "./reconnect.ts";
import { type AgentFlags, Interrupted, untilInterrupted, withAgent } from "./with_agent.ts";

const pollIntervalMs = 500;
/** After the timeout or Ctrl-C, a step has this long to end. */
const abortGraceMs = 2_000;
/** A longer timer would fire at once. */
const timerMsMax = 2 ** 31 - 1;

export interface Wait<T> extends Pick<ReconnectOptions, "onFailure"> {
  /** Checks or follows the work. Runs again after a reconnect, and after it returns `undefined`. */
  readonly step: (attempt: Attempt, view: ProgressView) => Promise<T | undefined>;
  readonly pollMs?: number;
  /**
   * The step is a long poll that also starts the work. A lost connection then ends the wait, because a restarted agent
   * would start the work a second time.
   */
  readonly startsWork?: boolean;
  /** Returns the notice to print after Ctrl-C. */
  readonly interrupted: () => string | Promise<string>;
}

export interface TimedWait<T> extends Omit<Wait<T>, "interrupted" | "startsWork"> {
  readonly interrupted?: Wait<T>["interrupted"];
  /** Describes the unfinished work. `when` is "after 5m", or "yet" after Ctrl-C if there is no `interrupted`. */
  readonly unfinished: (when: string) => ProblemParts | Promise<ProblemParts>;
}

/** Returns the step's result. Throws an error with the exit code 7 after `--timeout`, and 130 after Ctrl-C. */
export async function waitFor<T>(
  env: CliEnvironment,
  flags: AgentFlags & { readonly timeout: number },
  { unfinished, ...wait }: TimedWait<T>,
): Promise<T> {
  const interrupted = async (): Promise<string> => fail("CLI_INTERRUPTED", await unfinished("yet"));
  return await waitAtMost(env, flags, flags.timeout, { interrupted, ...wait }) ??
    fail("CLI_TIMEOUT", await unfinished(`after ${formatDurationMs(flags.timeout)}`));
}

/** Like `waitFor()`, for work without a time limit. */
export async function waitUntilDone<T>(
  env: CliEnvironment,
  flags: AgentFlags,
  wait: Wait<T>,
): Promise<T> {
  return (await waitAtMost(env, flags, undefined, wait))!;
}

/** Like `waitFor()`, but returns `undefined` after the time limit. */
export async function waitAtMost<T>(
  env: CliEnvironment,
  flags: AgentFlags,
  limitMs: number | undefined,
  { step, pollMs = pollIntervalMs, startsWork, interrupted, onFailure }: Wait<T>,
): Promise<T | undefined> {
  const expired = new AbortController();
  const timer = limitMs && setTimeout(() => expired.abort(), Math.min(limitMs, timerMsMax));
  const view = new ProgressView(env);
  const onConnectionChange = (why: string | undefined): void => {
    view.clear();
    connectionReporter(env)(why);
  };
  let result: T | undefined;
  const repeat = async (attempt: Attempt): Promise<void> => {
    const once = async (): Promise<T | undefined> => {
      const found = await step(attempt, view);
      attempt.markConnected();
      return found;
    };
    result = await poll(startsWork ? 0 : pollMs, once, attempt.signal);
  };
  const end = await untilInterrupted(env, (pressed) => {
    const signal = AbortSignal.any([pressed, expired.signal]);
    const options = { hasAnswered: true, onConnectionChange, onFailure };
    const work = startsWork
      ? withAgent(env, flags, (client) => repeat({ client, signal, markConnected() {} }))
      : withReconnect(env, flags, signal, repeat, options);
    return abandonAfterAbort(work, signal);
  }).finally(() => {
    clearTimeout(timer);
    view.clear();
  });
  if (result === undefined && end === "interrupted") throw new Interrupted(await interrupted());
  return result;
}

/** A request that ignores its signal must not keep the command running. */
async function abandonAfterAbort(work: Promise<void>, signal: AbortSignal): Promise<void> {
  const abandoned = Promise.withResolvers<void>();
  let timer: ReturnType<typeof setTimeout> | undefined;
  const startGrace = (): void => void (timer = setTimeout(abandoned.resolve, abortGraceMs));
  signal.addEventListener("abort", startGrace, { once: true });
  try {
    await Promise.race([work, abandoned.promise]);
  } finally {
    signal.removeEventListener("abort", startGrace);
    clearTimeout(timer);
  }
}
