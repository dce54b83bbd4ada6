import { compareStrings, hasErrors } from "../../base/mod.ts";
import { type Clout, CloutIndex } from "../../clout/mod.ts";
import { CurrentService } from "./current_service.ts";
import type { Instance } from "../instances/instance.ts";
import { instantiate } from "../instances/instantiate.ts";
import { compareInstanceIds } from "../instances/names.ts";
import { withSharingUsers } from "../instances/single_copy.ts";
import { ElasticNetworks } from "../policies/elastic_networks.ts";
import { withOneHost } from "../policies/single_host.ts";
import { placeInstances } from "./place_instances.ts";
import { planFollowers } from "./plan_followers.ts";
import { withHandovers } from "./plan_handovers.ts";
import { InstancePlanner } from "./plan_instances.ts";
import { planLinks } from "./plan_links.ts";
import { graphProblems, placementProblems, stoppedProblems } from "./plan_problems.ts";
import { planRemovals } from "./plan_removals.ts";
import { planSurges } from "./plan_surges.ts";
import { readPolicies } from "../policies/placement_policies.ts";
import type { ServicePlan, ServicePlanInput } from "./service_plan.ts";

/** The result of one planning phase. */
type Planned = Pick<ServicePlan, "instances" | "changes" | "problems">;

/**
 * Plans a service: its instances, their hosts and claims, and the changes from the current state. The function is pure
 * and deterministic.
 *
 * Instances keep their host and claims if possible. An instance that cannot be placed causes a problem with a reason
 * for each host, and any error rejects the whole plan. An instance that waits for its host causes only a warning, and
 * the rest of the service still changes.
 */
export function planService(input: ServicePlanInput): ServicePlan {
  return withHandovers(input, planInstances);
}

function planInstances(input: ServicePlanInput): ServicePlan {
  const current = new CurrentService(input);
  const wanted = input.clout
    ? planWanted(input.clout, input, current)
    : { instances: [], changes: [], problems: [] };
  const others = hasErrors(wanted.problems)
    ? { instances: unchangedInstances(wanted.instances, current), changes: [] }
    : planRemovals(wanted.instances, input, current);
  return {
    ref: input.ref,
    baseGeneration: input.baseGeneration,
    instances: [...wanted.instances, ...others.instances].sort(compareInstances),
    changes: [...wanted.changes, ...others.changes].sort((a, b) =>
      compareInstanceIds(a.id, b.id) || compareStrings(a.host, b.host)
    ),
    problems: wanted.problems,
  };
}

/**
 * Plans the desired instances: expand the graph, place the instances, add surge replicas and host followers, then resolve relationships.
 */
function planWanted(clout: Clout, input: ServicePlanInput, reported: CurrentService): Planned {
  const index = new CloutIndex(clout);
  const given = readPolicies(index);
  const found = instantiate(index, given, input.scale, reported);
  const current = new CurrentService({ ...input, held: withSharingUsers(input, found) });
  const networks = new ElasticNetworks(clout, input, current);
  const policies = withOneHost(given, clout, found.hostFollowers, networks, {
    ...input,
    instances: [...current.instances.values()],
  });
  const wanted = { clout, policies, ...found };
  const problems = graphProblems(wanted, input, current);
  if (hasErrors(problems)) return { instances: [], changes: [], problems };

  const { placement, placed, problems: unitProblems } = placeInstances(wanted, input, current);
  const planner = new InstancePlanner(wanted, input, current);
  for (const each of placed) planner.add(each);
  const surges = planSurges(wanted, planner.instances, input, current);
  for (const each of surges.placed) planner.add(each);
  const followers = planFollowers(wanted.hostFollowers, planner, input, current, networks);
  const { instances, changes } = planLinks(
    clout,
    planner,
    { followers, wanted: [...wanted.instances, ...surges.wanted], held: current.held },
    input.before,
  );
  return {
    instances,
    changes,
    problems: [
      ...problems,
      ...unitProblems,
      ...planner.problems,
      ...placementProblems(placement, input, current),
      ...surges.problems,
      ...networks.warnings(instances),
      ...stoppedProblems(instances, input),
    ],
  };
}

/** Returns the existing instances for a rejected plan, which changes no instance but can still be displayed. */
function unchangedInstances(wanted: readonly Instance[], current: CurrentService): Instance[] {
  const ids = new Set(wanted.map(({ id }) => id));
  return [
    ...[...current.instances.values()].filter(({ id }) => !ids.has(id)),
    ...current.tombstones,
  ];
}

function compareInstances(a: Instance, b: Instance): number {
  return compareInstanceIds(a.id, b.id) || a.epoch - b.epoch || compareStrings(a.host, b.host);
}
