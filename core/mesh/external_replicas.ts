import { formatEndpoint } from "../base/mod.ts";
import type { Edge } from "../clout/mod.ts";
import { targetsAllReplicas } from "../plan/mod.ts";
import { portOfRelationship } from "./endpoints.ts";
import type { Replica } from "./view.ts";

/** The replicas of a node in another service: the serving replicas (`to`) and all desired replicas (`all`). */
export interface ExternalReplicas {
  readonly to: readonly Replica[];
  readonly all: readonly Replica[];
  /** Each replica serves only the clients on its own host. */
  readonly isHostLocal?: boolean;
}

/**
 * Selects the external replicas that a relationship targets, each with the port that the relationship names. `host` is the
 * client's host.
 */
export function externalTargets(
  edge: Edge,
  { to, all, isHostLocal }: ExternalReplicas,
  host: string,
): ExternalReplicas {
  const name = edge.properties.get("port_name");
  const withNamedPort = (copies: readonly Replica[]) =>
    typeof name === "string"
      ? copies.map(({ port: _, ...copy }) => {
        const ports = Object.entries(copy.ports).map(([name, port]) => ({ name, port }));
        const port = portOfRelationship(edge, ports)?.port;
        return { ...copy, ...(port !== undefined && { port }) };
      })
      : copies;
  if (targetsAllReplicas(edge)) return { to: withNamedPort(to), all: withNamedPort(all) };
  // The other service controls scaling, so choose the first replica, which is removed last.
  const first = all.filter((each) => !isHostLocal || each.host === host)
    .slice(0, 1);
  const serving = to.filter(({ instance }) => instance === first[0]?.instance);
  return {
    to: withNamedPort(
      serving.length > 0 ? serving : first.map((copy) => ({ ...copy, doubtful: true })),
    ),
    all: withNamedPort(first),
  };
}

/** Returns an attribute of a relationship to another service, or `undefined` while a replica has no port yet. */
export function readExternalAttribute(
  edge: Edge,
  name: string,
  copies: ExternalReplicas,
  host: string,
): string | number | readonly string[] | undefined {
  const { to, all: wanted } = externalTargets(edge, copies, host);
  // While a replica moves, `to` has its previous address until it is ready at the new one.
  const all = wanted.map((each) => to.find(({ instance }) => instance === each.instance) ?? each);
  if (name === "address") return all[0]?.address;
  if (name === "port") return all[0]?.port;
  if (name !== "endpoints" || all.some(({ port }) => port === undefined)) return undefined;
  return all.map(({ address, port }) => formatEndpoint({ host: address, port: port! }));
}
