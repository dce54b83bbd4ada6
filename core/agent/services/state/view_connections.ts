import { type InstancePhase, lowerFirst, message, theTemplate } from "../../../base/mod.ts";
import { type Instance, isTrusted, stoppedBy } from "../../../plan/mod.ts";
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
import type { ConnectionView } from "./views.ts";
import { whyNotReady } from "./why_not_ready.ts";
import { type Link, wire, type Wiring } from "./wiring.ts";

export const templateFix = message("Correct ", theTemplate, ", and deploy it again");

export function viewConnections(state: ServiceState): ConnectionView[] {
  if (state.graph === undefined) return [];
  const wiring = wire(state.graph.spec.clout, state.instances);
  return [...wiring.byId.values()].filter((link) => !isRemoved(state, link.source)).map((link) =>
    viewConnection(state, wiring, link)
  );
}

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

/** Returns a relationship's phase. If the target is not ready, the relationship has the target's phase. */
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
  return {
    phase,
    ...(since !== undefined && { since }),
    why: describeUnreadyTarget(state, target, phase),
  };
}

/** Returns the reason why the source of a mutual TLS connection has no certificate. */
function whyUntrusted(state: ServiceState, { edge, source }: Link): string | undefined {
  const seen = isTrusted(edge) ? observedHere(state, source) : undefined;
  return seen?.code === "TRUST_CONNECTION" ? seen.why : undefined;
}

function describeUnreadyTarget(
  state: ServiceState,
  instance: Instance,
  phase: InstancePhase,
): string {
  const { id, host } = instance;
  const stopped = stoppedBy(instance);
  if (stopped && phase === "stopped") return `${id} on host "${host}": ${whyStopped(stopped)}`;
  const hasActed = (state.observed.get(host)?.acted ?? 0) >= (state.graph?.generation ?? 0);
  const why = whyNotReady(state, instance) ??
    (hasActed ? undefined : "its host has not applied the latest change yet");
  return `${id} is ${phase} on host "${host}"${why === undefined ? "" : `: ${lowerFirst(why)}`}`;
}
