import assert from "node:assert/strict";
import { encodePacketMessage, noBytes, sealPacket, utf8 } from "./codec/mod.ts";
import type { Input } from "./input.ts";
import type { Outputs } from "./output.ts";
import { gossipProfiles } from "./settings.ts";
import { step } from "./step.ts";
import { Swim } from "./swim.ts";

/** Returns a newly started member that knows no other members. */
function alone(): { take(input: Input, nowMs: number): Outputs } {
  let state = 1;
  const next = () => (state = (state * 48_271) % 0x7fff_ffff) / 0x7fff_ffff;
  const swim = new Swim({
    name: "m1",
    address: { bytes: Uint8Array.of(10, 0, 0, 1), port: 7946 },
    random: { next, bytes: (count) => Uint8Array.from({ length: count }, () => next() * 256) },
    settings: gossipProfiles.lan,
  });
  step(swim, { kind: "start", meta: utf8("v1") }, 0);
  return { take: (input, nowMs) => step(swim, input, nowMs) };
}

/** Returns a packet with another member's `alive` message. */
function hello(): Input {
  const message = encodePacketMessage({
    type: "alive",
    incarnation: 1,
    node: "m2",
    addr: Uint8Array.of(10, 0, 0, 2),
    port: 7946,
    meta: noBytes,
    vsn: Uint8Array.of(1, 5, 2, 0, 0, 0),
  });
  const from = { host: "10.0.0.2", port: 7946 };
  return { kind: "packet", from, bytes: sealPacket(message, { label: noBytes }) };
}

const gossip: Input = { kind: "timer", timer: { kind: "gossip" } };
const hasRounds = ({ schedules }: Outputs) =>
  schedules.some(({ timer }) => timer.kind === "gossip");

Deno.test("gossip rounds pause while there are no other members, and resume when a member joins", () => {
  const member = alone();
  assert.equal(hasRounds(member.take(gossip, 200)), false);
  assert.equal(hasRounds(member.take(hello(), 5_000)), true);
  const round = member.take(gossip, 5_200);
  assert.equal(round.sends.length, 1, "what waited is told");
  assert.equal(hasRounds(round), true);
});

Deno.test("a lone member schedules no periodic rounds, and probes a new member within a second", () => {
  const member = alone();
  const kinds = ({ schedules }: Outputs) => schedules.map(({ timer }) => timer.kind).sort();
  assert.deepEqual(kinds(member.take(gossip, 200)), []);
  const met = member.take(hello(), 3_600_000);
  assert.deepEqual(kinds(met), ["gossip", "probe", "pushPull"]);
  const probe = met.schedules.find(({ timer }) => timer.kind === "probe")!;
  assert.ok(probe.atMs >= 3_600_000 && probe.atMs <= 3_601_000, `probes at ${probe.atMs}`);
});
