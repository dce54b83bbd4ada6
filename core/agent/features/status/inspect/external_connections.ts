import {
  formatServiceRef,
  type Message,
  message,
  messageOf,
  type Problem,
  suggest,
} from "../../../../base/mod.ts";
import { type Edge, edgeKey } from "../../../../clout/mod.ts";
import { externalTargets, type Replica } from "../../../../mesh/mod.ts";
import {
  type ExternalNode,
  externalNodesIn,
  resolveName,
  targetsAllReplicas,
} from "../../../../plan/mod.ts";
import type { Store } from "../../../../store/mod.ts";
import type { ExternalNodes } from "../../../services/items/built_item.ts";
import type { SnapshotBuilder } from "../../../services/items/snapshots.ts";
import { shortType } from "../../../services/state/make_views.ts";
import { hideSecretInputs } from "../../../services/state/secret_inputs.ts";
import { isRemoved, type ServiceState } from "../../../services/state/service_state.ts";
import { viewConnections } from "../../../services/state/view_connections.ts";
import type { ConnectionView } from "../../../services/state/views.ts";
import { describeProblem } from "./explain.ts";
import { formatAddress, matchesConnectionName } from "./explain_connection.ts";
import type { ExplanationDraft } from "./views.ts";

/** Returns all connections of a service's instances. Connections to other services come last. */
export async function readConnections(
  { snapshots, store }: {
    readonly snapshots: Pick<SnapshotBuilder, "elsewhere">;
    readonly store: Pick<Store, "asked">;
  },
  state: ServiceState,
): Promise<ConnectionView[]> {
  const { ref, graph } = state;
  if (graph === undefined) return [];
  const found = await snapshots.elsewhere({ ref, ...graph.spec });
  const views = [...viewConnections(state), ...viewExternalConnections(state, found)];
  return await hideSecretInputs(store, state, views);
}

/** Returns the connections from a service's instances to nodes of other services. */
export function viewExternalConnections(
  state: ServiceState,
  found: ExternalNodes,
): ConnectionView[] {
  return rowsOf(state, found).map(({ view }) => view);
}

/** A connection, with a suggested fix if the connection is not ready. */
interface Row {
  readonly view: ConnectionView;
  readonly fix?: Message;
}

function rowsOf(state: ServiceState, found: ExternalNodes): Row[] {
  const { ref, graph, instances } = state;
  if (graph === undefined) return [];
  const { clout } = graph.spec;
  const others = externalNodesIn(clout);
  return instances.filter((each) => !isRemoved(state, each)).flatMap((
    { id: source, vertex, host },
  ) =>
    (clout.vertexes.get(vertex)?.edges ?? []).flatMap((edge) => {
      const other = others.get(edge.target);
      const id = `${source}.${edgeKey(edge)}`;
      return other === undefined
        ? []
        : connectionTargets(ref.namespace, host, edge, other, found).map((
          { copy, fix, ...end },
        ): Row => ({
          view: {
            ...{ ref, source, type: shortType(edge.types[0]), ...end },
            id: copy && targetsAllReplicas(edge) ? `${id}.${copy.instance}` : id,
            attributes: copy?.port === undefined ? {} : { address: copy.address, port: copy.port },
          },
          fix,
        }));
    })
  );
}

/** Explains a connection to another service. Returns `undefined` if no such connection has this name. */
export function explainExternalConnection(
  name: string,
  state: ServiceState,
  found: ExternalNodes,
): ExplanationDraft | undefined {
  const row = rowsOf(state, found).find(({ view: { id } }) =>
    matchesConnectionName(name, state.ref, id)
  );
  if (row === undefined) return undefined;
  const { view: { id, source, target, phase, why }, fix } = row;
  return {
    subject: `${formatServiceRef(state.ref)}/${id}`,
    phase,
    lines: [
      `${source} uses ${target}${formatAddress(row.view)}`,
      ...(why === undefined ? [] : [why]),
    ],
    ...(fix && { fix }),
    events: [],
  };
}

/**
 * Returns the replicas that an edge targets in the other service, or a pending entry for the node if no replica is
 * known.
 */
function connectionTargets(
  namespace: string,
  host: string,
  edge: Edge,
  { service, node }: ExternalNode,
  { copies, problems }: ExternalNodes,
): (Pick<ConnectionView, "target" | "phase" | "why"> & Pick<Row, "fix"> & { copy?: Replica })[] {
  const known = copies.get(edge.target);
  const all = known ? externalTargets(edge, known, host).all : [];
  if (all.length > 0) {
    return all.map((copy) => {
      const target = `${service}/${copy.instance}`;
      const fix = message(
        "See why: ",
        suggest(`why ${formatServiceRef(resolveName(service, { namespace }))}/${copy.instance}`),
      );
      const diagnosis = copy.phase !== "ready" && { why: whyNotReady(copy), fix };
      return { copy, target, phase: copy.phase, ...diagnosis };
    });
  }
  const missing: Problem | undefined = problems.find(({ where }) => where?.subject === edge.target);
  const why = missing
    ? String(describeProblem(missing))
    : `Service "${service}" has no "${node}" on ${
      known?.isHostLocal ? `host "${host}"` : "any host"
    }`;
  return [{
    target: `${service}/${node}`,
    phase: "pending",
    why,
    fix: missing && messageOf(missing, "fix"),
  }];
}

function whyNotReady({ instance, phase, host }: Replica): string {
  return phase === "lost"
    ? `${instance} is lost: host "${host}" is down`
    : `${instance} is ${phase} on host "${host}"`;
}
