import { type Client, problemKind, toProblems } from "../../api/mod.ts";
import type { Problem } from "../../base/mod.ts";
import type { CliEnvironment } from "../environment.ts";
import { type AgentFlags, withAgent, withAgentNow } from "./with_agent.ts";

/** The delay before reconnecting to an unreachable agent. */
const retryDelayMs = 1_000;

export interface Attempt {
  readonly client: Client;
  readonly signal: AbortSignal;
  /** Call this after each response, to mark the agent as reachable. */
  readonly markConnected: () => void;
}

/** Called once with the reason when the agent becomes unreachable, and with `undefined` when it is reachable again. */
export type ConnectionListener = (why: string | undefined) => void;

/**
 * Runs a long-lived action against the agent, and restarts the action after a transient failure such as an agent
 * restart. A failure before the first response is thrown.
 */
export async function withReconnect(
  env: CliEnvironment,
  flags: AgentFlags,
  signal: AbortSignal,
  action: (action: Attempt) => Promise<void>,
  onConnectionChange: ConnectionListener = connectionReporter(env),
): Promise<void> {
  let hasAnswered = false;
  let isDisconnected = false;
  const answered = () => {
    if (isDisconnected) onConnectionChange(undefined);
    isDisconnected = false;
    hasAnswered = true;
  };
  while (!signal.aborted) {
    try {
      const connect = hasAnswered ? withAgentNow : withAgent;
      return await connect(
        env,
        flags,
        (client) => action({ client, signal, markConnected: answered }),
      );
    } catch (error) {
      if (signal.aborted) return;
      const problems = toProblems(error, "continue");
      if (!hasAnswered || !isTransient(problems)) throw error;
      if (!isDisconnected) onConnectionChange(problems[0].what);
      isDisconnected = true;
      await pause(retryDelayMs, signal);
    }
  }
}

/** Whether a retry may succeed: the agent or its shared storage is unreachable. */
function isTransient(problems: readonly Problem[]): boolean {
  return ["unreachable", "unavailable"].includes(problemKind(problems[0]));
}

/** Resolves after the duration, or as soon as the signal aborts. */
export async function pause(durationMs: number, signal: AbortSignal): Promise<void> {
  if (signal.aborted) return;
  const { promise, resolve } = Promise.withResolvers<void>();
  const end = () => resolve();
  const timer = setTimeout(end, durationMs);
  signal.addEventListener("abort", end, { once: true });
  await promise;
  clearTimeout(timer);
  signal.removeEventListener("abort", end);
}

/** Returns a listener that reports a lost or restored agent connection on stderr. */
export function connectionReporter(env: CliEnvironment): ConnectionListener {
  return (why) =>
    env.stderr.write(
      why === undefined ? "Reconnected to the agent\n" : `${why}. Waiting for the agent\n`,
    );
}
