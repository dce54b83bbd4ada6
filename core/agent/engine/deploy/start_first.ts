/**
 * Decides which nodes of a draft get a surge replica, and which replicas a held update leaves on the old version.
 *
 * Only the hosts' steps show whether a replica restarts. So the draft is planned with the likely surge replicas, and
 * planned again if the decision differs.
 */
import {
  describeOlderAgent,
  formatServiceRef,
  hasCapability,
  hasErrors,
  type Message,
  message,
  type Problem,
  problem,
  suggest,
} from "../../../base/mod.ts";
import type { Clout, Vertex } from "../../../clout/mod.ts";
import {
  hasLocalData,
  hasSites,
  type HostPlan,
  type Instance,
  type InstanceChange,
  isLongRunning,
  isProgram,
  orderSetting,
  outermost,
  partsOfInstanceId,
  readUpdateRules,
  scheduleOf,
  type ServicePlan,
  stopFirstWarning,
  surgeNodesOf,
  withCertificateChanges,
  withNested,
} from "../../../plan/mod.ts";
import type { Store } from "../../../store/mod.ts";
import { readHealthChecks } from "../../services/items/health.ts";
import { isLoadBalancer, stopsProgram } from "../../services/items/replica_clients.ts";
import {
  isDraining,
  type ServiceState,
  servingPhaseOf,
} from "../../services/state/service_state.ts";
import { completeUpdates } from "../../services/state/surge_progress.ts";
import type { PlacementChange, PlacementRequest } from "./placement.ts";
import { portChangesOf, portChangeWarnings } from "./port_changes.ts";
import { chooseReplaced, isProcessOrContainer, replaceableNodes } from "./replaced_replicas.ts";
import { chooseSpread, isHarmless } from "./spreading.ts";

export interface PlacedDraft {
  readonly service: ServicePlan;
  readonly hosts: readonly HostPlan[];
  readonly problems: readonly Problem[];
  /** The ready replicas that a new request restarts. */
  readonly restarting?: ReadonlySet<string>;
}

type UpdateChoice = Pick<PlacementChange, "surges" | "replaced" | "promoted" | "onHold" | "spread">;

const upgradeFix = message("Upgrade the agent with ", suggest("install"));
const portFix = "Keep the name and the number of the port, and change them in a separate deploy";

/** Plans a draft with the surge replicas and the hold that its change needs. */
export async function planUpdate(
  store: Store,
  request: PlacementRequest,
  plan: (choice: UpdateChoice) => Promise<PlacedDraft>,
): Promise<PlacedDraft> {
  const { state, clout, change, updateAction: action } = request;
  const existing = surgeNodesOf(state.instances);
  const { isAsBefore, restart, restartReasons, revisions } = change;
  if (action === "finish" && isAsBefore) {
    const { obsolete, promoted } = completeUpdates(state);
    return await plan({ surges: existing.difference(obsolete.union(promoted)), promoted });
  }
  const wasHeld = state.instances.some(({ onHold }) => onHold);
  const isHolding = action === "hold" && !(isAsBefore && wasHeld);
  const released = action === "release" || isHolding ? { onHold: new Set<string>() } : {};
  const nodes = startFirstNodes(clout);
  let assumed: ReadonlySet<string> = existing.union(
    isAsBefore
      ? new Set<string>()
      : new Set([...nodes].filter((node) => readyReplicas(state, node).length > 0)),
  );
  const replaceable = (surges: ReadonlySet<string>) =>
    replaceableNodes(store, state.ref, clout, surges);
  let replaced = assumed.size > existing.size
    ? chooseReplaced(state, await replaceable(assumed), (node) => readyReplicas(state, node))
    : undefined;
  let first = await plan({ ...released, ...(replaced && { surges: assumed, replaced }) });
  if (assumed.size > existing.size && hasErrors(first.problems)) {
    [assumed, replaced, first] = [existing, undefined, await plan(released)];
  }
  const isNew = !isAsBefore || restart?.size || restartReasons?.size || revisions ||
    "onHold" in released;
  if (!isNew || hasErrors(first.problems)) return first;
  const restarting = Map.groupBy(restartingIn(state, clout, first), (each) => rootOf(clout, each));
  const portChanges = portChangesOf(state, clout, first.service.instances, restarting);
  const unreachable = portChangeWarnings(portChanges, restarting, nodes);
  const withSpreading = async (plain: PlacedDraft, choice: UpdateChoice): Promise<PlacedDraft> => {
    if (hasErrors(plain.problems)) return plain;
    const replicas = await chooseSpread(store, request, plain.service, restarting);
    if (replicas.length === 0) return plain;
    const spread = await plan({ ...choice, ...spreadChoice(replicas, plain.service, choice) });
    const [before, after] = [plain, spread].map((each) => ({
      ...each,
      restarting: restartingIn(state, clout, each),
    }));
    return isHarmless(before, after) ? spread : plain;
  };
  if (nodes.size === 0 && existing.size === 0 && !isHolding) {
    const placed = await withSpreading(first, released);
    return { ...placed, problems: [...placed.problems, ...unreachable] };
  }
  if (isHolding && isAsBefore && restarting.size === 0) return first;
  // The containers that move into a new pod have no ports or names that a surge replica could keep serving.
  const startFirst = nodes.intersection(
    new Set(
      restarting.keys().filter((node) => state.instances.some((each) => isReplicaOf(each, node))),
    ),
  );
  const older = startFirst.size > 0 || isHolding ? await olderAgentReason(store) : undefined;
  const obstacleOf = (node: string): string | undefined => older ?? portChanges.get(node);
  // A surge replica stays while it is the only replica that serves.
  const serving = [...existing].filter((node) => readyReplicas(state, node).length === 0);
  const surges = new Set([...[...startFirst].filter((node) => !obstacleOf(node)), ...serving]);
  const chosen = chooseReplaced(
    state,
    await replaceable(surges),
    (node) => restarting.get(node) ?? [],
  );
  const isSame = surges.symmetricDifference(assumed).size === 0 &&
    [...surges].every((node) => replaced && replaced.get(node) === chosen.get(node));
  const choice = { ...released, surges, replaced: chosen };
  let placed = await withSpreading(isSame ? first : await plan(choice), choice);
  if (isHolding && !hasErrors(placed.problems)) {
    const surging = surgeNodesOf(placed.service.instances);
    // A held instance gets no rendered files, so a held load balancer would miss the canary and every drain.
    const holdable = new Map(
      [...restarting].filter(([node]) => !withNested(clout, node).some(isLoadBalancer)),
    );
    const onHold = chooseHeld(holdable, surging);
    const portChange = [...portChanges].find(([node]) => holdable.has(node))?.[1];
    const why = older ?? portChange ?? whyNoHold(restarting, holdable, onHold, isAsBefore);
    if (why !== undefined) {
      const fix = older ? upgradeFix : portChange && portFix;
      return { ...placed, problems: [...placed.problems, cannotHold(state, why, fix)] };
    }
    // The hold changes no step, so the hosts need not plan again.
    const instances = placed.service.instances.map((each): Instance =>
      each.want === "running" && onHold.ids.has(each.id) ? { ...each, onHold: true } : each
    );
    placed = { ...placed, service: { ...placed.service, instances } };
  }
  const warnings = [...startFirst].filter(obstacleOf).map((node) =>
    stopFirstWarning(node, obstacleOf(node), older ? upgradeFix : portFix)
  );
  const ids = new Set([...restarting.values()].flat().map(({ id }) => id));
  return {
    ...placed,
    restarting: ids,
    problems: [...placed.problems, ...warnings, ...unreachable],
  };
}

/** A surge replica replaces the replica that is spread. Without a surge replica, that replica moves. */
function spreadChoice(
  replicas: readonly Instance[],
  { instances }: ServicePlan,
  choice: UpdateChoice,
): UpdateChoice {
  const surging = surgeNodesOf(instances);
  const replaced = new Map([...choice.replaced ?? []].filter(([node]) => surging.has(node)));
  for (const { id } of replicas) {
    const { node } = partsOfInstanceId(id);
    if (surging.has(node)) replaced.set(node, id);
  }
  return { spread: new Set(replicas.map(({ id }) => id)), replaced };
}

/** Adds to the change of each restarting replica that it waits for a surge replica or for the end of a hold. */
export function withUpdateOrder(
  changes: readonly InstanceChange[],
  { service: { instances }, restarting }: Pick<PlacedDraft, "service" | "restarting">,
): readonly InstanceChange[] {
  return changes.map((each) => {
    if (!restarting?.has(each.id)) return each;
    const replica = instances.find(({ id, want }) => id === each.id && want === "running")!;
    const surge = instances.find(({ surge, vertex, want }) =>
      surge && vertex === replica.vertex && want === "running"
    );
    if (!surge && !replica.onHold) return each;
    const when = replica.onHold ? "the update is continued" : `${surge!.id} serves the new version`;
    const { away, ...rest } = each;
    const reasons = [
      ...each.reasons,
      `it ${surge?.replaces === each.id ? "is replaced" : "restarts"} after ${when}`,
    ];
    return { ...rest, change: "update", reasons, ...(away && !surge && { away }) };
  });
}

/** Returns the outermost nodes that are updated start-first, by their Update policy or by default. */
export function startFirstNodes(clout: Clout): ReadonlySet<string> {
  const [rules, checks] = [readUpdateRules(clout), readHealthChecks(clout)];
  const candidates = [...clout.vertexes.values()].filter((each) =>
    rules.get(each.name)?.order === "start-first" || hasSites(clout, each)
  );
  // A machine keeps data on its own disk, although it uses no directory.
  const isStateless = (each: Vertex) => !hasLocalData(clout, each) && isProcessOrContainer(each);
  return new Set(
    candidates.map((each) => outermost(clout, each).name).filter((node) => {
      const members = withNested(clout, node);
      const orders = members.flatMap(({ name }) => rules.get(name)?.order ?? []);
      if (orders.length > 0) return !orders.includes("stop-first");
      return members.some(({ name }) => checks.has(name)) && members.every(isStateless);
    }),
  );
}

/** Returns the ready programs that a plan restarts on their host, except for jobs and surge replicas. */
function restartingIn(state: ServiceState, clout: Clout, { service, hosts }: PlacedDraft) {
  const updated = new Set(
    service.changes.flatMap(({ id, change }) => change === "update" ? id : []),
  );
  const ready = new Set(
    state.instances.filter((each) => isReadyProgram(state, each))
      .map(({ id, host }) => `${id} ${host}`),
  );
  const graphs = { before: state.graph?.spec.clout, clout };
  const { restarting: forCertificates } = withCertificateChanges(service, graphs);
  return service.instances.filter(({ id, host, surge, vertex, want }) => {
    const plan = hosts.find((each) => each.host === host);
    if (!plan || want !== "running" || surge || !ready.has(`${id} ${host}`)) return false;
    if (scheduleOf(clout.vertexes.get(vertex)) !== undefined) return false;
    if (forCertificates.has(id)) return true;
    const steps = plan.steps.filter(({ item }) => item === id);
    if (steps.some((each) => each.gate === "start" || stopsProgram(each) || isLongRunning(each))) {
      return true;
    }
    // The remaining steps are unknown until an image or a value is available, or because the host did not answer.
    const isIncomplete = plan.later.some(({ item }) => item === id) ||
      plan.problems.some(({ code }) => code === "AGENT_HOST_UNKNOWN");
    return isIncomplete && (updated.has(id) || steps.length > 0);
  });
}

function isReplicaOf({ id, want }: Instance, node: string): boolean {
  return want === "running" && partsOfInstanceId(id).node === node;
}

function isReadyProgram(state: ServiceState, instance: Instance): boolean {
  return instance.want === "running" && servingPhaseOf(state, instance) === "ready" &&
    isProgram(state.graph?.spec.clout.vertexes.get(instance.vertex));
}

/** Returns the replicas of a node that receive traffic, except for the surge replica. */
function readyReplicas(state: ServiceState, node: string): Instance[] {
  return state.instances.filter((each) =>
    isReplicaOf(each, node) && !each.surge && isReadyProgram(state, each) &&
    !isDraining(state, each)
  );
}

function rootOf(clout: Clout, { vertex }: Instance): string {
  return outermost(clout, clout.vertexes.get(vertex)!).name;
}

/**
 * Returns the instances that keep the old version, and whether any node runs both versions. The canary of a node is its
 * surge replica, or else its first restarting replica. A node with neither a surge replica nor a second replica has no canary.
 */
function chooseHeld(
  restarting: ReadonlyMap<string, readonly Instance[]>,
  surging: ReadonlySet<string>,
): { readonly ids: ReadonlySet<string>; readonly hasCanary: boolean } {
  const ids = new Set<string>();
  let hasCanary = false;
  for (const [node, instances] of restarting) {
    const indexes = new Set(instances.map(({ index }) => index));
    const canary = !surging.has(node) && indexes.size > 1 ? Math.min(...indexes) : undefined;
    hasCanary ||= surging.has(node) || canary !== undefined;
    for (const { id, index } of instances) if (index !== canary) ids.add(id);
  }
  return { ids, hasCanary };
}

function whyNoHold(
  restarting: ReadonlyMap<string, unknown>,
  holdable: ReadonlyMap<string, unknown>,
  { hasCanary }: { readonly hasCanary: boolean },
  isAsBefore: boolean | undefined,
): string | undefined {
  if (isAsBefore) {
    return "The template and inputs are deployed already, so a rollback could not end the hold";
  }
  if (restarting.size === 0) return "The change restarts no ready replica";
  if (holdable.size === 0) {
    return "The change restarts only load balancers, which are never held because their replica lists must stay current";
  }
  if (hasCanary) return undefined;
  const nodes = [...holdable.keys()].map((node) => `"${node}"`).join(", ");
  return `No replica of ${nodes} would keep the old version: only one ready replica restarts, and it restarts in place`;
}

function cannotHold({ ref }: ServiceState, why: string, fix?: Message): Problem {
  return problem("PLAN_HOLD", {
    what: `Cannot hold the update of service "${formatServiceRef(ref)}"`,
    why,
    fix: fix ??
      message(
        "Deploy without --hold. A canary needs ",
        orderSetting("start-first"),
        ", or a second replica",
      ),
  });
}

/** Names a host whose agent would ignore surge replicas and holds. Hosts that are down count, because they may return. */
async function olderAgentReason(store: Store): Promise<string | undefined> {
  const specs = await Promise.all((await store.hosts()).map((host) => store.host(host).read()));
  const older = specs.find((spec) => spec !== undefined && !hasCapability(spec, "start-first"));
  return older && describeOlderAgent(older, "start-first");
}
