import type { CurrentService } from "./current_service.ts";
import type { HeldData } from "../instances/held_data.ts";
import {
  type FollowerPlace,
  inFollowingOrder,
  placeFollowers,
} from "../instances/host_followers.ts";
import type { HostFollower } from "../instances/instantiate.ts";
import { instanceId } from "../instances/names.ts";
import type { ElasticNetworks } from "../policies/elastic_networks.ts";
import type { InstancePlanner } from "./plan_instances.ts";
import type { ServicePlanInput } from "./service_plan.ts";

/**
 * Creates the instances of host followers, such as directories, after their users are placed.
 *
 * Returns the places of each follower's instances, by vertex id.
 */
export function planFollowers(
  followers: readonly HostFollower[],
  planner: InstancePlanner,
  input: ServicePlanInput,
  current: CurrentService,
  networks: ElasticNetworks,
): ReadonlyMap<string, readonly FollowerPlace[]> {
  const places = new Map<string, readonly FollowerPlace[]>();
  const known = { before: input.before, held: heldAfterRestore(input, current) };
  for (const { vertex, users } of inFollowingOrder(followers)) {
    const their = planner.instances.filter((each) => users.includes(each.vertex));
    const copies = placeFollowers(vertex, their, known);
    places.set(vertex.id, copies);
    for (const { index, host, users } of copies) {
      planner.add({
        id: instanceId(vertex.name, index),
        vertex,
        index,
        host,
        claims: networks.claimsOn(vertex, host),
        handed: [],
        // A follower is stranded if any of its users is stranded.
        isStranded: users.some(({ stranded }) => stranded),
      });
    }
  }
  return places;
}

/** Returns the data of each using instance after the requested restores, with restored data first. */
function heldAfterRestore(
  { restores = [] }: ServicePlanInput,
  current: CurrentService,
): ReadonlyMap<string, readonly HeldData[]> {
  const held = new Map(current.held);
  for (const { item, host, users } of restores) {
    const directory = current.instances.get(item);
    if (directory === undefined) continue;
    for (const id of users) held.set(id, [{ directory, host, users }, ...held.get(id) ?? []]);
  }
  return held;
}
