import { type JsonObject, type ServiceRef, stableJson } from "../../../../base/mod.ts";
import { type Clout, type Value, valueMapToJson, type Vertex } from "../../../../clout/mod.ts";
import { type Instance, scheduleOf } from "../../../../plan/mod.ts";
import { sha256, type Store } from "../../../../store/mod.ts";
import { indexKeyOf } from "../../../services/items/artifact_names.ts";
import type { ServiceSnapshot } from "../../../services/items/built_item.ts";
import { firstRun } from "./next_run.ts";
import { readJobs, runsOf } from "./run_records.ts";

/** Properties that control how a job runs, and are therefore not part of its version. */
const unversionedProperties = new Set([
  ...["schedule", "retries", "retry_delay", "time_limit", "restart", "restart_delay"],
  ...["stop_timeout", "drain_timeout", "exclusive", "memory", "cpus", "memory_limit", "cpu_limit"],
]);

const digestLength = 16;

/**
 * Returns a host-independent digest of a job's program. A `once` job runs again if the digest changes. Host-specific
 * values, such as addresses, are hashed as unevaluated expressions.
 */
export function jobVersion(
  { properties, artifacts }: Pick<Vertex, "properties" | "artifacts">,
  digestOf: (file: string) => string | undefined,
): string {
  const program = new Map(
    [...properties].filter(([name, value]) => !unversionedProperties.has(name) && !isEmpty(value)),
  );
  const files = [...artifacts].map((
    [name, artifact],
  ) => [name, digestOf(indexKeyOf(name, artifact)) ?? artifact.file]);
  const text = stableJson([valueMapToJson(program), files]);
  return sha256(text).slice("sha256:".length).slice(0, digestLength);
}

/** Empty properties are ignored, so that a property added by an upgrade does not make a job run again. */
function isEmpty(value: Value): boolean {
  return value === null || value === false || value instanceof Map && value.size === 0 ||
    Array.isArray(value) && value.length === 0;
}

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
    const [newest] = [...known.values()].flatMap((jobs) => jobs[id] ?? []).sort((a, b) =>
      b.epoch - a.epoch
    );
    const deployedAfter = newest?.version === version ? newest.deployedAfter : Infinity;
    const isDue = !isDone && firstRun({ deployedAfter, version }, runsOf(known, id)) !== undefined;
    return [id, isDue ? { run: true } : {}];
  }));
}
