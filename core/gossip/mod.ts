/**
 * Cluster membership and failure detection: SWIM with Lifeguard, compatible with memberlist's wire protocol.
 *
 * The protocol is a deterministic state machine. `step(swim, input, nowMs)` takes an event (a packet, stream, timer or
 * application request) and returns the actions to perform (packets, connections, timers and notifications). It uses no
 * sockets or clocks, and only the `Random` that it was given, so the simulator can run a thousand members in one
 * process from one seed (`sim/gossip/`). `Gossip` runs the state machine over a `Transport`.
 *
 * This module makes no decisions about workloads: a member that is declared dead may still be running. See
 * `docs/architecture.md`.
 *
 *     const swim = new Swim({ name: "alpha", address, settings: gossipProfiles.lan, random });
 *     step(swim, { kind: "start", meta }, nowMs);
 *     step(swim, { kind: "join", seeds: [{ host: "10.0.0.1", port: 7946 }] }, nowMs);
 *
 * Sources: SWIM (Das, Gupta, Motivala 2002), Lifeguard (Dadgar, Phillips, Currey 2017), memberlist's wire protocol.
 */
export { addressOf, endpointOf, type MemberAddress } from "./address.ts";
export { type StreamMessage, streamProblem, StreamReader } from "./codec/mod.ts";
export { Gossip, type GossipOptions } from "./gossip.ts";
export type { Input, Timer } from "./input.ts";
export { isPresent, type Liveness, type MemberView } from "./member.ts";
export type { Dial, Notification, Outputs, Reply, Schedule, Send } from "./output.ts";
export type { Refusal } from "./refusals.ts";
export { checkSettings, gossipProfiles, type GossipSettings } from "./settings.ts";
export { suspicionMinMs } from "./suspicion.ts";
export { step } from "./step.ts";
export { Swim, type SwimOptions } from "./swim.ts";
