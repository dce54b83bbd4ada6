import type { JobSpec } from "../../../../store/mod.ts";
import { timeText } from "../../../runtime/context/agent_context.ts";

/** What another host has run is not in the future because its clock is ahead a little. */
const aheadMsMax = 30_000;

/**
 * Returns what is known of a job, where a part of that is in the future: the clock was set back since. What is due from now on
 * counts, also where the clock has shown that time before: a timer of systemd takes it so, too.
 */
export function withoutFuture(job: JobSpec, nowMs: number): JobSpec {
  const past = (time: string) => Date.parse(time) > nowMs + aheadMsMax ? timeText(nowMs) : time;
  return { ...job, at: past(job.at), ...(job.since !== undefined && { since: past(job.since) }) };
}
