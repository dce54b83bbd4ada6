import assert from "node:assert/strict";
import * as fc from "fast-check";
import {
  alive,
  at,
  bytesOf,
  codes,
  dead,
  gossiped,
  kinds,
  MemberHarness,
  suspect,
} from "../../tests/support/gossip/member_harness.ts";
import { type Alive, utf8 } from "./codec/mod.ts";

Deno.test("an alive message for an unknown member adds the member and is rebroadcast", () => {
  const bench = new MemberHarness(1);
  const outputs = bench.hear(alive(3, 1, { meta: utf8("x") }));
  assert.deepEqual(kinds(outputs), ["joined"]);
  assert.deepEqual(gossiped(outputs, bench)[0], alive(3, 1, { meta: utf8("x") }));
});

Deno.test("an alive message is applied only if its incarnation is newer", () => {
  const bench = new MemberHarness(1);
  assert.deepEqual(kinds(bench.hear(alive(2, 1, { meta: utf8("x") }))), []);
  assert.deepEqual(kinds(bench.hear(alive(2, 2, { meta: utf8("x") }))), ["updated"]);
  assert.deepEqual(kinds(bench.hear(alive(2, 3, { meta: utf8("x") }))), []);
});

Deno.test("invalid or vetoed alive messages are rejected", () => {
  const bench = new MemberHarness(1, {
    vetoes: ({ name }) => name === "m7" ? "It is not ours" : undefined,
  });
  const refused = [
    alive(3, 1, { node: "" }),
    alive(3, 1, { addr: Uint8Array.of(1, 2, 3) }),
    alive(3, 1, { port: 70_000 }),
    alive(3, 1, { vsn: Uint8Array.of(0, 5, 2, 0, 0, 0) }),
    alive(3, 1, { vsn: Uint8Array.of(4, 3, 2, 0, 0, 0) }),
    alive(7),
  ];
  for (const message of refused) {
    const outputs = bench.hear(message);
    assert.deepEqual([kinds(outputs), codes(outputs)], [[], ["GOSSIP_REFUSED"]]);
  }
  assert.equal(bench.swim.members.size, 2);
});

Deno.test("the member table does not grow beyond membersMax", () => {
  const bench = new MemberHarness(2, { settings: { membersMax: 3 } });
  assert.deepEqual(codes(bench.hear(alive(4))), ["GOSSIP_REFUSED"]);
  assert.deepEqual(kinds(bench.hear(alive(3, 2, { meta: utf8("x") }))), ["updated"]);
});

Deno.test("a member's name can move to another address only if the member has left or has been dead for reclaimMs", () => {
  const elsewhere = alive(2, 5, { addr: bytesOf(77) });
  const bench = new MemberHarness(1, { settings: { reclaimMs: 10_000 } });
  assert.deepEqual(codes(bench.hear(elsewhere)), ["GOSSIP_NAME_TAKEN"]);
  bench.hear(dead(2));
  assert.deepEqual(codes(bench.hear(elsewhere)), ["GOSSIP_NAME_TAKEN"]);
  bench.nowMs += 10_000;
  assert.deepEqual(kinds(bench.hear(elsewhere)), ["joined"]);
  bench.hear(dead(2, 5, "m2"));
  assert.equal(bench.liveness(2), "left");
  assert.deepEqual(kinds(bench.hear(alive(2, 1))), ["joined"], "back with a lower incarnation");
  assert.deepEqual(bench.swim.members.get("m2")?.endpoint, at(2));
});

Deno.test("the 4-byte and 16-byte forms of an IPv4 address count as different, and are rebroadcast unchanged", () => {
  const bench = new MemberHarness(1);
  const mapped = Uint8Array.of(0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 255, 255, 10, 0, 0, 3);
  const outputs = bench.hear(alive(3, 1, { addr: mapped }));
  assert.deepEqual(bench.swim.members.get("m3")?.endpoint, at(3));
  assert.deepEqual((gossiped(outputs, bench)[0] as Alive).addr, mapped);
  assert.deepEqual(codes(bench.hear(alive(3, 2))), ["GOSSIP_NAME_TAKEN"]);
});

Deno.test("a suspect is declared dead when the suspicion times out, with the local member as the sender", () => {
  const bench = new MemberHarness(1);
  const outputs = bench.hear(suspect(2));
  assert.deepEqual(kinds(outputs), ["suspected"]);
  const { atMs } = outputs.schedules.find(({ timer }) => timer.kind === "suspicion")!;
  assert.equal(atMs, 4_000);
  bench.nowMs = atMs - 1;
  assert.deepEqual(kinds(bench.fire({ kind: "suspicion", member: "m2" })), []);
  const over = bench.fire({ kind: "suspicion", member: "m2" }, 1);
  assert.deepEqual(kinds(over), ["failed"]);
  bench.nowMs += 100;
  assert.ok(
    gossiped(over, bench).some((message) => message.type === "dead" && message.from === "m1"),
  );
});

Deno.test("a suspect can refute only with a higher incarnation", () => {
  const bench = new MemberHarness(1);
  bench.hear(suspect(2));
  assert.deepEqual(kinds(bench.hear(alive(2, 1))), []);
  assert.deepEqual(kinds(bench.hear(alive(2, 2))), ["recovered"]);
  assert.deepEqual(kinds(bench.fire({ kind: "suspicion", member: "m2" }, 60_000)), []);
  assert.equal(bench.liveness(2), "alive");
});

Deno.test("suspect and dead messages are ignored for unknown members and older incarnations", () => {
  const bench = new MemberHarness(1);
  bench.hear(alive(2, 5));
  for (const message of [suspect(8), dead(8), suspect(2, 4), dead(2, 4)]) {
    assert.deepEqual(kinds(bench.hear(message)), []);
  }
  assert.equal(bench.liveness(2), "alive");
});

Deno.test("a member refutes claims about itself by raising its incarnation", () => {
  for (
    const [message, incarnation] of [
      [suspect(1, 1), 2],
      [dead(1, 50), 51],
      [alive(1, 200, { meta: utf8("foreign") }), 201],
      [alive(1, 1, { meta: utf8("foreign") }), 2],
    ] as const
  ) {
    const bench = new MemberHarness(1);
    const outputs = bench.hear(message);
    const [answer] = gossiped(outputs, bench) as Alive[];
    assert.deepEqual([answer.node, answer.incarnation, answer.type], ["m1", incarnation, "alive"]);
    assert.deepEqual(answer.meta, utf8("v1"));
    assert.equal(bench.swim.awareness.score, 1);
    assert.equal(bench.liveness(1), "alive");
  }
});

Deno.test("a member does not refute its own alive message or claims about an older incarnation", () => {
  const bench = new MemberHarness(1);
  for (const message of [alive(1, 1, { meta: utf8("v1") }), suspect(1, 0), dead(1, 0)]) {
    bench.hear(message);
  }
  assert.equal(bench.swim.incarnation, 1);
});

Deno.test("a member does not wrap its incarnation around at the maximum value", () => {
  const bench = new MemberHarness(1);
  assert.deepEqual(codes(bench.hear(dead(1, 0xffff_ffff))), ["GOSSIP_REFUSED"]);
  assert.equal(bench.swim.incarnation, 1);
});

Deno.test("a member's final state does not depend on the order in which gossip arrives", async () => {
  const messages = fc.array(
    fc.record({
      type: fc.constantFrom("alive" as const, "suspect" as const, "dead" as const),
      incarnation: fc.integer({ min: 1, max: 4 }),
    }),
    { minLength: 1, maxLength: 8 },
  );
  await fc.assert(
    fc.property(
      messages,
      fc.iterator(fc.double({ min: 0, max: 0.999, noNaN: true }), { minLength: Infinity }),
      (list, draws) => {
        // As in memberlist, a suspect message about a dead member is ignored until the corresponding alive message
        // arrives.
        const deadFirst = Math.min(
          ...list.map(({ type, incarnation }) => type === "dead" ? incarnation : Infinity),
        );
        fc.pre(
          list.every(({ type, incarnation }) => type !== "suspect" || incarnation <= deadFirst),
        );
        const end = (order: typeof list) => {
          const bench = new MemberHarness(6);
          for (const { type, incarnation } of order) {
            bench.hear(
              type === "alive"
                ? alive(2, incarnation)
                : (type === "suspect" ? suspect : dead)(2, incarnation),
            );
          }
          const { liveness, incarnation } = bench.swim.members.get("m2")!;
          return { liveness, incarnation };
        };
        const shuffled = [...list, ...list];
        for (let i = shuffled.length - 1; i > 0; i--) {
          const j = Math.floor(draws.next().value! * (i + 1));
          [shuffled[i], shuffled[j]] = [shuffled[j], shuffled[i]];
        }
        assert.deepEqual(end(shuffled), end(list));
      },
    ),
    { numRuns: 60 },
  );
});
