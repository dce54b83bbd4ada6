/** Checks that a service returns to its kept data, and shares no path with another service. */
import {
  describeOtherService,
  formatServiceRef,
  mapConcurrently,
  type Problem,
  problem,
  type ServiceRef,
} from "../../../../base/mod.ts";
import type { Clout } from "../../../../clout/mod.ts";
import { type Instance, mayHoldData } from "../../../../plan/mod.ts";
import { skipDamaged, type Store } from "../../../../store/mod.ts";
import type { PlannedGeneration } from "../../../engine/deploy_hooks.ts";
import {
  listKept,
  overlaps,
  returningData,
  writtenNodes,
} from "../../../services/data/kept_data.ts";
import { instancesOf } from "../../../services/state/service_state.ts";
import { usersOf } from "../../../services/data/held_data.ts";
import { wire } from "../../../services/state/wiring.ts";

const readsMax = 16;

interface WrittenPath {
  readonly ref: ServiceRef;
  readonly host: string;
  readonly path: string;
}

/** Reports the new directories that would be empty although their data was kept. The deploy then needs confirmation. */
export async function missedKeptData(
  store: Store,
  { clout, instances, state }: PlannedGeneration,
): Promise<Problem[]> {
  const isWanted = ({ want }: Instance): boolean => want !== "absent";
  const existing = new Set(state.instances.filter(isWanted).map(({ id }) => id));
  const added = instances.filter((each) =>
    isWanted(each) && !existing.has(each.id) && mayHoldData(clout.vertexes.get(each.vertex)!)
  );
  const kept = added.length > 0 ? await returningData(store, state, clout) : [];
  const missed = kept.filter(({ directory, host, path }) =>
    !instances.some((each) =>
      isWanted(each) && each.host === host &&
      (pathOf(clout, each) === undefined ? each.id === directory.id : pathOf(clout, each) === path)
    )
  );
  // A directory counts as renamed if its node is gone, and its user gets a new directory. `emptiedData` checks a running service.
  const orphans = added.length > 0 && existing.size === 0
    ? (await listKept(store, state.ref)).filter(({ directory }) =>
      !clout.vertexes.has(directory.vertex)
    )
    : [];
  return added.flatMap((instance) => {
    const { host, id, vertex } = instance;
    const users = usersOf(clout, wire(clout, instances), instance);
    const renamed = orphans.find((each) =>
      each.users.some((user) => users.includes(user)) &&
      (each.host !== host || each.path !== pathOf(clout, instance))
    );
    const own = kept.filter(({ directory }) => directory.id === id);
    // A renamed program gets another instance of the same node.
    const found = (own.length > 0 ? own : kept).find((each) =>
      missed.includes(each) && each.directory.vertex === vertex
    ) ?? (own.length === 0 ? renamed : undefined);
    if (found === undefined) {
      return [];
    }
    return problem("PLAN_DATA_KEPT", {
      severity: "warning",
      what: `${id} of "${
        formatServiceRef(state.ref)
      }" would start on host "${host}" without its kept data`,
      where: { host: found.host, subject: id },
      why: `An earlier deploy has left the data in "${found.path}" on host "${found.host}"`,
      fix:
        `To use the data, let the placement choose host "${found.host}", and keep the earlier names and path\n` +
        "To start without the data, repeat the command with --confirm. The data stays where it is",
    });
  });
}

/** Warns of each path to which another service on the same host writes too, or at which another service keeps data. */
export async function sharedPathWarnings(
  store: Store,
  { clout, instances, state: { ref } }: PlannedGeneration,
): Promise<Problem[]> {
  const own = writtenPaths(ref, clout, instances);
  if (own.length === 0) return [];
  const deployed = await mapConcurrently(await store.services(), readsMax, async (other) => {
    // A damaged service must not block the deploys of other services.
    const graph = await store.graph(other).listed().catch(skipDamaged);
    return graph ? writtenPaths(other, graph.spec.clout, instancesOf(graph)) : [];
  });
  const kept = (await listKept(store, {})).filter(({ isMade }) => isMade).map((each) => ({
    ...each,
    ref: each,
  }));
  const others = [...deployed.flat(), ...kept].filter((each) =>
    formatServiceRef(each.ref) !== formatServiceRef(ref)
  );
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

function writtenPaths(
  ref: ServiceRef,
  clout: Clout,
  instances: readonly Instance[],
): (WrittenPath & { readonly subject: string })[] {
  const written = writtenNodes(clout);
  return instances.flatMap((each) => {
    const isWritten = each.want !== "absent" && written.has(each.vertex) &&
      mayHoldData(clout.vertexes.get(each.vertex)!);
    const path = isWritten ? pathOf(clout, each) : undefined;
    return path === undefined ? [] : { ref, host: each.host, path, subject: each.vertex };
  });
}

function pathOf({ vertexes }: Clout, { vertex }: Instance): string | undefined {
  const path = vertexes.get(vertex)?.properties.get("path");
  return typeof path === "string" ? path.replace(/(.)\/$/, "$1") : undefined;
}
