import {
  compareStrings,
  defaultNamespace,
  formatServiceRef,
  type ServicePhase,
  type ServiceRef,
} from "../../../base/mod.ts";
import type {
  CauseView,
  ClusterOverview,
  OverviewHost,
  OverviewService,
} from "../../../api/mod.ts";

/** A selectable row: a problem or a service. */
export type TopRow =
  | { readonly key: string; readonly cause: CauseView }
  | { readonly key: string; readonly service: ServiceRow };

export interface ServiceRow {
  readonly ref: ServiceRef;
  readonly name: string;
  readonly phase: ServicePhase;
  readonly ready: number;
  readonly wanted: number;
  /** Names of the hosts that run instances of the service. */
  readonly hosts: readonly string[];
}

/** The rows of the cluster overview that match the filter. */
export interface TopRows {
  readonly hosts: readonly OverviewHost[];
  readonly causes: readonly CauseView[];
  readonly services: readonly ServiceRow[];
}

const phases = ["failed", "degraded", "working", "held", "deleting"];
const liveness = ["dead", "suspect", "left"];

/**
 * Filters and sorts the overview: unhealthy rows first, then by name for a stable order. The filter matches a service's
 * name, phase or hosts. The hosts of matching services are shown too.
 */
export function rowsOf(board: ClusterOverview, filter = ""): TopRows {
  const matches = (...words: readonly string[]) =>
    words.some((each) => each.toLowerCase().includes(filter.toLowerCase()));
  const services = board.services.map((each) => serviceRow(each, board.hosts))
    .filter(({ hosts, name, phase }) => matches(name, phase, ...hosts))
    .toSorted((a, b) =>
      orderIn(phases, a.phase) - orderIn(phases, b.phase) || compareStrings(a.name, b.name)
    );
  const used = new Set(services.flatMap(({ hosts }) => hosts));
  return {
    hosts: board.hosts.filter(({ address, name }) => matches(name, address) || used.has(name))
      .toSorted((a, b) =>
        orderIn(liveness, a.liveness) - orderIn(liveness, b.liveness) ||
        compareStrings(a.name, b.name)
      ),
    causes: board.causes.filter(({ host = "", reason, title }) => matches(title, reason, host)),
    services,
  };
}

/** Returns the selectable rows, from top to bottom. */
export function selectableRows({ causes, services }: TopRows): TopRow[] {
  return [
    ...causes.map((cause) => ({ key: `cause ${cause.id}`, cause })),
    ...services.map((service) => ({ key: `service ${service.name}`, service })),
  ];
}

function serviceRow(service: OverviewService, hosts: readonly OverviewHost[]): ServiceRow {
  const { name, namespace = defaultNamespace, phase = "ready" } = service;
  const { failed, ready, waits } = service;
  const [up, down] = [[ready], [waits, failed]].map((states) =>
    states.flatMap((nodes) => Object.values(nodes ?? {}).flat())
  );
  const places = [...new Set([...up, ...down])].sort((a, b) => a - b);
  const ref = { namespace, service: name };
  return {
    ref,
    name: formatServiceRef(ref),
    phase,
    ready: up.length,
    wanted: up.length + down.length,
    hosts: places.flatMap((place) => hosts[place]?.name ?? []),
  };
}

function orderIn(words: readonly string[], word: string | undefined): number {
  const at = words.indexOf(word ?? "");
  return at < 0 ? words.length : at;
}
