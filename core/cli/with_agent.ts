import { Client } from "../api/mod.ts";
import { fail, formatServiceRef, problem, ProblemError, type ServiceRef } from "../base/mod.ts";
import type { AgentFlags } from "./flags.ts";
import type { Surroundings } from "./surroundings.ts";

/** Maximum time to wait for an agent that is starting. */
const startMsMax = 30_000;
const pollMs = 200;

/**
 * Runs an action with an API client for the selected agent, then closes the client. Waits first if the agent is
 * starting.
 */
export async function withAgent<T>(
  it: Surroundings,
  flags: AgentFlags,
  action: (client: Client) => Promise<T>,
): Promise<T> {
  await untilStarted(it, flags);
  return await withAgentNow(it, flags, action);
}

/** Like `withAgent()`, but does not wait for an agent that is starting. */
export async function withAgentNow<T>(
  it: Surroundings,
  flags: AgentFlags,
  action: (client: Client) => Promise<T>,
): Promise<T> {
  const client = new Client(it.connect(flags.root));
  try {
    return await action(client);
  } finally {
    client.close();
  }
}

/**
 * Awaits the agent's response to a service change. After Ctrl-C, warns that the agent may already have accepted the
 * change.
 */
export async function untilAnswered<T>(
  it: Surroundings,
  ref: ServiceRef,
  answer: Promise<T>,
): Promise<T> {
  const name = formatServiceRef(ref);
  const interrupted = Promise.withResolvers<never>();
  const unsubscribe = it.onInterrupt(() =>
    interrupted.reject(
      new ProblemError(problem("CLI_INTERRUPTED", {
        what: "The command was interrupted before the agent answered",
        why: `The agent may have accepted the change of service "${name}"`,
        fix: `See: khutulun event list ${name}`,
      })),
    )
  );
  try {
    return await Promise.race([answer, interrupted.promise]);
  } finally {
    unsubscribe();
  }
}

async function untilStarted(it: Surroundings, { root }: AgentFlags): Promise<void> {
  if (!await it.isAgentStarting(root)) return;
  it.stderr.write("wait until the agent answers\n");
  const deadline = it.monotonicMs() + startMsMax;
  do {
    if (it.monotonicMs() > deadline) {
      fail("API_AGENT_NOT_RUNNING", {
        what: "The agent was started, but does not answer",
        fix: "See why: journalctl -u khutulun (in user mode: journalctl --user -u khutulun)",
      });
    }
    await new Promise((resolve) => setTimeout(resolve, pollMs));
  } while (await it.isAgentStarting(root));
}

/** Runs an action with a signal that Ctrl-C aborts, and returns whether the action finished or was interrupted. */
export async function untilInterrupted(
  it: Surroundings,
  action: (signal: AbortSignal) => Promise<void>,
): Promise<"done" | "interrupted"> {
  const interrupted = new AbortController();
  const unsubscribe = it.onInterrupt(() => interrupted.abort());
  try {
    await action(interrupted.signal);
    return interrupted.signal.aborted ? "interrupted" : "done";
  } catch (error) {
    if (interrupted.signal.aborted) return "interrupted";
    throw error;
  } finally {
    unsubscribe();
  }
}
