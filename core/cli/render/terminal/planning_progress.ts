import { formatDurationMs, formatServiceRef, type ServiceRef } from "../../../base/mod.ts";
import type { CliEnvironment } from "../../environment.ts";
import { ProgressView } from "./progress.ts";

/** A terminal redraws one line, but a pipe gets a new line for each report. */
const intervalsMs = { terminal: 1_000, pipe: 15_000 };

/** Shows the elapsed time until the agent has planned a change. Planning waits for every host of the service. */
export async function whilePlanning<T>(
  env: CliEnvironment,
  ref: ServiceRef,
  response: Promise<T>,
): Promise<T> {
  const view = new ProgressView(env);
  const intervalMs = env.stderr.isTerminal ? intervalsMs.terminal : intervalsMs.pipe;
  let isPlanning = true;
  // The first use of setInterval() loads Node's timers, which would delay the request by 15 ms.
  const reportAt = (elapsedMs: number): void =>
    AbortSignal.timeout(intervalMs).addEventListener("abort", () => {
      if (!isPlanning) return;
      const elapsed = formatDurationMs(elapsedMs);
      view.showText(`plan the change of "${formatServiceRef(ref)}" on its hosts (${elapsed})`);
      reportAt(elapsedMs + intervalMs);
    });
  reportAt(intervalMs);
  const stop = (): void => {
    isPlanning = false;
    view.clear();
  };
  const unsubscribe = env.onInterrupt(stop);
  return await response.finally(() => {
    unsubscribe();
    stop();
  });
}
