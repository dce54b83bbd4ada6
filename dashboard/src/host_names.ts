import type { ClusterOverview, InstanceView } from "./api/types.ts";

type Hosts = Pick<ClusterOverview, "hosts"> | undefined;

/** Returns the display name of a host. Instances and plans carry the host's id, which usually equals its name. */
export function hostName(board: Hosts, id: string): string {
  return board?.hosts.find((host) => host.id === id)?.name ?? id;
}

/** Returns the instances with each host id replaced by the host's display name. */
export function withHostNames(
  board: Hosts,
  instances: readonly InstanceView[],
): readonly InstanceView[] {
  const names = new Map(
    board?.hosts.flatMap(({ id, name }) => id === undefined ? [] : [[id, name]]),
  );
  if (names.size === 0) return instances;
  return instances.map((each) => ({ ...each, host: names.get(each.host) ?? each.host }));
}
