/**
 * Safety and convergence checks for the gossip simulation. The checks read only the members' views and notifications,
 * and are independent of the protocol's implementation.
 */
import { isPresent } from "../../gossip/mod.ts";
import type { GossipSimulator, SimulatedMember } from "./gossip_simulator.ts";

/** Collects up to `findingsMax` invariant violations, one message each. */
export class GossipChecker {
  readonly findings: string[] = [];
  /** The last incarnation number seen, keyed by observer process and then by member. */
  readonly #incarnations = new Map<string, Map<string, number>>();

  /** Checks one member after each of its steps. */
  readonly onStep = (member: SimulatedMember, nowMs: number): void => {
    this.#checkIncarnations(member, nowMs);
    const self = member.swim.self();
    if (self && !member.swim.isLeaving && self.liveness !== "alive") {
      this.#report(`${member.name} believes itself ${self.liveness}`, nowMs);
    }
    if (self && self.incarnation !== member.swim.incarnation) {
      this.#report(`${member.name} announces another incarnation than it holds`, nowMs);
    }
  };

  /**
   * Checks that a member's incarnation number never decreases, unless the member was forgotten or is no longer present.
   */
  #checkIncarnations({ name, generation: life, swim }: SimulatedMember, nowMs: number): void {
    const observer = `${name}/${life}`;
    const before = this.#incarnations.get(observer) ?? new Map<string, number>();
    this.#incarnations.set(observer, before);
    for (const member of swim.members.all()) {
      const last = before.get(member.name) ?? 0;
      const hadLeft = member.liveness === "left";
      if (member.incarnation < last && !hadLeft && isPresent(member)) {
        this.#report(
          `${name} decreased the incarnation of ${member.name} from ${last} to ${member.incarnation}`,
          nowMs,
        );
      }
      before.set(member.name, member.incarnation);
    }
    if (before.size > swim.members.size) {
      for (const known of before.keys()) if (!swim.members.get(known)) before.delete(known);
    }
  }

  #report(finding: string, nowMs: number): void {
    if (this.findings.length < findingsMax) {
      this.findings.push(`${Math.round(nowMs)} ms: ${finding}`);
    }
  }
}

const findingsMax = 20;

/**
 * Checks convergence: every running member must see exactly the running members as alive, with their latest metadata.
 * Returns the first discrepancy, or `undefined` if there is none.
 */
export function disagreement(simulator: GossipSimulator): string | undefined {
  const running = [...simulator.members.values()].filter(({ isRunning, swim }) =>
    isRunning && !swim.isLeaving
  );
  const names = new Set(running.map(({ name }) => name));
  for (const observer of running) {
    for (const other of running) {
      const known = observer.swim.members.get(other.name);
      if (known?.liveness !== "alive") {
        return `${observer.name} believes ${other.name} ${known?.liveness ?? "unheard of"}`;
      }
      if (known.meta.length !== other.swim.meta.length) {
        return `${observer.name} has old metadata of ${other.name}`;
      }
    }
    for (const { name, liveness } of observer.swim.members.all()) {
      if (!names.has(name) && (liveness === "alive" || liveness === "suspect")) {
        return `${observer.name} believes ${name}, which does not run, ${liveness}`;
      }
    }
  }
  return undefined;
}

/** Counts false positives since `sinceMs`: notifications to a running member that another running member has failed. */
export function falseFailures(simulator: GossipSimulator, sinceMs = 0): number {
  let count = 0;
  for (const { notifications, isRunning } of simulator.members.values()) {
    if (!isRunning) continue;
    for (const { atMs, it } of notifications) {
      if (atMs < sinceMs || it.kind !== "failed") continue;
      if (simulator.get(it.member.name).isRunning) count++;
    }
  }
  return count;
}

/**
 * Returns, for each observer, the time of its first notification of this kind about the named member since `sinceMs`.
 */
export function notifiedAtMs(
  simulator: GossipSimulator,
  kind: "joined" | "updated" | "failed" | "left",
  name: string,
  sinceMs: number,
): Map<string, number> {
  const told = new Map<string, number>();
  for (const observer of simulator.members.values()) {
    const first = observer.notifications.find(({ atMs, it }) =>
      atMs >= sinceMs && it.kind === kind && "member" in it && it.member.name === name
    );
    if (first) told.set(observer.name, first.atMs);
  }
  return told;
}
