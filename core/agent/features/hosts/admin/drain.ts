import {
  fail,
  formatServiceRef,
  type Problem,
  ProblemError,
  type ServiceRef,
} from "../../../../base/mod.ts";
import type { Deployer } from "../../../engine/deploy/deployer.ts";
import type { EngineContext } from "../../../engine/engine_context.ts";
import {
  isRemoved,
  readServiceStates,
  type ServiceState,
} from "../../../services/state/service_state.ts";
import type { HostAnswer, HostView } from "./views.ts";

/** Returns the services with something on a host, or something that is still to go from it. */
export async function servicesOn(context: EngineContext, host: string): Promise<ServiceState[]> {
  const { store } = context;
  const states = await readServiceStates(store, await store.services(), context.membership);
  return states.filter((state) =>
    state.instances.some((each) =>
      each.host === host && !(each.want === "absent" && isRemoved(state, each))
    )
  );
}

/** Whether something of the service is wanted on the host: not only something that is to go. */
export function isWantedOn(state: ServiceState, host: string): boolean {
  return state.instances.some((each) => each.host === host && each.want !== "absent");
}

/** Refuses to drain a host whose agent is of the first version: that deletes the directories of what leaves it. */
export async function refuseDeletion(context: EngineContext, host: HostView): Promise<void> {
  const spec = await context.store.host(host.id).read();
  if (!context.options.builtIn || spec === undefined || spec.brings !== undefined) return;
  const losing = (await servicesOn(context, host.id)).filter(({ instances }) =>
    instances.some((each) =>
      each.host === host.id && each.want !== "absent" && each.plugin === "directory"
    )
  );
  if (losing.length === 0) return;
  const names = losing.map(({ ref }) => `"${formatServiceRef(ref)}"`).join(", ");
  fail("AGENT_HOST_OLDER", {
    what: `Cannot drain host "${host.name}"`,
    where: { host: host.id },
    why: `Its agent is of an older version, which would delete the directories of ${names}`,
    fix: `Upgrade it first: run khutulun install on that host. Services keep running`,
  });
}

/**
 * Places services anew so that a host becomes free of them, one after the other: the next sees what the one before has taken.
 * One that cannot be placed at all, as its plugin is no more, keeps no other where it is.
 */
export async function placeAnew(
  deployer: Pick<Deployer, "replan">,
  refs: readonly ServiceRef[],
  { host, isLost = false }: { readonly host: string; readonly isLost?: boolean },
): Promise<HostAnswer["services"]> {
  const answers: HostAnswer["services"][number][] = [];
  for (const ref of refs) {
    try {
      const answer = await deployer.replan(ref, isLost ? [host] : []);
      const { generation, changed } = answer;
      const problems = answer.problems.map((each) => asSeenBy(host, each));
      answers.push({ ref, generation, changed, problems });
    } catch (error) {
      const found = error instanceof ProblemError ? error.problem : undefined;
      if (found === undefined || found.code === "STATE_UNREACHABLE") throw error;
      answers.push({ ref, generation: 0, changed: false, problems: [found] });
    }
  }
  return answers;
}

/** Who wants a host free has failed where something stays on it, though its service goes on. */
export function asSeenBy(host: string, found: Problem): Problem {
  const isInTheWay = (found.code === "PLAN_STAYS" || found.code === "PLAN_DATA_STAYS") &&
    found.where?.host === host;
  return isInTheWay ? { ...found, severity: "error" } : found;
}

/**
 * Goes on with the drain of this agent's own host: what found no place before may find one now, and whoever asked for the
 * drain may have died. `said` is kept between calls, by service: why something of it stays is told once.
 */
export async function drainOwn(
  context: EngineContext,
  deployer: Pick<Deployer, "replan" | "isUnderway">,
  said: Map<string, string>,
): Promise<void> {
  const { host, logger } = context;
  const refs = (await servicesOn(context, host)).filter((state) =>
    isWantedOn(state, host) && !state.asked?.spec.deleting && !deployer.isUnderway(state.ref)
  ).map(({ ref }) => ref);
  for (const { ref, problems } of await placeAnew(deployer, refs, { host })) {
    const found = problems.find((each) => each.severity === "error");
    const name = formatServiceRef(ref);
    const why = found?.why ?? found?.what ?? "";
    if (found && said.get(name) !== why) {
      logger.log("warning", `"${name}" stays on a host that is being drained`, { why });
    }
    said.set(name, why);
  }
}
