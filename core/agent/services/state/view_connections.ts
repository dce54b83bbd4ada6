import { lowerFirst } from "../../../base/mod.ts";
import { type Instance, stoppedBy } from "../../../plan/mod.ts";
import { scriptsItemId } from "./edge_scripts.ts";
import { edgeItemId } from "./evaluation.ts";
import { shortType, whyStopped } from "./make_views.ts";
import { whyUnreached } from "./open_ports.ts";
import {
  isRemoved,
  observedHere,
  observedItem,
  phaseOf,
  type ServiceState,
} from "./service_state.ts";
import { isTrusted } from "./trusted_ends.ts";
import type { ConnectionView } from "./views.ts";
import { whyNotReady } from "./why_not_ready.ts";
import { type Link, wire, type Wiring } from "./wiring.ts";

/** What helps where a relationship fails though its target is ready: the template asks for what is not there. */
export const templateFix = "Correct the template, and deploy it again";

/** Returns the relationships of a service's instances as rows, in id order. */
export function viewConnections(state: ServiceState): ConnectionView[] {
  if (state.graph === undefined) return [];
  const wiring = wire(state.graph.spec.clout, state.instances);
  return [...wiring.byId.values()].filter((link) => !isRemoved(state, link.source)).map((link) =>
    viewConnection(state, wiring, link)
  );
}

/** Returns one relationship as a row. */
export function viewConnection(state: ServiceState, wiring: Wiring, link: Link): ConnectionView {
  return {
    ref: state.ref,
    id: link.id,
    type: shortType(link.edge.types[0]),
    source: link.source.id,
    target: link.target.id,
    ...conditionOf(state, wiring, link),
    attributes: observedItem(state, link.id)?.attributes ?? {},
  };
}

/** A relationship is of no more use than what is at its end. */
function conditionOf(
  state: ServiceState,
  wiring: Wiring,
  link: Link,
): Pick<ConnectionView, "phase" | "since" | "why"> {
  const { id, target } = link;
  const phase = phaseOf(state, target);
  if (phase === "ready") {
    const closed = whyUnreached(state, wiring, link) ?? whyUntrusted(state, link);
    if (closed !== undefined) return { phase: "pending", why: closed };
    const sides = (["source", "target"] as const).flatMap((side) =>
      [edgeItemId(id, side), scriptsItemId(id, side)].flatMap((each) =>
        observedItem(state, each) ?? []
      )
    );
    const seen = sides.find((each) => each.phase !== "ready") ?? sides[0];
    if (seen === undefined) return { phase };
    return { phase: seen.phase, since: seen.since, ...(seen.why && { why: seen.why }) };
  }
  if (phase === "lost") {
    return { phase, why: `${target.id} is lost: host "${target.host}" is down` };
  }
  const since = observedItem(state, target.id)?.since;
  return { phase, ...(since !== undefined && { since }), why: tell(state, target, phase) };
}

/** Returns why the source of a trusted connection has no certificate for it. */
function whyUntrusted(state: ServiceState, { edge, source }: Link): string | undefined {
  const seen = isTrusted(edge) ? observedHere(state, source) : undefined;
  return seen?.code === "TRUST_CONNECTION" ? seen.why : undefined;
}

/** Says of an instance that is not ready on which host it is, and why. */
function tell(state: ServiceState, instance: Instance, phase: string): string {
  const { id, host } = instance;
  const stopped = stoppedBy(instance);
  if (stopped && phase === "stopped") return `${id} on host "${host}": ${whyStopped(stopped)}`;
  const hasActed = (state.observed.get(host)?.acted ?? 0) >= (state.graph?.generation ?? 0);
  const why = whyNotReady(state, instance) ??
    (hasActed ? undefined : "its host has not acted on it yet");
  return `${id} is ${phase} on host "${host}"${why === undefined ? "" : `: ${lowerFirst(why)}`}`;
}
