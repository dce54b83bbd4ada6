import { type Problem, problem, type ServiceRef } from "../../../base/mod.ts";
import type { Edge, Vertex } from "../../../clout/mod.ts";
import { hasTrait } from "../../../plugin/mod.ts";
import type { Store } from "../../../store/mod.ts";
import { whyNotAdmitted } from "./open_ports.ts";
import { type Presence, readServiceState, type ServiceState } from "./service_state.ts";
import { resolvePart } from "../../../plan/mod.ts";

interface Sources {
  readonly store: Store;
  readonly membership: Presence;
}

/** A port of another service that a relationship opens to its source's host. */
export interface OpenedPort {
  /** `SERVICE/INSTANCE` */
  readonly name: string;
  readonly host: string;
  /** Only clients on the port's host connect to it. */
  readonly isHostLocal: boolean;
}

export type OpenedPorts = ReadonlyMap<Edge, readonly OpenedPort[]>;

/** Returns the names of the ports that must admit a client's host. A process always reaches the ports of its own host. */
export function awaitedPorts(
  ports: readonly OpenedPort[] | undefined,
  client: Vertex,
  host: string,
): string[] {
  return (ports ?? [])
    .filter((port) => port.host === host ? hasTrait(client, "bridged") : !port.isHostLocal)
    .map(({ name }) => name);
}

/** Checks whether another service's port (`warehouse/sql-0`) is open to a host. `undefined` means an unknown port. */
export async function checkExternalPort(
  { store, membership }: Sources,
  { ref, name, host }: { readonly ref: ServiceRef; readonly name: string; readonly host: string },
): Promise<{ readonly why?: string } | undefined> {
  const { ref: owner, id } = resolvePart(name, ref);
  const state = await readServiceState(store, owner, membership);
  const port = state.instances.find((each) => each.id === id && each.want !== "absent");
  return port && { why: whyNotAdmitted(state, port, host) };
}

/** Returns a warning for each port of another service that is not yet open to a client's host. */
export async function closedExternalPorts(
  sources: Sources,
  { ref, graph, instances }: ServiceState,
  openedBy: OpenedPorts,
): Promise<Problem[]> {
  const closed: Problem[] = [];
  for (const { id, host, vertex, want } of openedBy.size > 0 ? instances : []) {
    const client = graph?.spec.clout.vertexes.get(vertex);
    if (client === undefined || want !== "running") continue;
    for (const edge of client.edges) {
      for (const name of awaitedPorts(openedBy.get(edge), client, host)) {
        const { why } = await checkExternalPort(sources, { ref, name, host }) ?? {};
        if (why === undefined) continue;
        closed.push(problem("AGENT_ELSEWHERE", {
          severity: "warning",
          what: `${id} waits for "${name}"`,
          where: { subject: edge.target },
          why,
          fix: "Wait a moment. If the port stays closed, check that the agent runs on that host",
        }));
      }
    }
  }
  return closed;
}
