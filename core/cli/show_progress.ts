import type { AgentFlags, WaitFlags } from "./flags.ts";
import { type Attempt, connectionReporter, withReconnect } from "./past_restarts.ts";
import { ProgressView } from "./render/progress.ts";
import type { Surroundings } from "./surroundings.ts";

/**
 * Runs `follow` with a progress view until it returns, Ctrl-C is pressed or `--timeout` expires. Reconnects if the
 * agent restarts.
 */
export async function showProgress(
  env: Surroundings,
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
