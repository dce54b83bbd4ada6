import type { ServiceRef } from "../../../../base/mod.ts";
import type { Item } from "../../../../plugin/mod.ts";
import {
  changeDocument,
  type JobRequestSpec,
  type JobRunSpec,
  type JobSpec,
  type Store,
} from "../../../../store/mod.ts";

/** What a host knows of a job that was asked for something. */
export interface AskedJob {
  readonly before: JobSpec | undefined;
  readonly now: JobSpec;
  /** What other hosts have run of it. */
  readonly elsewhere: readonly JobRunSpec[];
  readonly want: Item["want"];
}

/** Takes requests out of the state that were carried out: once their runs are forgotten, nothing else would tell. */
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

/** What was asked of a job that is stopped is not owed when it is started again. */
function isOver(
  { id, cancel }: JobRequestSpec,
  { before, now, elsewhere, want }: AskedJob,
): boolean {
  if (want === "stopped") return true;
  if (cancel !== undefined) {
    return !now.runs.some(({ number, result }) => number === cancel && result === "running");
  }
  // Its run may be forgotten already, where the agent was away for long.
  const hasBegun = want === "running" && before?.epoch === now.epoch &&
    before.begins?.request === id && now.begins === undefined;
  return hasBegun || [...elsewhere, ...now.runs].some(({ request }) => request === id);
}
