import { type JsonObject, type ServiceRef, stableJson } from "../../../../base/mod.ts";
import { type Clout, type Value, valueMapToJson, type Vertex } from "../../../../clout/mod.ts";
import { type Instance, scheduleOf } from "../../../../plan/mod.ts";
import { type JobSpec, sha256, type Store } from "../../../../store/mod.ts";
import { indexKeyOf } from "../../../services/items/artifact_names.ts";
import type { ServiceSnapshot } from "../../../services/items/built_item.ts";
import { firstRun } from "./next_run.ts";
import { readJobs, runsOf } from "./run_records.ts";
import { buildInputsOf } from "../../../services/images/image_need.ts";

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
  return shortDigest(stableJson([valueMapToJson(program), files]));
}

/** Returns a digest of the settings of a job's build, such as its arguments, or `undefined` if the job is not built. */
export function buildVersion(vertex: Vertex): string | undefined {
  const inputs = buildInputsOf(vertex).map((name) => vertex.artifacts.get(name)!);
  if (inputs.length === 0) return undefined;
  // The context's digest has the effect of `exclude`.
  const settings = inputs.flatMap(({ properties }) => [...properties]).filter(([name, value]) =>
    name !== "exclude" && !isEmpty(value)
  );
  return shortDigest(stableJson(valueMapToJson(new Map(settings))));
}

/**
 * Adds the build's settings to a job's version. Version 0.1.0 ignored them, and an upgrade must not repeat a job, so they count only if
 * they differ from the first settings in the job's records.
 */
export function withBuildVersion(
  version: string,
  build: string | undefined,
  firstBuild: string | undefined,
): string {
  return build === undefined || build === (firstBuild ?? build)
    ? version
    : shortDigest(`${version} ${build}`);
}

export function firstBuildOf(
  records: ReadonlyMap<string, Readonly<Record<string, JobSpec>>>,
  id: string,
): string | undefined {
  return [...records.values()].flatMap((jobs) => jobs[id]?.firstBuild ?? []).sort().at(0);
}

function shortDigest(text: string): string {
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
    const node = clout.vertexes.get(vertex)!;
    const version = withBuildVersion(
      jobVersion(node, (file) => artifact(file)?.digest),
      buildVersion(node),
      firstBuildOf(known, id),
    );
    const isDone = [...known.values()].some((jobs) => jobs[id]?.done === version);
    const [newest] = [...known.values()].flatMap((jobs) => jobs[id] ?? []).sort((a, b) =>
      b.epoch - a.epoch
    );
    const deployedAfter = newest?.version === version ? newest.deployedAfter : Infinity;
    const isDue = !isDone && firstRun({ deployedAfter, version }, runsOf(known, id)) !== undefined;
    return [id, isDue ? { run: true } : {}];
  }));
}
