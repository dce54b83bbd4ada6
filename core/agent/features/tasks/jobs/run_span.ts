import { fail, formatServiceRef, message, type ServiceRef, suggest } from "../../../../base/mod.ts";
import type { JobRunSpec } from "../../../../store/mod.ts";
import type { AgentContext } from "../../../runtime/context/agent_context.ts";
import { readJobs, runsOf } from "./run_records.ts";

/** How long before its recorded start a run's first lines can appear in the journal. */
const earlyMsMax = 1_000;

type RunTimes = Pick<JobRunSpec, "begun" | "ended">;

/** A time range of the journal. `untilMs` is absent while the run is in progress. */
type LogSpan = { readonly sinceMs: number; readonly untilMs?: number };

/**
 * Returns the time range of a run's log. Lines are selected by time, because journald cannot determine the invocation of a
 * process that has already exited.
 */
export async function findRunSpan(
  { clock, host, options, store }: AgentContext,
  ref: ServiceRef,
  id: string,
  number: number,
): Promise<LogSpan> {
  const runs = runsOf(await readJobs(store, ref), id);
  const job = `${formatServiceRef(ref)} ${id}`;
  const at = runs.findIndex((run) => run.number === number);
  const run = runs[at];
  const where = { host, subject: id };
  if (run === undefined) {
    fail("AGENT_JOB_UNKNOWN", {
      what: `Run ${number} of ${id} is not known`,
      where,
      why: runs.length > 0
        ? `The history has runs ${runs[0].number} to ${runs.at(-1)!.number}`
        : undefined,
      fix: message("See: ", suggest(`job history ${job}`)),
    });
  }
  if (run.host !== host || options.systemd === "none") {
    fail("AGENT_NOT_SUPPORTED", {
      what: `Cannot show the log of run ${number} of ${id}`,
      where,
      why: run.host === host
        ? "Without systemd, the runs of a job share one log without times"
        : `It ran on host "${run.host}", and the job has moved since`,
      fix: run.host === host
        ? message("For the whole log: ", suggest(`service logs ${job}`))
        : `On host "${run.host}": journalctl INVOCATION_ID=${run.invocation} + ` +
          `_SYSTEMD_INVOCATION_ID=${run.invocation}`,
    });
  }
  return logSpan(runs, at, clock.nowMs());
}

/**
 * Divides the journal between consecutive runs, without gaps. The recorded start and end are not usable as limits: journald
 * timestamps output when it reads it, which can be before it reads systemd's start message, or long after the run has ended.
 */
export function logSpan(runs: readonly RunTimes[], index: number, nowMs: number): LogSpan {
  const [previous, run, next] = [runs[index - 1], runs[index], runs[index + 1]];
  const sinceMs = logStartMs(run, previous);
  if (next) return { sinceMs, untilMs: logStartMs(next, run) - 1 };
  if (run.ended === undefined) return { sinceMs };
  return { sinceMs, untilMs: Math.max(nowMs, Date.parse(run.ended)) };
}

/** A run's log starts `earlyMsMax` before the run, but not before the middle of the gap after the previous run. */
function logStartMs(run: RunTimes, previous: RunTimes | undefined): number {
  const begunMs = Date.parse(run.begun);
  const gapMs = previous ? begunMs - Date.parse(previous.ended ?? previous.begun) : Infinity;
  return begunMs - Math.min(earlyMsMax, Math.max(0, Math.floor(gapMs / 2)));
}
