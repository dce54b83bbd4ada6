import type { ServiceRef } from "../../../../base/mod.ts";
import type { Item } from "../../../../plugin/mod.ts";
import {
  changeDocument,
  type JobRequestSpec,
  type JobRunSpec,
  type JobSpec,
  type Store,
} from "../../../../store/mod.ts";

/** A job's record before and after a pass. */
export interface AskedJob {
  readonly before: JobSpec | undefined;
  readonly now: JobSpec;
  /** The job's runs on other hosts. */
  readonly elsewhere: readonly JobRunSpec[];
  readonly want: Item["want"];
}

/** Removes completed job requests, which would otherwise run again once their runs have left the history. */
export async function strikeRequests(
  store: Pick<Store, "jobRequests">,
  ref: ServiceRef,
  requests: readonly JobRequestSpec[],
  jobs: ReadonlyMap<string, AskedJob>,
): Promise<void> {
  const over = new Set(
    requests.filter((each) => {
      const job = jobs.get(each.item);
      return job !== undefined && isOver(each, job);
    }).map(({ id }) => id),
  );
  if (over.size === 0) return;
  await changeDocument(store.jobRequests(ref), (before) => {
    const left = before?.requests.filter(({ id }) => !over.has(id)) ?? [];
    return before && left.length < before.requests.length ? { requests: left } : undefined;
  });
}

/** Whether a request is completed or obsolete. Stopping a job discards its pending requests. */
function isOver(
  { id, cancel }: JobRequestSpec,
  { before, now, elsewhere, want }: AskedJob,
): boolean {
  if (want === "stopped") return true;
  if (cancel !== undefined) {
    return !now.runs.some(({ number, result }) => number === cancel && result === "running");
  }
  // After a long agent outage, the requested run may already have left the history.
  const hasBegun = want === "running" && before?.epoch === now.epoch &&
    before.begins?.request === id && now.begins === undefined;
  return hasBegun || [...elsewhere, ...now.runs].some(({ request }) => request === id);
}
