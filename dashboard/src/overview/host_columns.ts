import type { OverviewHost } from "../api/types.ts";

/** The order and grouping of hosts in the heat map. */
export interface HostColumns {
  /** Maps a host's index in the API response to its column in the heat map. */
  readonly columnOf: readonly number[];
  readonly order: readonly OverviewHost[];
  /**
   * Runs of adjacent hosts with the same label value, such as `r1`. If no label is suitable, there is one unnamed
   * group.
   */
  readonly groups: readonly { readonly name: string; readonly size: number }[];
}

/** Labels that describe a host's physical location, most specific first. */
const locationLabels = ["rack", "row", "room", "zone", "site", "region"];

const natural = new Intl.Collator("en", { numeric: true });

/** Orders hosts so that hosts in the same failure domain, such as a rack, are adjacent. */
export function arrangeHosts(hosts: readonly OverviewHost[]): HostColumns {
  const label = groupingLabel(hosts);
  const groupOf = ({ labels }: OverviewHost) => label === undefined ? "" : labels?.[label] ?? "";
  const order = hosts.toSorted((a, b) =>
    natural.compare(groupOf(a), groupOf(b)) || natural.compare(a.name, b.name)
  );
  const placed = new Map(order.map((host, at) => [host, at]));
  return {
    columnOf: hosts.map((host) => placed.get(host)!),
    order,
    groups: [...Map.groupBy(order, groupOf)].map(([name, { length }]) => ({ name, size: length })),
  };
}

/** Returns a label that divides the hosts into a few groups. Location labels are preferred. */
function groupingLabel(hosts: readonly OverviewHost[]): string | undefined {
  const values = new Map<string, Set<string>>();
  const counts = new Map<string, number>();
  for (const { labels = {} } of hosts) {
    for (const [name, value] of Object.entries(labels)) {
      values.set(name, (values.get(name) ?? new Set()).add(value));
      counts.set(name, (counts.get(name) ?? 0) + 1);
    }
  }
  const useful = [...values].filter(([name, { size }]) =>
    counts.get(name)! > hosts.length / 2 && size > 1 && size <= hosts.length / 2
  ).map(([name]) => name).sort();
  return locationLabels.find((each) => useful.includes(each)) ?? useful[0];
}
