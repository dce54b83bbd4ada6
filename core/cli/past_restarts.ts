import { type Client, problemKind, toProblems } from "../api/mod.ts";
import type { Problem } from "../base/mod.ts";
import type { AgentFlags } from "./flags.ts";
import type { Surroundings } from "./surroundings.ts";
import { withAgent, withAgentNow } from "./with_agent.ts";

/** The delay before reconnecting to an unreachable agent. */
const againMs = 1_000;

export interface Turn {
  readonly client: Client;
  readonly signal: AbortSignal;
  /** Call this after each response, to mark the agent as reachable. */
  readonly answered: () => void;
}

/** Called once with the reason when the agent becomes unreachable, and with `undefined` when it is reachable again. */
export type Say = (why: string | undefined) => void;

/**
 * Runs a long-lived action against the agent, and restarts the action after a transient failure such as an agent
 * restart. A failure before the first response is thrown.
 */
export async function pastRestarts(
  it: Surroundings,
  flags: AgentFlags,
  signal: AbortSignal,
  turn: (turn: Turn) => Promise<void>,
  say: Say = tellOf(it),
): Promise<void> {
  let hasAnswered = false;
  let isAway = false;
  const answered = () => {
    if (isAway) say(undefined);
    isAway = false;
    hasAnswered = true;
  };
  while (!signal.aborted) {
    try {
      const ask = hasAnswered ? withAgentNow : withAgent;
      return await ask(it, flags, (client) => turn({ client, signal, answered }));
    } catch (error) {
      if (signal.aborted) return;
      const problems = toProblems(error, "continue");
      if (!hasAnswered || !isPassing(problems)) throw error;
      if (!isAway) say(problems[0].what);
      isAway = true;
      await pause(againMs, signal);
    }
  }
}

/** Whether a retry may succeed: the agent or its shared storage is unreachable. */
function isPassing(problems: readonly Problem[]): boolean {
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
export function tellOf(it: Surroundings): Say {
  return (why) =>
    it.stderr.write(
      why === undefined ? "The agent answers again\n" : `${why}. Waiting for the agent\n`,
    );
}
