import type { JsonObject, ServiceRef } from "../../../../base/mod.ts";
import type { Clout } from "../../../../clout/mod.ts";
import { type Instance, scheduleOf } from "../../../../plan/mod.ts";
import type { Store } from "../../../../store/mod.ts";
import type { ServiceSnapshot } from "../../../services/items/built_item.ts";
import { jobVersion } from "./job_version.ts";
import { firstRun } from "./next_run.ts";
import { readJobs, runsOf } from "./read_jobs.ts";

/** Returns the job instructions for a printed plan: a `once` job runs if its version has not run yet. */
export async function plannedJobs(
  store: Store,
  ref: ServiceRef,
  { clout, instances, artifact }: {
    readonly clout: Clout;
    readonly instances: readonly Instance[];
    readonly artifact: ServiceSnapshot["artifact"];
  },
): Promise<ReadonlyMap<string, JsonObject>> {
  const once = instances.filter(({ vertex, want }) =>
    want === "running" && scheduleOf(clout.vertexes.get(vertex)) === "once"
  );
  if (once.length === 0) return new Map();
  const known = await readJobs(store, ref);
  return new Map(once.map(({ id, vertex }): [string, JsonObject] => {
    const version = jobVersion(clout.vertexes.get(vertex)!, (file) => artifact(file)?.digest);
    const isDone = [...known.values()].some((jobs) => jobs[id]?.done === version);
    const isOwed = !isDone && firstRun({ version }, runsOf(known, id)) !== undefined;
    return [id, isOwed ? { run: true } : {}];
  }));
}
