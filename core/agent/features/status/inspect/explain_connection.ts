import {
  formatEndpoint,
  formatServiceRef,
  lowerFirst,
  type ServiceRef,
} from "../../../../base/mod.ts";
import type { Instance } from "../../../../plan/mod.ts";
import { isAsWanted, phaseOf, type ServiceState } from "../../../services/state/service_state.ts";
import { templateFix, viewConnection } from "../../../services/state/view_connections.ts";
import { type Link, placeOf, wire, type Wiring } from "../../../services/state/wiring.ts";
import { causes, type Chain } from "./causes.ts";
import type { Explanation } from "./views.ts";

/** A relationship between two instances, by its name. */
export interface NamedConnection {
  readonly state: ServiceState;
  readonly wiring: Wiring;
  readonly link: Link;
}

/** Finds what `connection list` calls `web-0.connection.0`, also as `shop/web-0.connection`; nothing where the name is of no such thing. */
export function findConnection(
  name: string,
  states: readonly ServiceState[],
): NamedConnection | undefined {
  if (!name.includes(".")) return undefined;
  for (const state of states) {
    if (state.graph === undefined) continue;
    const wiring = wire(state.graph.spec.clout, state.instances);
    const link = [...wiring.byId.values()].find(({ id }) => isNamedSo(name, state.ref, id));
    if (link) return { state, wiring, link };
  }
  return undefined;
}

/** Whether a person means the relationship of this id: `shop/web-0.connection` is `web-0.connection.0` of service "shop". */
export function isNamedSo(name: string, { service }: ServiceRef, id: string): boolean {
  return [id, `${service}/${id}`].some((each) => each === name || each === `${name}.0`);
}

/** Explains where a relationship leads, and why it is as it is. */
export function explainConnection(
  { state, wiring, link }: NamedConnection,
  events: Explanation["events"],
): Explanation {
  const { id, phase, why, source, target, attributes: { address, port } } = viewConnection(
    state,
    wiring,
    link,
  );
  const at = typeof address === "string" && typeof port === "number"
    ? `, at ${formatEndpoint({ host: address, port })}`
    : "";
  const { lines, fix } = phaseOf(state, link.target) === "ready"
    ? { lines: why === undefined ? [] : [why], fix: phase === "failed" ? templateFix : undefined }
    : causes(state, wiring, link.target);
  return {
    subject: `${formatServiceRef(state.ref)}/${id}`,
    phase,
    lines: [`${source} uses ${target} on host "${link.target.host}"${at}`, ...lines],
    ...(fix !== undefined && { fix }),
    events,
  };
}

/** Follows what an instance uses and does not get to its cause: it may be ready all the same. */
export function lacksOf(
  state: ServiceState,
  wiring: Wiring,
  instance: Instance,
): Pick<Chain, "lines" | "fix"> {
  if (instance.want !== "running") return { lines: [] };
  const links = wiring.outgoing.get(placeOf(instance)) ?? [];
  if (!isAsWanted(state, instance)) return failingOf(state, wiring, links);
  const link = links.find(({ target }) => phaseOf(state, target) !== "ready");
  if (link === undefined) return { lines: [] };
  const { lines, fix } = causes(state, wiring, link.target);
  const where = `Its requirement "${link.edge.name}" leads to ${link.target.id}`;
  return { lines: [where, ...lines], fix };
}

/** Names a relationship that has failed although its target is ready: an instance that needs a value of it cannot start. */
function failingOf(
  state: ServiceState,
  wiring: Wiring,
  links: readonly Link[],
): Pick<Chain, "lines" | "fix"> {
  for (const link of links) {
    const { phase, why } = viewConnection(state, wiring, link);
    if (phase !== "failed" || !why || phaseOf(state, link.target) !== "ready") continue;
    const where = `Its requirement "${link.edge.name}" leads to ${link.target.id}`;
    return { lines: [`${where}: ${lowerFirst(why)}`], fix: templateFix };
  }
  return { lines: [] };
}
