import { awaitedNames } from "../../../base/mod.ts";
import type { Step } from "../../../plan/mod.ts";
import type { HostFacts } from "../../../plugin/mod.ts";
import type { ServiceSnapshot } from "../../services/items/built_item.ts";
import {
  clientsOfReplica,
  hasReplicaClients,
  placedServiceOf,
  qualifiedName,
  stopsProgram,
} from "../../services/items/replica_clients.ts";
import { frontName, frontsOfReplica } from "../../services/items/draining_fronts.ts";

/** Extends the description of each step that stops or restarts a replica with the clients that the step waits for. */
export async function describeDrainWaits(
  steps: readonly Step[],
  snapshot: Pick<ServiceSnapshot, "ref" | "clout" | "instances" | "consumers" | "drainingFronts">,
  host: HostFacts,
): Promise<readonly Step[]> {
  if (!steps.some(stopsProgram)) return steps;
  const consumers = [
    ...hasReplicaClients(snapshot.clout) ? [snapshot] : [],
    ...(await snapshot.consumers?.() ?? []).map(placedServiceOf),
  ];
  const fronts = await snapshot.drainingFronts?.();
  if (consumers.length === 0 && !fronts?.fronts.length) return steps;
  return steps.map((step) => {
    if (!stopsProgram(step)) return step;
    const replica = snapshot.instances.find((each) =>
      each.id === step.item && each.host === host.id
    );
    if (replica === undefined) return step;
    const users = consumers.flatMap((consumer) =>
      clientsOfReplica(replica, snapshot, consumer, host).filter(({ want }) => want === "running")
        .map(({ id }) => qualifiedName(id, consumer.ref, snapshot.ref))
    );
    const hasOthers = snapshot.instances.some((each) =>
      each !== replica && each.want === "running" && each.vertex === replica.vertex
    );
    for (const front of fronts ? frontsOfReplica(replica, snapshot, fronts, hasOthers) : []) {
      users.push(frontName(front, snapshot.ref));
    }
    if (users.length === 0) return step;
    const use = users.length === 1 ? "uses" : "use";
    const why = `${step.why} once ${awaitedNames(users).join(", ")} no longer ${use} it`;
    return { ...step, why };
  });
}
