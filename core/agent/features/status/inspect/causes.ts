import type { Message } from "../../../../base/mod.ts";
import { type Instance, stoppedBy } from "../../../../plan/mod.ts";
import {
  isAsWanted,
  isUnavailable,
  phaseOf,
  type ServiceState,
} from "../../../services/state/service_state.ts";
import { whyUnreached } from "../../../services/state/open_ports.ts";
import { awaitedLinks, instanceKey, type Wiring } from "../../../services/state/wiring.ts";
import { describeInstance, reportedStatus } from "./describe_instance.ts";

/** The maximum length of a dependency chain. A longer chain is reported as a cycle. */
const depthMax = 16;

/** The dependency chain from an instance to the root cause of its status. */
export interface Chain {
  readonly lines: readonly string[];
  readonly fix?: Message;
  /** The instances that the first instance waits for, nearest first. */
  readonly waitsFor: readonly string[];
  /** Whether an instance in the chain is on a host that is down. */
  readonly isLost: boolean;
}

/** Follows the dependencies that an instance waits for to the root cause. */
export function traceCauses(state: ServiceState, wiring: Wiring, instance: Instance): Chain {
  const lines: string[] = [];
  const waitsFor: string[] = [];
  let isLost = false;
  let at: Instance | undefined = instance;
  for (let depth = 0; at !== undefined && depth < depthMax; depth++) {
    const phase = phaseOf(state, at);
    const { line, fix } = describeInstance(state, at, phase, reportedStatus(state, at));
    lines.push(line);
    isLost ||= at.want !== "absent" && phase === "lost";
    if (isAsWanted(state, at)) return { lines, waitsFor, isLost, ...(stoppedBy(at) && { fix }) };
    // The chain ends at a lost instance, because its host must return first.
    const blocker: Instance | undefined = phase === "failed"
      ? undefined
      : at.want === "absent"
      ? successorOf(state, at)
      : phase === "lost"
      ? undefined
      : firstUnavailableDependency(state, wiring, at);
    if (blocker === undefined) {
      return { lines: [...lines, ...closedPorts(state, wiring, at)], waitsFor, fix, isLost };
    }
    if (blocker.id !== at.id) waitsFor.push(blocker.id);
    at = blocker;
  }
  return {
    lines,
    waitsFor,
    isLost,
    fix: "The requirements of these nodes form a cycle: remove one of the requirements",
  };
}

/** Returns the first dependency of an instance that is not available yet. */
function firstUnavailableDependency(
  state: ServiceState,
  wiring: Wiring,
  at: Instance,
): Instance | undefined {
  const links = requiredLinks(state, wiring, at);
  return links.find(({ target }) => !isAsWanted(state, target) || stoppedBy(target))?.target;
}

/** Returns the links whose targets must be available before the instance can start. */
function requiredLinks(state: ServiceState, wiring: Wiring, at: Instance) {
  const links = wiring.outgoing.get(instanceKey(at)) ?? [];
  return awaitedLinks(links, (each) => isUnavailable(state, each));
}

/** Describes the ports that a pending instance needs and that its host cannot reach yet. */
function closedPorts(state: ServiceState, wiring: Wiring, at: Instance): string[] {
  if (phaseOf(state, at) !== "pending") return [];
  const links = requiredLinks(state, wiring, at);
  return [...new Set(links.flatMap((link) => whyUnreached(state, wiring, link) ?? []))];
}

/** During a handover, returns the replacement instance if the replacement is not ready yet. */
function successorOf(
  state: ServiceState,
  { id, epoch, handsOver }: Instance,
): Instance | undefined {
  if (!handsOver || state.asked?.spec.deleting) return undefined;
  const next = state.instances.find((each) => each.id === id && each.want !== "absent");
  return next && next.epoch > epoch && !isAsWanted(state, next) ? next : undefined;
}
