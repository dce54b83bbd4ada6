import type { Progress } from "../../api/mod.ts";
import {
  fail,
  formatDurationMs,
  formatServiceRef,
  type Problem,
  problem,
  ProblemError,
  type ServiceRef,
} from "../../base/mod.ts";
import type { WaitFlags } from "../parser/flags.ts";
import { type Attempt, connectionReporter, withReconnect } from "./reconnect.ts";
import { printProblems } from "../render/problems.ts";
import { ProgressView } from "../render/terminal/progress.ts";
import type { ServiceFlags } from "../parser/service_flags.ts";
import type { CliEnvironment } from "../environment.ts";
import type { AgentFlags } from "./with_agent.ts";

/**
 * Shows progress until a generation has settled or is held, or until the remaining work waits for a host or a stopped instance.
 * Throws on failure or timeout. Prints new data-loss warnings and appends them to `problems`.
 */
export async function followChange(
  env: CliEnvironment,
  flags: ServiceFlags & WaitFlags,
  ref: ServiceRef,
  { generation, problems }: { readonly generation: number; readonly problems: Problem[] },
  toLocalPaths: (problem: Problem) => Problem = (found) => found,
): Promise<"settled" | "waiting" | "held" | "interrupted"> {
  const input = { path: { namespace: ref.namespace, name: ref.service }, query: { generation } };
  let last: Progress | undefined;
  const end = await showProgress(
    env,
    flags,
    async ({ client, signal, markConnected: answered }, view) => {
      for await (const progress of client.stream("follow", input, signal, answered)) {
        last = progress;
        const { problem: found } = progress;
        if (found?.code === "AGENT_DATA_UNKEPT") {
          if (problems.some(({ what }) => what === found.what)) continue;
          const warning = toLocalPaths(found);
          problems.push(warning);
          view.clear();
          await printProblems(env, [warning]);
          continue;
        }
        if (progress.kind === "step" || progress.kind === "phase") view.show(progress);
        if (progress.kind === "failed") throw notReady(ref, progress);
      }
    },
  );
  if (end === "interrupted") return "interrupted";
  if (end === "done") {
    const isHeld = last?.phase === "held";
    if (last?.kind !== "settled" || last.done >= last.total && !isHeld) return "settled";
    env.stderr.write(`${last.message}\n`);
    return isHeld ? "held" : "waiting";
  }
  fail("CLI_TIMEOUT", {
    what: `The change of service "${formatServiceRef(ref)}" is not complete after ${
      formatDurationMs(flags.timeout)
    }`,
    why: last ? `Last progress: ${last.message}` : undefined,
    fix: `See: khutulun why ${formatServiceRef(ref)}. The work continues in the agent`,
  });
}

function notReady(ref: ServiceRef, progress: Progress): ProblemError {
  return new ProblemError(
    progress.problem ?? problem("CLI_NOT_READY", {
      what: `Service "${formatServiceRef(ref)}" failed: ${progress.message}`,
      fix: `See: khutulun why ${formatServiceRef(ref)}${progress.item ? `/${progress.item}` : ""}`,
    }),
  );
}

/**
 * Runs `follow` with a progress view until it returns, Ctrl-C is pressed or `--timeout` expires. Reconnects if the
 * agent restarts.
 */
export async function showProgress(
  env: CliEnvironment,
  flags: AgentFlags & WaitFlags,
  follow: (attempt: Attempt, view: ProgressView) => Promise<void>,
): Promise<"done" | "interrupted" | "timeout"> {
  const controller = new AbortController();
  const { signal } = controller;
  const unsubscribe = env.onInterrupt(() => controller.abort("interrupted"));
  const timer = setTimeout(() => controller.abort("timeout"), flags.timeout);
  const view = new ProgressView(env);
  try {
    await withReconnect(env, flags, signal, (attempt) => follow(attempt, view), (why) => {
      view.clear();
      connectionReporter(env)(why);
    });
  } catch (error) {
    if (!signal.aborted) throw error;
  } finally {
    clearTimeout(timer);
    unsubscribe();
    view.clear();
  }
  return signal.aborted ? signal.reason : "done";
}
