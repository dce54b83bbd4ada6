import type { Suspect } from "./codec/mod.ts";
import { onDead } from "./dead.ts";
import { queueBroadcast } from "./dissemination.ts";
import type { Member } from "./member.ts";
import { refute } from "./refutation.ts";
import { Suspicion } from "./suspicion.ts";
import type { Swim } from "./swim.ts";

/** Handles a `suspect` message (section 8 of the protocol page). */
export function onSuspect(swim: Swim, message: Suspect, nowMs: number): void {
  const member = swim.members.get(message.node);
  if (!member || message.incarnation < member.incarnation) return;

  const running = swim.suspicions.get(message.node);
  if (running && message.incarnation > member.incarnation) {
    // A newer incarnation starts a new suspicion with a full timeout. (memberlist counts it as a confirmation of the
    // older suspicion, which makes the final state depend on the order in which messages arrive.)
    return startSuspicion(swim, member, message, nowMs);
  }
  if (running) {
    if (!running.confirm(message.from)) return;
    scheduleSuspicion(swim, message.node, running, nowMs);
    queueBroadcast(swim, message, nowMs);
    return;
  }
  if (member.liveness !== "alive") return;
  if (message.node === swim.name) return refute(swim, member, message.incarnation, nowMs);

  swim.members.setLiveness(member, "suspect", nowMs);
  swim.notify({ kind: "suspected", member });
  startSuspicion(swim, member, message, nowMs);
}

function startSuspicion(swim: Swim, member: Member, message: Suspect, nowMs: number): void {
  const suspicion = new Suspicion(swim.settings, swim.members.size, message.from, nowMs);
  swim.suspicions.set(message.node, suspicion);
  member.incarnation = message.incarnation;
  scheduleSuspicion(swim, message.node, suspicion, nowMs);
  queueBroadcast(swim, message, nowMs);
}

function scheduleSuspicion(swim: Swim, name: string, suspicion: Suspicion, nowMs: number): void {
  swim.schedule({ kind: "suspicion", member: name }, Math.max(nowMs, suspicion.deadlineMs));
}

/**
 * Declares a suspect dead when its suspicion times out. Ignores timers that are early or belong to a finished
 * suspicion.
 */
export function onSuspicionTimer(swim: Swim, name: string, nowMs: number): void {
  const suspicion = swim.suspicions.get(name);
  const member = swim.members.get(name);
  if (!suspicion || !member || member.liveness !== "suspect") return;
  if (nowMs < suspicion.deadlineMs) return;
  if (suspicion.extendIfLate(nowMs, swim.settings.probeIntervalMs)) {
    return swim.schedule(
      { kind: "suspicion", member: name },
      nowMs + swim.settings.probeIntervalMs,
    );
  }
  const { incarnation } = member;
  onDead(swim, { type: "dead", incarnation, node: name, from: swim.name }, nowMs);
}
