import { type Problem, problem, type ServiceRef } from "../../../base/mod.ts";
import type { Edge } from "../../../clout/mod.ts";
import type { Store } from "../../../store/mod.ts";
import { whyClosed } from "./open_ports.ts";
import { type Presence, readServiceState, type ServiceState } from "./service_state.ts";
import { resolvePart } from "../../../plan/mod.ts";

interface Sources {
  readonly store: Store;
  readonly membership: Presence;
}

/** Checks whether another service's port (`warehouse/sql-0`) is open to a host. `undefined` means an unknown port. */
export async function checkExternalPort(
  { store, membership }: Sources,
  { ref, name, host }: { readonly ref: ServiceRef; readonly name: string; readonly host: string },
): Promise<{ readonly why?: string } | undefined> {
  const { ref: owner, id } = resolvePart(name, ref);
  const state = await readServiceState(store, owner, membership);
  const port = state.instances.find((each) => each.id === id && each.want !== "absent");
  return port && { why: whyClosed(state, port, host) };
}

/** Returns a warning for each port of another service that is not yet open to a client's host. */
export async function closedExternalPorts(
  sources: Sources,
  { ref, graph, instances }: ServiceState,
  openedBy: ReadonlyMap<Edge, readonly string[]>,
): Promise<Problem[]> {
  const closed: Problem[] = [];
  for (const { id, host, vertex, want } of openedBy.size > 0 ? instances : []) {
    const edges = want === "running" ? graph?.spec.clout.vertexes.get(vertex)?.edges ?? [] : [];
    for (const edge of edges) {
      for (const name of openedBy.get(edge) ?? []) {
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
