import { type Instance, stoppedBy } from "../../../../plan/mod.ts";
import {
  isAsWanted,
  isOut,
  phaseOf,
  type ServiceState,
} from "../../../services/state/service_state.ts";
import { whyUnreached } from "../../../services/state/open_ports.ts";
import { awaitedLinks, placeOf, type Wiring } from "../../../services/state/wiring.ts";
import { seenThere, tell } from "./tell_instance.ts";

/** How many causes behind one another are followed. */
const depthMax = 16;

/** From what is seen of an instance to its cause. */
export interface Chain {
  readonly lines: readonly string[];
  readonly fix?: string;
  /** What the first instance waits for, the nearest first. */
  readonly waitsFor: readonly string[];
  /** Whether something in it is on a host that does not live. */
  readonly isLost: boolean;
}

/** Follows what an instance waits for to its cause. */
export function causes(state: ServiceState, wiring: Wiring, instance: Instance): Chain {
  const lines: string[] = [];
  const waitsFor: string[] = [];
  let isLost = false;
  let at: Instance | undefined = instance;
  for (let depth = 0; at !== undefined && depth < depthMax; depth++) {
    const phase = phaseOf(state, at);
    const { line, fix } = tell(state, at, phase, seenThere(state, at));
    lines.push(line);
    isLost ||= at.want !== "absent" && phase === "lost";
    if (isAsWanted(state, at)) return { lines, waitsFor, isLost, ...(stoppedBy(at) && { fix }) };
    // What is on a host that is down needs that host first.
    const behind: Instance | undefined = phase === "failed"
      ? undefined
      : at.want === "absent"
      ? successorOf(state, at)
      : phase === "lost"
      ? undefined
      : awaitedBy(state, wiring, at);
    if (behind === undefined) {
      return { lines: [...lines, ...closedPorts(state, wiring, at)], waitsFor, fix, isLost };
    }
    if (behind.id !== at.id) waitsFor.push(behind.id);
    at = behind;
  }
  return {
    lines,
    waitsFor,
    isLost,
    fix: "The requirements of these nodes form a circle: remove one of them",
  };
}

/** Returns what an instance needs and does not have yet. */
function awaitedBy(state: ServiceState, wiring: Wiring, at: Instance): Instance | undefined {
  const links = awaitedLinks(wiring.outgoing.get(placeOf(at)) ?? [], (each) => isOut(state, each));
  return links.find(({ target }) => !isAsWanted(state, target) || stoppedBy(target))?.target;
}

/** Says which ports an instance waits for that its host cannot reach yet. */
function closedPorts(state: ServiceState, wiring: Wiring, at: Instance): string[] {
  if (phaseOf(state, at) !== "pending") return [];
  const links = awaitedLinks(wiring.outgoing.get(placeOf(at)) ?? [], (each) => isOut(state, each));
  return [...new Set(links.flatMap((link) => whyUnreached(state, wiring, link) ?? []))];
}

/** Returns the copy that an instance serves for until it is ready, while it is not. */
function successorOf(
  state: ServiceState,
  { id, epoch, handsOver }: Instance,
): Instance | undefined {
  if (!handsOver || state.asked?.spec.deleting) return undefined;
  const next = state.instances.find((each) => each.id === id && each.want !== "absent");
  return next && next.epoch > epoch && !isAsWanted(state, next) ? next : undefined;
}
