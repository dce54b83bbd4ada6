import type { AgentFlags, WaitFlags } from "./flags.ts";
import { pastRestarts, tellOf, type Turn } from "./past_restarts.ts";
import { ProgressView } from "./render/progress.ts";
import type { Surroundings } from "./surroundings.ts";

/**
 * Runs `follow` with a progress view until it returns, Ctrl-C is pressed or `--timeout` expires. Reconnects if the
 * agent restarts.
 */
export async function showProgress(
  it: Surroundings,
  flags: AgentFlags & WaitFlags,
  follow: (turn: Turn, view: ProgressView) => Promise<void>,
): Promise<"done" | "interrupted" | "timeout"> {
  const ending = new AbortController();
  const { signal } = ending;
  const unsubscribe = it.onInterrupt(() => ending.abort("interrupted"));
  const timer = setTimeout(() => ending.abort("timeout"), flags.timeout);
  const view = new ProgressView(it);
  try {
    await pastRestarts(it, flags, signal, (turn) => follow(turn, view), (why) => {
      view.clear();
      tellOf(it)(why);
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
