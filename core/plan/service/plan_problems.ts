import type { Problem } from "../../base/mod.ts";
import { backupProblems } from "../policies/backups.ts";
import { certificateProblems } from "../graph/certificates.ts";
import { tooManyConnections } from "../instances/connection_limits.ts";
import { contradictions } from "../policies/contradictions.ts";
import { controlProblems } from "../policies/control.ts";
import type { CurrentService } from "./current_service.ts";
import { boundToHost } from "./data_problems.ts";
import { dataLeftBehind, eachHostProblems } from "../instances/each_host_problems.ts";
import type { Instance } from "../instances/instance.ts";
import { resourceLimitWarnings } from "../graph/resources.ts";
import { siteProblems } from "../graph/sites.ts";
import { simpleProfileWarnings } from "../graph/machines.ts";
import { unsupportedOperationWarnings } from "../graph/unsupported_operations.ts";
import { dependencyProblem } from "../graph/dependency_order.ts";
import type { WantedService } from "./place_instances.ts";
import { placementFailure, stuckOnHost } from "../placement/placement_problems.ts";
import { readRunningRules } from "../policies/restart_and_isolation.ts";
import { scheduleProblems } from "../schedules/schedule.ts";
import { unusableSchedules } from "../schedules/schedule_checks.ts";
import type { ServicePlanInput } from "./service_plan.ts";
import { staysStopped } from "../instances/stopped.ts";
import type { Placement, UnplacedUnit } from "../placement/types.ts";
import { copiesOf } from "../policies/replication.ts";
import { isDownOrLeft } from "../placement/inventory.ts";

/** Validates a graph before placement, and returns all errors and warnings. */
export function graphProblems(
  wanted: WantedService,
  input: ServicePlanInput,
  currentService: CurrentService,
): Problem[] {
  const { clout, policies, problems } = wanted;
  const cycle = dependencyProblem(clout);
  const tooMany = tooManyConnections(
    { clout, vertexes: wanted.instances.map(({ vertex }) => vertex.id) },
    input.before && {
      clout: input.before.clout,
      vertexes: input.before.instances.flatMap((each) =>
        each.want === "absent" ? [] : [each.vertex]
      ),
    },
  );
  return [
    ...policies.problems,
    ...readRunningRules(clout).problems,
    ...controlProblems(clout),
    ...backupProblems(clout),
    ...certificateProblems(clout),
    ...siteProblems(clout),
    ...unsupportedOperationWarnings(clout),
    ...simpleProfileWarnings(clout),
    ...resourceLimitWarnings(clout),
    ...scheduleProblems(clout),
    ...unusableSchedules(clout, input.before?.clout),
    ...problems,
    ...eachHostProblems({ ...wanted, sentTo: input.sentTo, unbound: input.unbound }),
    ...dataLeftBehind(wanted, currentService),
    ...contradictionsOf(wanted, input, currentService),
    ...(cycle ? [cycle] : []),
    ...(tooMany ? [tooMany] : []),
  ];
}

/**
 * Contradictions are only warnings if all required instances already exist, so that the service can still be replanned.
 */
function contradictionsOf(
  { instances, policies }: WantedService,
  { hosts, isAsBefore }: ServicePlanInput,
  currentService: CurrentService,
): readonly Problem[] {
  const found = contradictions({ instances, policies, hosts });
  const isAllThere = instances.every(({ id, isOptional }) =>
    isOptional || currentService.instances.has(id)
  );
  if (!isAsBefore || !isAllThere) return found;
  return found.map((each) => ({ ...each, severity: "warning" }));
}

/**
 * Returns problems for the instances that cannot be placed, including instances that stay on their host as a result.
 */
export function placementProblems(
  { refused, staying }: Placement,
  input: ServicePlanInput,
  currentService: CurrentService,
): Problem[] {
  // An `each_host` instance is expected to stay on its host.
  const stuck = staying.filter(({ unit }) => !unit.isEachHost);
  return [
    ...refused.map(placementFailure),
    ...stuck.map((each) => whyItStays(each, input, currentService)),
  ];
}

function whyItStays(
  refused: UnplacedUnit,
  input: ServicePlanInput,
  currentService: CurrentService,
): Problem {
  const { key, current, isBound, members } = refused.unit;
  const to = members.map(({ id }) => chosenHost(id, input)).find((each) => each !== undefined);
  if (to !== undefined && to !== current!.host.id) {
    const reasons = refused.reasons.filter(({ host }) => host.host.id === to);
    return { ...placementFailure({ ...refused, reasons }), severity: "error" };
  }
  const held = members.flatMap(({ id }) => currentService.held.get(id) ?? []);
  const bound = members.find(({ id }) => currentService.held.has(id))?.id ?? key;
  const isDown = (host: string): boolean =>
    input.hosts.every((each) => each.id !== host || isDownOrLeft(each));
  return isBound && held.length > 0
    ? boundToHost(
      input.ref,
      bound,
      current!.host,
      held,
      (id) => input.before && copiesOf(input.before, id, isDown),
    )
    : stuckOnHost(refused);
}

/** Returns the host that a user has chosen for an instance. If the instance cannot go there, the plan is rejected. */
function chosenHost(id: string, { sentTo, restores }: ServicePlanInput): string | undefined {
  return sentTo?.get(id) ?? restores?.find(({ users }) => users.includes(id))?.host;
}

/** Warns about programs that remain stopped from an earlier request. */
export function stoppedProblems(
  instances: readonly Instance[],
  { ref, stops }: ServicePlanInput,
): Problem[] {
  const stopped = instances.filter(({ id, want, stopped }) =>
    want === "stopped" && !stops?.has(id) && !stopped?.hold
  );
  return stopped.length > 0 ? [staysStopped(ref, stopped)] : [];
}
