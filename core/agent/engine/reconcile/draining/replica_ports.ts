import type { Instance } from "../../../../plan/mod.ts";
import { hasTrait } from "../../../../plugin/mod.ts";
import type { ReplicaPorts } from "../../../services/claims/connections.ts";
import { networksListing } from "../../../services/items/network_members.ts";
import { observedHere, type ServiceState } from "../../../services/state/service_state.ts";

/** Returns the TCP ports that are claimed for a replica, and the ports to which they lead inside its container. */
export function replicaPorts(state: ServiceState, replica: Instance): ReplicaPorts {
  const node = state.graph!.spec.clout.vertexes.get(replica.vertex);
  const parts = state.instances.filter(({ host, index }) =>
    host === replica.host && index === replica.index
  );
  const ports =
    replica.handover?.ports.filter(({ kind }) => kind === "tcp").map(({ inside, number }) => ({
      outside: number,
      inside: inside ?? number,
    })) ?? (node?.edges ?? []).flatMap(({ properties, target }) =>
      parts.filter(({ vertex }) =>
        vertex === target
      ).flatMap(({ claims }) => claims)
        .filter(({ kind }) => kind === "tcp")
        .map(({ key }) => ({
          outside: Number(key),
          inside: Number(properties.get("inside") ?? key),
        }))
    );
  const pid = observedHere(state, replica)?.attributes.pid;
  const hasOwnNetwork = node === undefined || hasTrait(node, "isolated") &&
      node.properties.get("host_network") !== true;
  const onNetwork = networksListing(state, replica).length > 0 && { isOnNetwork: true };
  return {
    onHost: new Set(ports.map(({ outside }) => outside)),
    ...(hasOwnNetwork && typeof pid === "number" &&
      { container: { pid, ports: new Set(ports.map(({ inside }) => inside)), ...onNetwork } }),
  };
}
