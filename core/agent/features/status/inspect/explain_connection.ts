import {
  formatEndpoint,
  formatServiceRef,
  lowerFirst,
  type ServiceRef,
} from "../../../../base/mod.ts";
import type { Instance } from "../../../../plan/mod.ts";
import { isAsWanted, phaseOf, type ServiceState } from "../../../services/state/service_state.ts";
import { templateFix, viewConnection } from "../../../services/state/view_connections.ts";
import type { ConnectionView } from "../../../services/state/views.ts";
import { instanceKey, type Link, wire, type Wiring } from "../../../services/state/wiring.ts";
import { type Chain, traceCauses } from "./causes.ts";
import type { Explanation, ExplanationDraft } from "./views.ts";

export interface NamedConnection {
  readonly state: ServiceState;
  readonly wiring: Wiring;
  readonly link: Link;
}

/** Finds a connection by its name in `connection list`, such as `web-0.connection.0` or `shop/web-0.connection`. */
export function findConnection(
  name: string,
  states: readonly ServiceState[],
): NamedConnection | undefined {
  if (!name.includes(".")) return undefined;
  for (const state of states) {
    if (state.graph === undefined) continue;
    const wiring = wire(state.graph.spec.clout, state.instances);
    const link = [...wiring.byId.values()].find(({ id }) =>
      matchesConnectionName(name, state.ref, id)
    );
    if (link) return { state, wiring, link };
  }
  return undefined;
}

/** Whether a name refers to the connection `id`. The service prefix and the suffix `.0` are optional. */
export function matchesConnectionName(name: string, { service }: ServiceRef, id: string): boolean {
  return [id, `${service}/${id}`].some((each) => each === name || each === `${name}.0`);
}

/** Explains a connection: its target, and the root cause if the connection is not ready. */
export function explainConnection(
  { state, wiring, link }: NamedConnection,
  events: Explanation["events"],
): ExplanationDraft {
  const view = viewConnection(state, wiring, link);
  const { id, phase, why, source, target } = view;
  const { lines, fix } = phaseOf(state, link.target) === "ready"
    ? { lines: why === undefined ? [] : [why], fix: phase === "failed" ? templateFix : undefined }
    : traceCauses(state, wiring, link.target);
  return {
    subject: `${formatServiceRef(state.ref)}/${id}`,
    phase,
    lines: [
      `${source} uses ${target} on host "${link.target.host}"${formatAddress(view)}`,
      ...lines,
    ],
    ...(fix !== undefined && { fix }),
    events,
  };
}

/** Explains an unavailable dependency of an instance, even if the instance itself is ready. */
export function explainDependencies(
  state: ServiceState,
  wiring: Wiring,
  instance: Instance,
): Pick<Chain, "lines" | "fix"> {
  if (instance.want !== "running") return { lines: [] };
  const links = wiring.outgoing.get(instanceKey(instance)) ?? [];
  if (!isAsWanted(state, instance)) return explainFailedRelationship(state, wiring, links);
  const link = links.find(({ target }) => phaseOf(state, target) !== "ready");
  if (link === undefined) return { lines: [] };
  const { lines, fix } = traceCauses(state, wiring, link.target);
  const where = `Its requirement "${link.edge.name}" targets ${link.target.id}`;
  return { lines: [where, ...lines], fix };
}

/**
 * Reports a failed relationship whose target is ready. An instance that needs a value from that relationship cannot
 * start.
 */
function explainFailedRelationship(
  state: ServiceState,
  wiring: Wiring,
  links: readonly Link[],
): Pick<Chain, "lines" | "fix"> {
  for (const link of links) {
    const { phase, why } = viewConnection(state, wiring, link);
    if (phase !== "failed" || !why || phaseOf(state, link.target) !== "ready") continue;
    const where = `Its requirement "${link.edge.name}" targets ${link.target.id}`;
    return { lines: [`${where}: ${lowerFirst(why)}`], fix: templateFix };
  }
  return { lines: [] };
}

/** Returns ", at HOST:PORT", or an empty string if the connection has no address. */
export function formatAddress({ attributes: { address, port } }: ConnectionView): string {
  if (typeof address !== "string" || typeof port !== "number") return "";
  return `, at ${formatEndpoint({ host: address, port })}`;
}
