import {
  fail,
  formatServiceRef,
  type Problem,
  problem,
  sameJson,
  type ServiceRef,
} from "../../../../base/mod.ts";
import { type HostInventory, needsEachHostReplan } from "../../../../plan/mod.ts";
import { World } from "../../../../rehearse/mod.ts";
import type { HostWantedSpec } from "../../../../store/mod.ts";
import type { Deployer } from "../../../engine/deploy/deployer.ts";
import type { ServiceChange } from "../../../engine/deploy/draft.ts";
import { checkSavedPlan, withProblems } from "../../../engine/deploy/plan_view.ts";
import type { DeployAnswer, PlanView, SavedPlan } from "../../../engine/deploy/requests.ts";
import type { Kernel } from "../../../engine/mod.ts";
import { readServiceState, type ServiceState } from "../../../services/state/service_state.ts";
import { movedWith } from "../../data/directories/moved_data.ts";
import {
  escalateIfStuckOn,
  failedReplan,
  servicesLackingReplicas,
  servicesToDrain,
} from "./drain.ts";
import type { HostAnswer, HostChange, HostView } from "./views.ts";

interface PlannedHost {
  readonly host: HostView;
  readonly desired: HostWantedSpec;
  readonly data?: HostChange["data"];
  readonly isUncordon: boolean;
}

/** Previews a host change, with one plan per affected service. Each plan sees the capacity that earlier plans use. */
export async function planHostChange(
  context: Kernel,
  planned: PlannedHost,
): Promise<Required<Pick<HostAnswer, "services" | "plans">>> {
  const summaries = await context.summaries.all();
  const world = new World(
    new Map(summaries.map(({ view, hosts }) => [formatServiceRef(view.ref), hosts])),
  );
  const services: HostAnswer["services"][number][] = [];
  const plans: PlanView[] = [];
  for (const state of await affectedServices(context, planned)) {
    const { ref, graph } = state;
    try {
      const { generation, plan, problems } = await replanService(
        context.deployer,
        state,
        planned,
        world,
      );
      services.push({
        ref,
        generation,
        changed: false,
        problems: problems.map((each) => escalateIfStuckOn(planned.host.id, each)),
      });
      if (plan === undefined) continue;
      plans.push(plan);
      world.put({ ref, clout: graph!.spec.clout, instances: plan.service.instances });
    } catch (error) {
      services.push(failedReplan(ref, error));
    }
  }
  return { services, plans };
}

/** Plans a service as if the host change, and any requested data move, had already happened. */
async function replanService(
  deployer: Pick<Deployer, "change">,
  state: ServiceState,
  { host, desired, data }: PlannedHost,
  world: World,
): Promise<DeployAnswer> {
  const { ref } = state;
  const after = (each: HostInventory) =>
    each.id === host.id ? withDesiredState(each, host, desired) : each;
  const suppose: ServiceChange["suppose"] = (hosts, countsRequests) =>
    world.hostsFor(ref, hosts.map(after), countsRequests);
  const plan = (moved: readonly string[]) =>
    deployer.change(ref, { action: "place-again" }, () => ({
      suppose,
      unbound: new Set(moved),
    }), { dryRun: true, viewer: {} });
  const staying = await plan([]);
  const pinned = staying.problems.filter(({ code }) => code === "PLAN_DATA_STAYS")
    .map(({ where }) => where?.subject);
  if (data !== "move" || pinned.length === 0) return staying;
  const moved = state.instances.filter(({ id, want }) => want !== "absent" && pinned.includes(id))
    .map((each) => movedWith(state, each));
  const directories = moved.flatMap((each) =>
    each.directories.map(({ directory }) => directory.id)
  );
  const answer = await plan([
    ...moved.flatMap(({ instances }) => instances.map(({ id }) => id)),
    ...directories,
  ]);
  return withDataCopyNotices(answer, host, directories);
}

/** Replaces each warning that data is left behind with a notice that the data is copied first. */
function withDataCopyNotices(
  answer: DeployAnswer,
  host: HostView,
  directories: readonly string[],
): DeployAnswer {
  const wanted = (answer.plan?.service.instances ?? []).filter(({ want }) => want !== "absent");
  const copied = [...new Set(directories)].flatMap((id) => {
    const to = wanted.find((each) => each.id === id)?.host;
    if (to === undefined || to === host.id) return [];
    return [problem("PLAN_DATA_MOVES", {
      severity: "warning",
      what: `The data of ${id} is copied to host "${to}" first`,
      where: { host: host.id, subject: id },
      why:
        "The instances that use the data keep running, and stop only while the last changes are copied",
    })];
  });
  const isLeft = ({ code, where }: Problem) =>
    code === "PLAN_DATA_LEFT" && copied.some((each) => each.where?.subject === where?.subject);
  return withProblems(answer, copied, isLeft);
}

/** Applies a desired state to a host's inventory. A host that is not marked as lost gets its real liveness. */
function withDesiredState(
  { isLost: _, ...inventory }: HostInventory,
  { liveness }: HostView,
  { labels, cordoned, drained, lost }: HostWantedSpec,
): HostInventory {
  return {
    ...inventory,
    labels,
    isCordoned: cordoned,
    isDraining: drained,
    ...(!lost && { liveness }),
  };
}

/** Returns the services to replan: services that must leave the host, that may now fit there, or whose `each_host` replicas change. */
async function affectedServices(
  context: Kernel,
  { host, desired, isUncordon }: PlannedHost,
): Promise<ServiceState[]> {
  const found = desired.drained ? await servicesToDrain(context, host.id) : [];
  if (isUncordon && host.liveness === "alive") {
    found.push(...await servicesLackingReplicas(context));
  }
  const isFound = (ref: ServiceRef) => found.some((each) => sameJson(each.ref, ref));
  for (const { view } of await context.summaries.all()) {
    if (!view.eachHost || isFound(view.ref)) continue;
    const state = await readServiceState(context.store, view.ref, context.membership);
    const candidate = {
      ...{ id: host.id, name: host.name, labels: desired.labels, liveness: host.liveness },
      ...{ isCordoned: desired.cordoned, isDraining: desired.drained },
    };
    if (state.graph && needsEachHostReplan(state.graph.spec.clout, state.instances, candidate)) {
      found.push(state);
    }
  }
  return found.filter(({ asked }) => !asked?.spec.deleting);
}

/** Rejects saved plans that differ from the current plans. */
export function refuseStalePlans(
  host: HostView,
  saved: readonly SavedPlan[],
  current: readonly PlanView[],
): void {
  for (const each of saved) {
    const found = current.find(({ service }) => sameJson(service.ref, each.ref));
    if (found) checkSavedPlan(each, found);
    else refuseStalePlan(host, each.ref, "is no longer affected by this change");
  }
  const added = current.find(({ service }) => !saved.some(({ ref }) => sameJson(ref, service.ref)));
  if (added) refuseStalePlan(host, added.service.ref, "is now also affected by this change");
}

function refuseStalePlan({ name }: HostView, ref: ServiceRef, why: string): never {
  fail("AGENT_STALE_PLAN", {
    what: `Cannot apply the saved plan for host "${name}"`,
    why: `Service "${formatServiceRef(ref)}" ${why}`,
    fix: "Create a new plan, review it, and apply it",
  });
}
