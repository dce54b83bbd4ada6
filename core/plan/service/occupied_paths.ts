/** A directory with a `path` exists once on each host. So its data cannot move to a host on which other replicas have their data. */
import type { Clout } from "../../clout/mod.ts";
import { mayHoldData } from "../instances/held_data.ts";
import type { Tie } from "../policies/placement_policies.ts";
import type { ServicePlanInput } from "./service_plan.ts";

/** Returns, for each instance whose data is to be moved or restored, the hosts that cannot take the data. */
export function occupiedHosts(
  clout: Clout,
  { held = [], restores = [], sentTo, unbound }: ServicePlanInput,
): ReadonlyMap<string, ReadonlyMap<string, Tie>> {
  const moving = [
    ...unbound ?? [],
    ...sentTo?.keys() ?? [],
    ...restores.flatMap(({ users }) => users),
  ];
  const fixed = held.filter(({ directory }) => {
    const node = clout.vertexes.get(directory.vertex);
    return node !== undefined && mayHoldData(node) && node.properties.has("path");
  });
  return new Map(moving.flatMap((id) => {
    const own = fixed.filter(({ users }) => users.includes(id));
    const others = fixed.filter(({ directory, host }) =>
      own.some((each) => each.directory.vertex === directory.vertex) &&
      own.every((each) => each.host !== host)
    );
    const hosts = others.map(({ directory, host }): [string, Tie] => [host, {
      why: `it has the data of ${directory.id} at the same path`,
      fix:
        'Choose a host without that directory. Without a "path", each replica has its own directory',
    }]);
    return hosts.length > 0 ? [[id, new Map(hosts)]] : [];
  }));
}
