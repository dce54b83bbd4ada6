import { type Problem, problem } from "../base/mod.ts";
import { onAlive } from "./alive.ts";
import type { NodeState, PushPull } from "./codec/mod.ts";
import { onDead } from "./dead.ts";
import { livenessNumbers } from "./push_pull.ts";
import { onSuspect } from "./suspect.ts";
import type { Swim } from "./swim.ts";
import { findIncompatibility, type Versioned } from "./versions.ts";

/**
 * Merges a peer's push/pull into the member table. If the versions are incompatible, changes nothing and returns a
 * problem.
 *
 * Dead members are merged as suspects, so that a member that is still running can refute.
 */
export function merge(swim: Swim, message: PushPull, nowMs: number): Problem | undefined {
  const versions = findIncompatibility(versioned(swim, message));
  if (versions) {
    return problem("GOSSIP_MERGE_REFUSED", {
      what: "Cannot merge the member list from another host",
      why: versions,
      fix:
        "Upgrade the hosts one at a time: each must use a protocol version that all the others support",
    });
  }
  for (const node of message.nodes) mergeOne(swim, node, nowMs);
  if (message.userState.length > 0) {
    swim.notify({ kind: "userState", state: message.userState.slice(), isJoin: message.join });
  }
  return undefined;
}

function* versioned(swim: Swim, message: PushPull): Generator<Versioned> {
  for (const { name, vsn, liveness } of swim.members.all()) {
    yield { name, vsn, isAlive: liveness === "alive" };
  }
  for (const { name, vsn, state } of message.nodes) yield { name, vsn, isAlive: state === 0 };
}

function mergeOne(swim: Swim, node: NodeState, nowMs: number): void {
  const { name, incarnation } = node;
  switch (livenessNumbers[node.state]) {
    case "alive": {
      const { addr, port, meta, vsn } = node;
      const message = { type: "alive", incarnation, node: name, addr, port, meta, vsn } as const;
      return onAlive(swim, message, nowMs);
    }
    case "left":
      return onDead(swim, { type: "dead", incarnation, node: name, from: name }, nowMs);
    case "dead":
    case "suspect":
      return onSuspect(swim, { type: "suspect", incarnation, node: name, from: swim.name }, nowMs);
    default:
      swim.reportPeer(
        "GOSSIP_MALFORMED",
        `Cannot merge member "${name}"`,
        `Its state is ${node.state}, but valid states are 0 to 3`,
      );
  }
}
