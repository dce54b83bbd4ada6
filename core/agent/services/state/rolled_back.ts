import {
  formatServiceRef,
  message,
  type Problem,
  problem,
  type ServiceRef,
  suggest,
  withParts,
} from "../../../base/mod.ts";
import { type Instance, type InstanceChange, partsOfInstanceId } from "../../../plan/mod.ts";
import type { GraphSpec, ServiceSpec } from "../../../store/mod.ts";
import {
  isOnTrial,
  observedHere,
  phaseOf,
  type ServiceState,
  trialOf,
  whyOutdated,
} from "./service_state.ts";
import { hasPendingMigration } from "./pending_changes.ts";
import { unfinishedScripts } from "./script_status.ts";

/**
 * Returns the rollback target for the next request: the newest request that all changing instances had reached.
 *
 * There is no target if no running instance or its health check changes, or for a restart or move after a completed update. An update in
 * progress keeps its target if a program changes the service meanwhile.
 */
export function rollbackTargetOf(
  state: ServiceState,
  next: number,
  { changes, changedChecks, isProposed }: {
    readonly changes: readonly InstanceChange[];
    /** The nodes whose health check changes, or that take over a site. */
    readonly changedChecks?: ReadonlySet<string>;
    readonly isProposed?: boolean;
  },
): Pick<GraphSpec, "previous" | "trial"> {
  if (state.graph === undefined) return {};
  const { serviceGeneration: current, previous } = state.graph.spec;
  const wanted = state.instances.filter((each) => each.want === "running");
  const isUnderway = previous !== undefined &&
    !wanted.every((each) => hasCompletedUpdate(state, each));
  if (isUnderway && (isProposed || next === current)) {
    const trial = trialOf(state.graph.spec);
    return { previous, ...(trial !== next && { trial }) };
  }
  if (next === current) return {};
  const changing = new Set(
    changes.filter(({ change }) => change !== "unchanged" && change !== "create")
      .map(({ id }) => id),
  );
  // A rollback whose graph was never written has restored nothing.
  const isRestored = state.asked?.generation === current &&
    state.asked.spec.rolledBack !== undefined;
  const replaced = wanted.filter((each) =>
    (changing.has(each.id) || changedChecks?.has(partsOfInstanceId(each.id).node)) &&
    (isServing(state, each) || isRestored && isBeingRestored(state, each))
  );
  // A request such as a scaling changes no running instance, but leaves a migration, or a held or start-first update, in progress.
  const isMigrating = previous !== undefined && hasPendingMigration(state);
  const isPending = isMigrating && state.asked?.spec.update?.rollback !== false ||
    isUnderway && wanted.some(({ onHold, surge }) => onHold || surge);
  if (replaced.length === 0) return isPending && previous !== next ? { previous } : {};
  const isGood = isRestored ||
    !isMigrating && replaced.every((each) => hasCompletedUpdate(state, each));
  const good = isGood ? current : previous;
  return good === undefined || good === next ? {} : { previous: good };
}

/** Returns the last complete request, if the current update has not passed its migration or has not reached all replicas. */
export function requestBeforeIncompleteUpdate(state: ServiceState): number | undefined {
  const isWaiting = (each: Instance): boolean =>
    each.want === "running" && !state.away.has(each.host) && whyOutdated(state, each) !== undefined;
  return hasPendingMigration(state) || state.instances.some(isWaiting)
    ? state.graph?.spec.previous
    : undefined;
}

/** Whether a rollback has yet to show that an instance works again. */
function isBeingRestored(state: ServiceState, instance: Instance): boolean {
  return !hasCompletedUpdate(state, instance) || phaseOf(state, instance) === "starting";
}

function isServing(state: ServiceState, instance: Instance): boolean {
  const phase = phaseOf(state, instance);
  return phase === "ready" || phase === "degraded";
}

/** Whether an instance and its relationships have reached the requested state, and the instance has passed the minimum-uptime check. */
function hasCompletedUpdate(state: ServiceState, instance: Instance): boolean {
  const acted = state.observed.get(instance.host)?.acted ?? 0;
  return acted >= state.graph!.generation && whyOutdated(state, instance) === undefined &&
    !isOnTrial(state, instance) && unfinishedScripts(state, instance) === undefined;
}

/** Returns the current revisions of the instances that a rolling restart has not reached yet. */
export function notRestarted(state: ServiceState): ReadonlyMap<string, number> {
  return new Map(state.instances.flatMap((each) => {
    const revision = observedHere(state, each)?.revision;
    const isWaiting = each.want === "running" && whyOutdated(state, each) !== undefined;
    return isWaiting && revision !== undefined && revision < each.revision
      ? [[each.id, revision] as const]
      : [];
  }));
}

/** Returns the id under which users know an instance. A surge replica has the id of the replica that it replaces, as in a release's progress. */
export function replicaIdOf({ instances }: ServiceState, id: string): string {
  return instances.find((each) => each.id === id && each.want === "running")?.replaces ?? id;
}

/** Returns the subject of a message about an instance's failure. A surge replica's own id ends with the rollback. */
export function describeFailed(state: ServiceState, id: string): string {
  const replica = replicaIdOf(state, id);
  return replica === id ? `Instance "${id}"` : `The new version of "${replica}"`;
}

/** Returns the problem for a command that exits while its change is still being rolled back. */
export function rollingBackProblem(...facts: Parameters<typeof rolledBackProblem>): Problem {
  const [ref, { isRestart, keptSecrets = [], secrets = [] }] = facts;
  const found = rolledBackProblem(...facts);
  if (isRestart) return found;
  const watch = suggest(`why ${formatServiceRef(ref)}`);
  const restored = [
    ...secrets.map((name) => `, with the earlier value of the secret "${name}"`),
    ...keptSecrets.map((name) => `, but the secret "${name}" keeps its new value`),
  ].join("");
  return withParts({
    ...found,
    fix: message(`${found.fix}. The previous version is being restored${restored}; see: `, watch),
  });
}

/** Returns the problem that reports a rolled-back change. */
export function rolledBackProblem(
  ref: ServiceRef,
  { from, item, why, isRestart }: NonNullable<ServiceSpec["rolledBack"]>,
  cause?: Problem,
): Problem {
  const service = formatServiceRef(ref);
  return problem("AGENT_ROLLED_BACK", {
    what: isRestart
      ? `The restart of "${service}" failed and was stopped`
      : `The update of "${service}" failed and was rolled back`,
    where: { subject: item },
    why: `In generation ${from}: ${why}`,
    fix: isRestart
      ? "Fix the problem above, then restart again; the other instances keep running"
      : "Fix the problem above, then update again",
    ...(cause && { cause }),
  });
}
