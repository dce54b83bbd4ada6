import type { Problem, ServiceRef } from "../../../base/mod.ts";
import type { Clout } from "../../../clout/mod.ts";
import { type Instance, instanceId, type PlacementNeeds } from "../../../plan/mod.ts";
import { buildItems } from "../../services/items/items.ts";
import type { ArtifactIndex } from "../../services/items/snapshots.ts";
import type { Realisers } from "../../services/packages/realisers.ts";
import type { EngineContext } from "../engine_context.ts";

/**
 * Asks plugins for each node's claims and required commands. Placement has not happened yet, so each node gets a local
 * placeholder instance.
 */
export async function askNeeds(
  context: EngineContext,
  ref: ServiceRef,
  clout: Clout,
  realisers: Realisers,
  artifacts: ArtifactIndex,
): Promise<{
  readonly needs: ReadonlyMap<string, PlacementNeeds>;
  /** The required commands that systemd starts. */
  readonly unitCommands: ReadonlySet<string>;
  readonly problems: readonly Problem[];
}> {
  const { snapshots, planner, host } = context;
  const standIns = standInsOf(clout, realisers, host);
  const snapshot = await snapshots.make({
    ref,
    clout,
    instances: standIns,
    attributes: new Map(),
    owned: new Map(),
    realisers,
    artifacts,
  });
  const items = buildItems(snapshot, planner.host).filter(({ item }) => item.kind === "instance");
  const { responses, problems } = await planner.ask("place", realisers, items);
  const needs = new Map<string, PlacementNeeds>();
  const unitCommands = new Set<string>();
  for (const { id, vertex, plugin } of standIns) {
    const response = responses.get(id);
    if (response === undefined) continue;
    needs.set(vertex, { claims: response.claims ?? [], commands: response.needsCommands ?? [] });
    if (planner.host.systemd === "none" || !isOfUnits(plugin, realisers)) continue;
    for (const command of response.needsCommands ?? []) unitCommands.add(command);
  }
  // Ignore the problems of items with unresolved values. The host plan reports them once the values are known.
  const isWhole = new Map(items.map(({ item, waitsFor }) => [item.id, waitsFor === undefined]));
  const found = [...problems].filter(([id]) => isWhole.get(id)).map(([, each]) => each);
  return { needs, unitCommands, problems: [...new Set(found)] };
}

/** Whether a plugin delegates its programs to the systemd plugin. */
function isOfUnits(plugin: string, realisers: Realisers): boolean {
  return realisers.named(plugin)?.manifest.calls.includes("systemd") ?? false;
}

function standInsOf(clout: Clout, realisers: Realisers, host: string): Instance[] {
  return [...clout.vertexes.values()].flatMap((vertex) => {
    const plugin = realisers.forNode(vertex.types);
    if (plugin === undefined || vertex.substitution) return [];
    return [{
      id: instanceId(vertex.name, vertex.index),
      vertex: vertex.id,
      index: vertex.index,
      host,
      epoch: 1,
      want: "running",
      revision: 1,
      plugin: plugin.manifest.name,
      pluginDigest: plugin.digest,
      claims: [],
    }];
  });
}
