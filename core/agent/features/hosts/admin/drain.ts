import {
  formatServiceRef,
  hasCapability,
  mapConcurrently,
  type Problem,
  ProblemError,
  refuseOlderAgent,
  type ServiceRef,
} from "../../../../base/mod.ts";
import { lacksReplicas } from "../../../../plan/mod.ts";
import { skipDamaged } from "../../../../store/mod.ts";
import type { Deployer } from "../../../engine/deploy/deployer.ts";
import { isPlatformBuild } from "../../../engine/deploy/platform_builds.ts";
import type { EngineContext } from "../../../engine/engine_context.ts";
import type { Viewed } from "../../../engine/impact/assessment.ts";
import type { Kernel } from "../../../engine/mod.ts";
import {
  isRemoved,
  readServiceState,
  readServiceStates,
  type ServiceState,
} from "../../../services/state/service_state.ts";
import { idleDataOn } from "../../data/deploy/idle_data.ts";
import type { HostAnswer, HostView } from "./views.ts";

const readsMax = 16;

/** Returns the services that have instances on a host, including instances that are still being removed. */
export async function servicesOn(context: EngineContext, host: string): Promise<ServiceState[]> {
  const { store } = context;
  const states = await readServiceStates(store, await store.services(), context.membership);
  return states.filter((state) =>
    state.instances.some((each) =>
      each.host === host && !(each.want === "absent" && isRemoved(state, each))
    )
  );
}

/** Whether a service has only a platform build and packages on a host. Neither has data, and neither starts elsewhere. */
export function hasOnlyBuildOn(state: ServiceState, host: string): boolean {
  return state.instances.every((each) =>
    each.host !== host || each.want === "absent" && isRemoved(state, each) ||
    each.plugin === "package" || isPlatformBuild(state.graph?.spec.clout, each)
  );
}

/** Returns the services that still have wanted instances on a host, except services that are being deleted. */
export async function servicesToDrain(
  context: EngineContext,
  host: string,
): Promise<ServiceState[]> {
  return (await servicesOn(context, host)).filter(({ asked, instances }) =>
    !asked?.spec.deleting && instances.some((each) => each.host === host && each.want !== "absent")
  );
}

/** Adds warnings about the data that stays on a drained host although no instance uses it. */
export async function withIdleData(
  { membership, store }: EngineContext,
  host: HostView,
  services: HostAnswer["services"],
): Promise<HostAnswer["services"]> {
  const answers = new Map(services.map((each) => [formatServiceRef(each.ref), each]));
  for (const state of await readServiceStates(store, await store.services(), membership)) {
    const warnings = idleDataOn(state, host);
    if (warnings.length === 0) continue;
    const { ref, graph } = state;
    const answer = answers.get(formatServiceRef(ref)) ??
      { ref, generation: graph!.generation, changed: false, problems: [] };
    answers.set(formatServiceRef(ref), { ...answer, problems: [...answer.problems, ...warnings] });
  }
  return [...answers.values()];
}

/** Returns the services with optional replicas that had no room, for example during a drain. */
export async function servicesLackingReplicas(context: EngineContext): Promise<ServiceState[]> {
  const { membership, store } = context;
  const states = await mapConcurrently(
    await store.services(),
    readsMax,
    // A damaged service must not block an uncordon.
    (ref) => readServiceState(store, ref, membership).catch(skipDamaged),
  );
  return states.filter((each) => each !== undefined).filter(({ asked, graph, instances }) =>
    asked && graph && !asked.spec.deleting &&
    lacksReplicas(graph.spec.clout, instances, asked.spec.scale)
  );
}

/**
 * Rejects the drain of a host whose agent is from the first release, which deletes the directories of moved instances.
 */
export async function checkDrainKeepsData(context: EngineContext, host: HostView): Promise<void> {
  const spec = await context.store.host(host.id).read();
  if (spec === undefined || hasCapability(spec, "data-retention")) return;
  const atRisk = (await servicesOn(context, host.id)).filter(({ instances }) =>
    instances.some((each) =>
      each.host === host.id && each.want !== "absent" && each.plugin === "directory"
    )
  );
  if (atRisk.length === 0) return;
  const names = atRisk.map(({ ref }) => `"${formatServiceRef(ref)}"`).join(", ");
  refuseOlderAgent(spec, "data-retention", {
    what: `Cannot drain host "${host.name}"`,
    where: { host: host.id },
    detail: `The host has directories of ${names}`,
  });
}

/**
 * Replans services sequentially, so each sees the capacity that earlier ones took. A failure does not stop the rest.
 */
export async function replanServices(
  deployer: Pick<Deployer, "replan">,
  refs: readonly ServiceRef[],
  { host, isLost = false, viewer }: { readonly host: string; readonly isLost?: boolean } & Viewed,
): Promise<HostAnswer["services"]> {
  const answers: HostAnswer["services"][number][] = [];
  for (const ref of refs) {
    try {
      const { generation, changed, impact, problems } = await deployer.replan(
        ref,
        isLost ? [host] : [],
        { viewer },
      );
      answers.push({
        ref,
        generation,
        changed,
        ...(impact && { impact }),
        problems: problems.map((each) => escalateIfStuckOn(host, each)),
      });
    } catch (error) {
      answers.push(failedReplan(ref, error));
    }
  }
  return answers;
}

/** Raises the warning that an instance stays on `host` to an error, because the caller wants that host empty. */
export function escalateIfStuckOn(host: string, found: Problem): Problem {
  const blocksDrain = (found.code === "PLAN_STAYS" || found.code === "PLAN_DATA_STAYS") &&
    found.where?.host === host;
  return blocksDrain ? { ...found, severity: "error" } : found;
}

/** Resumes this host's drain: capacity may have become free, or the requesting host may have crashed. */
export async function resumeLocalDrain(
  kernel: Kernel,
  reported: Map<string, string>,
): Promise<void> {
  const { deployer, host, logger } = kernel;
  const refs = (await servicesToDrain(kernel, host)).map(({ ref }) => ref)
    .filter((ref) => !deployer.isUnderway(ref));
  for (const { ref, problems } of await replanServices(deployer, refs, { host })) {
    const found = problems.find((each) => each.severity === "error");
    const name = formatServiceRef(ref);
    const why = found?.why ?? found?.what ?? "";
    if (found && reported.get(name) !== why) {
      logger.log("warning", `"${name}" stays on a host that is being drained`, { why });
    }
    reported.set(name, why);
  }
}

/** Turns an error into one service's result. Rethrows bugs and storage outages, which affect all services. */
export function failedReplan(ref: ServiceRef, error: unknown): HostAnswer["services"][number] {
  if (!(error instanceof ProblemError) || error.problem.code === "STATE_UNREACHABLE") throw error;
  return { ref, generation: 0, changed: false, problems: [error.problem] };
}
