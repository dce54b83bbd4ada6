import { hasErrors, type Problem } from "../../../base/mod.ts";
import type { Clout } from "../../../clout/mod.ts";
import {
  followsOf,
  type HeldData,
  type HostInventory,
  type Instance,
  instanceId,
  isElastic,
  mayBeOnShare,
  packageRequirements,
  type PlacementNeeds,
  promoteSurges,
  requestsOf,
  type ServicePlan,
  type ServicePlanInput,
} from "../../../plan/mod.ts";
import { hasTrait, type HostRequirement } from "../../../plugin/mod.ts";
import type { ServiceSpec } from "../../../store/mod.ts";
import { heldData } from "../../services/data/held_data.ts";
import { buildItems } from "../../services/items/items.ts";
import type { ArtifactIndex } from "../../services/items/snapshots.ts";
import type { PluginResolver } from "../../services/packages/plugin_resolver.ts";
import { commandRequirement } from "../../services/packages/requirement_checker.ts";
import { secretCapabilitiesIn } from "../../services/state/secret_capabilities.ts";
import { isRemoved, type ServiceState } from "../../services/state/service_state.ts";
import type { EngineContext } from "../engine_context.ts";

import type { InventoryOptions } from "./inventory.ts";

/** Starts or ends the hold of an update, or ends the complete start-first updates. */
export type UpdateAction = "hold" | "release" | "finish";

/** The input of placement, except for the hosts. */
type PlacementInput = Omit<ServicePlanInput, "hosts">;

/** The parts of a request that affect placement, other than the graph. */
export type PlacementChange =
  & Pick<
    ServicePlanInput,
    | "restart"
    | "restartReasons"
    | "revisions"
    | "restores"
    | "volumeRestores"
    | "sentTo"
    | "moves"
    | "unbound"
    | "stops"
    | "forget"
    | "scale"
    | "isAsBefore"
    | "surges"
    | "replaced"
    | "onHold"
    | "spread"
    | "returning"
  >
  & {
    /** The nodes whose surge replica replaces the last old replica. */
    readonly promoted?: ReadonlySet<string>;
  };

export interface PlacementRequest {
  readonly state: ServiceState;
  readonly resolver: PluginResolver;
  readonly comparable: Clout | undefined;
  readonly clout: Clout;
  readonly artifacts: ArtifactIndex;
  readonly change: PlacementChange;
  readonly updateAction?: UpdateAction;
  /** Set if the request is a new version that is not held, so that it may spread replicas. */
  readonly release?: Pick<ServiceSpec, "update">;
  /** For what-if plans: returns a hypothetical inventory to use instead of the real hosts. */
  readonly suppose?: (
    hosts: readonly HostInventory[],
    countsRequests: boolean,
  ) => readonly HostInventory[];
}

interface PreparedPlacement {
  readonly placing: PlacementInput;
  readonly inventory: InventoryOptions;
  readonly requirements: readonly HostRequirement[];
  readonly problems: readonly Problem[];
}

/** Asks plugins for each node's claims. Returns the placement input, and the options for taking the host inventory. */
export async function preparePlacement(
  context: EngineContext,
  request: PlacementRequest,
): Promise<PreparedPlacement> {
  const { state, resolver, comparable, clout, change: { promoted, ...change } } = request;
  const { ref, graph } = state;
  const instances = promoted
    ? promoteSurges({ clout, instances: state.instances }, promoted)
    : state.instances;
  const { needs, requirements, problems } = await collectPlacementNeeds(
    context,
    request,
  );
  const isConfined = [...clout.vertexes.values()].some(isElastic) &&
    await context.deployHooks.first("hasConfinement", ref.namespace);
  const placing: PlacementInput = {
    ref,
    baseGeneration: graph?.generation ?? 0,
    clout,
    comparable,
    ...(graph && { before: { clout: graph.spec.clout, instances } }),
    resolvePlugin: (vertex, delegate) => {
      const found = delegate === undefined
        ? resolver.forNode(vertex.types)
        : resolver.named(delegate);
      return found && { plugin: found.manifest.name, digest: found.digest };
    },
    needs,
    held: heldData(state),
    removed: removals(state),
    ...(isConfined && { isConfined }),
    ...change,
  };
  const inventory: InventoryOptions = {
    plugins: resolver.all,
    shares: clout.vertexes.values().some(mayBeOnShare),
    listeners: [...needs.values()].some(({ claims }) => claims.length > 0),
    ...(asksForResources(clout) && { requests: { except: ref } }),
  };
  return { placing, inventory, requirements, problems };
}

/** Places instances with as much of their kept data as the policies allow. The user must confirm a start without the rest. */
export async function planWithKeptData(
  input: ServicePlanInput,
  kept: readonly HeldData[],
  plan: (input: ServicePlanInput) => Promise<ServicePlan>,
): Promise<ServicePlan> {
  const planWith = (used: readonly HeldData[]): Promise<ServicePlan> => {
    // A new directory gets a later epoch than the kept directory that it replaces.
    const unused = kept.filter((each) => !used.includes(each)).map((
      { directory: { epoch, id }, host },
    ) => ({ id, epoch, host }));
    return plan({
      ...input,
      held: [...input.held ?? [], ...used],
      removed: [...input.removed ?? [], ...unused],
    });
  };
  const complete = await planWith(kept);
  if (kept.length === 0 || !hasErrors(complete.problems)) return complete;
  const usable: HeldData[] = [];
  for (const each of kept) {
    if (!hasErrors((await planWith([...usable, each])).problems)) usable.push(each);
  }
  return await planWith(usable);
}

/** Returns the removals that hosts have acknowledged. */
export function removals(state: ServiceState): { id: string; epoch: number; host: string }[] {
  return state.instances.filter((each) => each.want === "absent" && isRemoved(state, each))
    .map(({ id, epoch, host }) => ({ id, epoch, host }));
}

function asksForResources({ vertexes }: Clout): boolean {
  return [...vertexes.values()].some((vertex) => {
    const { cpus, memoryBytes } = requestsOf(vertex);
    return cpus > 0 || memoryBytes > 0;
  });
}

/**
 * Asks plugins for each node's claims and required commands. Placement has not happened yet, so each node gets a local
 * placeholder instance.
 */
async function collectPlacementNeeds(
  { snapshots, planner, host, hostChecks }: EngineContext,
  { state: { ref }, clout, resolver, artifacts }: PlacementRequest,
): Promise<
  & { needs: Map<string, PlacementNeeds> }
  & Pick<PreparedPlacement, "requirements" | "problems">
> {
  const placeholders = placeholderInstances(clout, resolver, host);
  const snapshot = await snapshots.make({
    ref,
    clout,
    instances: placeholders,
    attributes: new Map(),
    owned: new Map(),
    resolver: resolver,
    artifacts,
  });
  const items = buildItems(snapshot, planner.host).filter(({ item }) => item.kind === "instance");
  const { responses, problems } = await planner.ask("place", resolver, items);
  const needs = new Map<string, PlacementNeeds>();
  const requirements = new Map<string, HostRequirement>();
  const warnings = new Map<string, Problem>();
  for (const { id, vertex, plugin } of placeholders) {
    const response = responses.get(id);
    if (response === undefined) continue;
    const { manifest } = resolver.named(plugin)!;
    // A package that the node depends on may install the programs.
    const isPrepared = clout.vertexes.get(vertex)!.edges.some(({ target }) =>
      hasTrait(clout.vertexes.get(target) ?? { types: [] }, "preparesHost")
    );
    const { declared, warning } = await hostChecks.requirementsIn(response.data, manifest);
    if (warning) warnings.set(warning.what, warning);
    const named = isPrepared ? [] : declared;
    const commands = [
      ...response.needsCommands ?? [],
      ...named.flatMap(({ programs }) => programs),
    ];
    const hasUnit = planner.host.systemd !== "none" && manifest.calls.includes("systemd");
    const required = [...named, ...commands.map((each) => commandRequirement(each, hasUnit))];
    for (const each of required) requirements.set(each.id, each);
    needs.set(vertex, {
      claims: response.claims ?? [],
      commands,
      requirements: required.map(({ id }) => id),
    });
  }
  addNeedsOfFollowers(clout, needs);
  addNeedsOfGraph(clout, needs);
  // Ignore the problems of items with unresolved values. The host plan reports them once the values are known.
  const isResolved = new Map(items.map(({ item, waitsFor }) => [item.id, waitsFor === undefined]));
  const found = [...problems].filter(([id]) => isResolved.get(id)).map(([, each]) => each);
  return {
    needs,
    requirements: [...requirements.values()],
    problems: [...new Set(found), ...warnings.values()],
  };
}

/** A network has no placement of its own, so its users must choose hosts that meet its requirements. */
function addNeedsOfFollowers({ vertexes }: Clout, needs: Map<string, PlacementNeeds>): void {
  for (const [id, own] of needs) {
    const followers = vertexes.get(id)!.edges.flatMap(({ target }) => vertexes.get(target) ?? [])
      .filter((each) => followsOf(each));
    const added = followers.flatMap((each) => needs.get(each.id)?.requirements ?? []);
    needs.set(id, { ...own, requirements: [...own.requirements ?? [], ...added] });
  }
}

/** Adds the needs that no plugin reports: the distributions of a node's packages, and the capabilities for its secrets. */
function addNeedsOfGraph(clout: Clout, needs: Map<string, PlacementNeeds>): void {
  const secretCapabilities = secretCapabilitiesIn(clout);
  for (const vertex of clout.vertexes.values()) {
    const onHost = new Set([vertex]);
    for (const { edges } of onHost) {
      for (const { target } of edges) {
        const used = clout.vertexes.get(target);
        if (used && followsOf(used)) onHost.add(used);
      }
    }
    const packages = [...onHost].flatMap((each) => packageRequirements(each) ?? []);
    const capabilities = secretCapabilities.filter(({ isNeededBy }) => isNeededBy(vertex))
      .map(({ capability }) => capability);
    if (packages.length + capabilities.length === 0) continue;
    const own = needs.get(vertex.id) ?? { claims: [], commands: [] };
    needs.set(vertex.id, { ...own, packages, capabilities });
  }
}

function placeholderInstances(clout: Clout, resolver: PluginResolver, host: string): Instance[] {
  return [...clout.vertexes.values()].flatMap((vertex) => {
    const plugin = resolver.forNode(vertex.types);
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
