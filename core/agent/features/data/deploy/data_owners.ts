/** Checks that a service shares no path with another service. */
import {
  describeOtherService,
  formatServiceRef,
  mapConcurrently,
  type Problem,
  problem,
  type ServiceRef,
} from "../../../../base/mod.ts";
import type { Clout } from "../../../../clout/mod.ts";
import type { Instance } from "../../../../plan/mod.ts";
import { skipDamaged, type Store } from "../../../../store/mod.ts";
import type { PlannedGeneration } from "../../../engine/deploy_hooks.ts";
import { listKept, overlaps, writtenDataPaths } from "../../../services/data/kept_data.ts";
import {
  overlappingPathKeys,
  possibleReferrers,
} from "../../../services/references/find_referrers.ts";
import { instancesOf } from "../../../services/state/service_state.ts";

const readsMax = 16;

interface WrittenPath {
  readonly ref: ServiceRef;
  readonly host: string;
  readonly path: string;
}

/** Warns of each path to which another service on the same host writes too, or at which another service keeps data. */
export async function sharedPathWarnings(
  store: Store,
  { clout, instances, state: { ref } }: PlannedGeneration,
): Promise<Problem[]> {
  const own = writtenPaths(ref, clout, instances);
  if (own.length === 0) return [];
  const others = await pathsOfOtherServices(store, ref, own.map(({ path }) => path));
  return own.flatMap(({ host, path, subject }) => {
    const other = others.find((each) => each.host === host && overlaps(each.path, path));
    if (other === undefined) return [];
    return problem("PLAN_PATH_SHARED", {
      severity: "warning",
      what: `"${path}" on host "${host}" also holds data of ${
        describeOtherService(other.ref, ref)
      }`,
      where: { host, subject },
      why: "Each service can read and overwrite the other's files",
      fix: "Unless you intend that, use another path, or mount the directory read-only",
    });
  });
}

/** Returns the paths at which other services write or keep data. The result includes all that overlap with `paths`. */
export async function pathsOfOtherServices(
  store: Store,
  ref: ServiceRef,
  paths: readonly string[],
): Promise<WrittenPath[]> {
  const keys = new Set(paths.flatMap((path) => overlappingPathKeys(path)));
  const candidates = await possibleReferrers(store, [...keys]);
  const deployed = await mapConcurrently(candidates, readsMax, async (other) => {
    // A damaged service must not block the deploys of other services.
    const graph = await store.graph(other).listed().catch(skipDamaged);
    return graph ? writtenPaths(other, graph.spec.clout, instancesOf(graph)) : [];
  });
  const kept = (await listKept(store, {})).filter(({ isMade }) => isMade).map((each) => ({
    ...each,
    ref: each,
  }));
  return [...deployed.flat(), ...kept].filter((each) =>
    formatServiceRef(each.ref) !== formatServiceRef(ref)
  );
}

function writtenPaths(
  ref: ServiceRef,
  clout: Clout,
  instances: readonly Instance[],
): (WrittenPath & { readonly subject: string })[] {
  const paths = writtenDataPaths(clout);
  return instances.flatMap((each) => {
    const path = each.want === "absent" ? undefined : paths.get(each.vertex);
    return path === undefined ? [] : { ref, host: each.host, path, subject: each.vertex };
  });
}
