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
  let reports = 0;
  const timer = setInterval(() => {
    const elapsed = formatDurationMs(++reports * intervalMs);
    view.showText(`plan the change of "${formatServiceRef(ref)}" on its hosts (${elapsed})`);
  }, intervalMs);
  const stop = (): void => {
    clearInterval(timer);
    view.clear();
  };
  return await response.finally(stop);
}
