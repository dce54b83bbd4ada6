import type { OverviewService, ServiceRef, State } from "../api/types.ts";
import { stateOfService, states } from "../states.ts";

/** The summary of one service in the overview. */
export interface Row {
  readonly ref: ServiceRef;
  readonly state: State;
  readonly ready: number;
  readonly wanted: number;
}

/** The states of one node's instances on one host, worst first. */
export interface Chip {
  readonly node: string;
  readonly states: readonly State[];
}

/** The number of services that the overview shows until the user expands the list. */
export const rowsMax = 18;

export function summarizeService(service: OverviewService): Row {
  const count = (state: State) =>
    Object.values(service[state] ?? {}).reduce((sum, on) => sum + on.length, 0);
  const ready = count("ready");
  return {
    ref: refOf(service),
    state: stateOfService(service, (state) => count(state) > 0),
    ready,
    wanted: ready + count("waits") + count("failed"),
  };
}

export function refOf({ namespace = "default", name }: OverviewService): ServiceRef {
  return { namespace, service: name };
}

/**
 * Sorts the services of the overview, unhealthy services first.
 *
 * If all services fit, ties are sorted by name, so that a deploy does not reorder rows. Otherwise the agent's order is
 * kept, which breaks ties by most recent change.
 */
export function sortRows(services: readonly OverviewService[]): readonly OverviewService[] {
  if (services.length > rowsMax) return services;
  const rank = (service: OverviewService) => states.indexOf(summarizeService(service).state);
  const name = ({ namespace = "default", name }: OverviewService) => `${namespace}/${name}`;
  return services.toSorted((a, b) => rank(a) - rank(b) || name(a).localeCompare(name(b)));
}

/** Groups a service's instances by host index. Index -1 holds the instances that are not placed yet. */
export function chipsOf(service: OverviewService): ReadonlyMap<number, readonly Chip[]> {
  const cells = new Map<number, Map<string, State[]>>();
  for (const state of states) {
    for (const [node, hostIndexes] of Object.entries(service[state] ?? {})) {
      for (const hostIndex of hostIndexes) {
        const cell = cells.get(hostIndex) ?? new Map<string, State[]>();
        cells.set(hostIndex, cell);
        cell.set(node, [...cell.get(node) ?? [], state]);
      }
    }
  }
  const chips = (cell: ReadonlyMap<string, State[]>) =>
    [...cell].map(([node, found]): Chip => ({ node, states: found }))
      .toSorted((a, b) => a.node.localeCompare(b.node));
  return new Map([...cells].map(([hostIndex, cell]) => [hostIndex, chips(cell)]));
}

/** Summarises the services that the overview hides: `980 more, all healthy`. */
export function hiddenRowsText(
  services: readonly OverviewService[],
  count: (value: number) => string,
) {
  const unhealthy = services.filter(({ phase = "ready" }) =>
    phase !== "ready" && phase !== "stopped"
  );
  return `${count(services.length)} more, ${
    unhealthy.length === 0 ? "all healthy" : `${count(unhealthy.length)} unhealthy`
  }`;
}
