import { type Client, problemKind, toProblems } from "../../api/mod.ts";
import type { Problem } from "../../base/mod.ts";
import type { CliEnvironment } from "../environment.ts";
import { pause } from "./poll.ts";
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

export interface ReconnectOptions {
  readonly onConnectionChange?: ConnectionListener;
  /** The agent has answered an earlier request of the command, so the first failure is retried too. */
  readonly hasAnswered?: boolean;
  /** Replaces the handling of failures: every failure is retried silently, unless this function throws. */
  readonly onFailure?: (problem: Problem) => void;
}

/**
 * Runs a long-lived action against the agent, and restarts the action after a transient failure such as an agent
 * restart. A failure before the first response is thrown.
 */
export async function withReconnect(
  env: CliEnvironment,
  flags: AgentFlags,
  signal: AbortSignal,
  action: (action: Attempt) => Promise<void>,
  { onConnectionChange = connectionReporter(env), hasAnswered, onFailure }: ReconnectOptions = {},
): Promise<void> {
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
      if (onFailure) onFailure(problems[0]);
      else if (!hasAnswered || !isTransient(problems)) throw error;
      else if (!isDisconnected) onConnectionChange(problems[0].what);
      isDisconnected = !onFailure;
      await pause(retryDelayMs, signal);
    }
  }
}

/** Whether a retry may succeed: the agent or its shared storage is unreachable. */
function isTransient(problems: readonly Problem[]): boolean {
  return ["unreachable", "unavailable"].includes(problemKind(problems[0]));
}

/** Returns a listener that reports a lost or restored agent connection on stderr. */
export function connectionReporter(env: CliEnvironment): ConnectionListener {
  return (why) =>
    env.stderr.write(
      why === undefined ? "Reconnected to the agent\n" : `${why}. Waiting for the agent\n`,
    );
}
