import { Client, ProblemsError } from "../../api/mod.ts";
import {
  fail,
  formatServiceRef,
  message,
  problem,
  ProblemError,
  type ServiceRef,
  suggest,
} from "../../base/mod.ts";
import type { CliEnvironment } from "../environment.ts";
import { poll } from "./poll.ts";

/** Options that select the agent to connect to. */
export interface AgentFlags {
  readonly root?: string;
}

/** Maximum time to wait for an agent that is starting. */
const startTimeoutMs = 30_000;
const pollMs = 200;

/**
 * Runs an action with an API client for the selected agent, then closes the client. Waits first if the agent is
 * starting.
 */
export async function withAgent<T>(
  env: CliEnvironment,
  flags: AgentFlags,
  action: (client: Client) => Promise<T>,
): Promise<T> {
  await waitForStart(env, flags);
  return await withAgentNow(env, flags, action);
}

/** Like `withAgent()`, but does not wait for an agent that is starting. */
export async function withAgentNow<T>(
  env: CliEnvironment,
  flags: AgentFlags,
  action: (client: Client) => Promise<T>,
): Promise<T> {
  const client = new Client(env.connect(flags.root));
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
export async function awaitResponse<T>(
  env: CliEnvironment,
  ref: ServiceRef,
  answer: Promise<T>,
): Promise<T> {
  const name = formatServiceRef(ref);
  const interrupted = Promise.withResolvers<never>();
  const unsubscribe = env.onInterrupt(() =>
    interrupted.reject(
      new ProblemError(problem("CLI_INTERRUPTED", {
        what: "The command was interrupted before the agent answered",
        why: `The agent may have accepted the change of service "${name}"`,
        fix: message("See: ", suggest(`event list ${name}`)),
      })),
    )
  );
  try {
    return await Promise.race([answer, interrupted.promise]);
  } finally {
    unsubscribe();
  }
}

async function waitForStart(env: CliEnvironment, { root }: AgentFlags): Promise<void> {
  if (!await env.isAgentStarting(root)) return;
  env.stderr.write("wait until the agent answers\n");
  const deadline = env.monotonicMs() + startTimeoutMs;
  await poll(pollMs, async () => {
    if (!await env.isAgentStarting(root)) return true;
    if (env.monotonicMs() <= deadline) return;
    fail("API_AGENT_NOT_RUNNING", {
      what: "The agent was started, but does not answer",
      fix: "See why: journalctl -u khutulun (in user mode: journalctl --user -u khutulun)",
    });
  });
}

/** Ends a command after Ctrl-C. The message is printed as a notice, not as a problem. */
export class Interrupted extends Error {}

/** Runs an action with a signal that Ctrl-C aborts, and returns whether the action finished or was interrupted. */
export async function untilInterrupted(
  env: CliEnvironment,
  action: (signal: AbortSignal) => Promise<void>,
): Promise<"done" | "interrupted"> {
  const interrupted = new AbortController();
  const unsubscribe = env.onInterrupt(() => interrupted.abort());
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

/**
 * Returns an error handler that turns an older agent's rejection of an unknown operation or field into advice to
 * upgrade. Other errors are rethrown.
 */
export function explainOldAgent(action: string): (error: unknown) => never {
  return (error) => {
    const [problem] = error instanceof ProblemsError ? error.problems : [];
    if (!isUnknownField(error) && problem?.code !== "API_NOT_FOUND") throw error;
    fail("API_NOT_FOUND", {
      what: `The agent cannot ${action}`,
      why: "The agent runs an older version of Khutulun",
      fix: message("Upgrade it: ", suggest("install")),
    });
  };
}

/** Whether the agent has rejected a request because it does not know a field. Such an error names the whole body or query. */
export function isUnknownField(error: unknown): boolean {
  const [problem] = error instanceof ProblemsError ? error.problems : [];
  return problem?.code === "API_BAD_REQUEST" &&
    (problem.where?.path === "body" || problem.where?.path === "query");
}
