import {
  formatServiceRef,
  message,
  type Problem,
  problem,
  sameJson,
  suggest,
} from "../../../../base/mod.ts";
import { type HostInventory, partsOfInstanceId } from "../../../../plan/mod.ts";
import type { Outcome } from "../../../../rehearse/mod.ts";
import type { EngineContext } from "../../../engine/engine_context.ts";
import {
  architectureOf,
  imageKindOf,
  imageNeedOf,
  nounOf,
} from "../../../services/images/image_need.ts";
import { sourceIn } from "../../../services/images/source_folders.ts";
import { currentSnapshot } from "../../../services/items/current_snapshot.ts";
import { buildItems } from "../../../services/items/items.ts";
import type { ServiceState } from "../../../services/state/service_state.ts";
import type { PreparedService } from "./service_preparer.ts";

/** Returns a warning for each instance that would move to a host for which the cluster does not store its image. */
export async function findMissingImages(
  context: EngineContext,
  services: readonly PreparedService[],
  outcomes: readonly Outcome[],
  hosts: readonly HostInventory[],
): Promise<Problem[]> {
  const { store } = context;
  const problems: Problem[] = [];
  for (const { state, rehearsed } of services) {
    const { graph, ref } = state;
    if (graph === undefined || rehearsed.isDeployed) continue;
    const moving = outcomes.flatMap((outcome) => {
      const vertex = graph.spec.clout.vertexes.get(outcome.instance.vertex);
      const kind = vertex && imageKindOf(vertex, vertex.artifacts);
      const isMoving = outcome.from !== undefined && outcome.instance.want !== "stopped";
      return kind && isMoving && sameJson(outcome.ref, ref) ? [{ ...outcome, kind }] : [];
    });
    if (moving.length === 0) continue;
    const { images } = await store.images(ref).read();
    const current = images.filter(({ requests }) =>
      requests.includes(graph.spec.serviceGeneration)
    );
    const built = moving.filter(({ kind }) => kind === "built").map(({ instance }) => instance.id);
    const builds = await buildSources(context, state, built);
    for (const { instance: { id, vertex }, kind, to } of moving) {
      const isFolder = sourceIn(graph.spec.clout.vertexes.get(vertex)!.artifacts) !== undefined;
      // A host that the rehearsal adds does not exist yet. The images are published for it when it joins.
      for (const target of hosts.filter((each) => to.includes(each.id))) {
        const wanted = architectureOf((await store.host(target.id).read())?.facts ?? {}, isFolder);
        const noun = nounOf({ architecture: wanted });
        const isStored = current.some(({ architecture, node, source }) =>
          (node === partsOfInstanceId(id).node || source === builds.get(id)) &&
          architecture === wanted
        );
        if (isStored) continue;
        problems.push(problem("AGENT_IMAGE_UNPUBLISHED", {
          severity: "warning",
          what: `The ${noun} of ${
            formatServiceRef(ref)
          }/${id} would be missing on host "${target.name}"`,
          why: `The cluster does not store it${
            isFolder ? " for that host's architecture and distribution" : wanted && ` for ${wanted}`
          }. Unless that host has the ${noun}, it must ${
            kind === "built" ? "build it" : "pull it from its registry"
          }`,
          fix: message(
            `Wait until the ${noun} is published, or see the cause: `,
            suggest(`why ${formatServiceRef(ref)}`),
          ),
        }));
      }
    }
  }
  return problems;
}

/** Returns the digests of the instances' build inputs. Nodes with equal inputs share an image, which is stored under one node. */
async function buildSources(
  context: EngineContext,
  state: ServiceState,
  ids: readonly string[],
): Promise<ReadonlyMap<string, string | undefined>> {
  if (ids.length === 0) return new Map();
  const snapshot = await currentSnapshot(context, state);
  const hosts = state.instances.filter(({ id }) => ids.includes(id)).map(({ host }) => host);
  const items = [...new Set(hosts)].flatMap((id) =>
    buildItems(snapshot, { ...context.planner.host, id })
  );
  return new Map(
    items.filter(({ item }) => ids.includes(item.id) && item.want === "running")
      .map(({ item }) => [item.id, imageNeedOf(item, {})?.key.source]),
  );
}
