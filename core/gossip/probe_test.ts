import assert from "node:assert/strict";
import {
  alive,
  at,
  bytesOf,
  codes,
  kinds,
  MemberHarness,
  sent,
  streamed,
  suspect,
} from "../../tests/support/gossip/member_harness.ts";
import { noBytes } from "./codec/mod.ts";

Deno.test("a probe pings one member per interval, and succeeds when the ack arrives", () => {
  const bench = new MemberHarness(1);
  bench.swim.awareness.add(3);
  const [{ to, messages: [ping] }] = sent(bench.probe());
  assert.equal(to, "10.0.0.2");
  assert.ok(ping.type === "ping" && ping.node === "m2" && ping.sourceNode === "m1");
  bench.nowMs += 30;
  bench.hear({ type: "ack", seqNo: ping.seqNo, payload: noBytes });
  assert.equal(bench.swim.probe, undefined);
  assert.equal(bench.swim.awareness.score, 2);
  assert.equal(bench.swim.members.get("m2")?.roundTripMs, 30);
  assert.deepEqual(sent(bench.fire({ kind: "probeTimeout", seqNo: ping.seqNo }, 470)), []);
});

Deno.test("a late ack triggers indirect pings and a TCP ping with the same sequence number", () => {
  const bench = new MemberHarness(5);
  const [{ messages: [ping] }] = sent(bench.probe());
  assert.ok(ping.type === "ping");
  const outputs = bench.fire({ kind: "probeTimeout", seqNo: ping.seqNo }, 500);
  const helpers = sent(outputs);
  assert.equal(helpers.length, 3);
  for (const { to, messages: [message] } of helpers) {
    assert.ok(message.type === "indirectPing" && message.nack && message.seqNo === ping.seqNo);
    assert.equal(message.node, ping.node);
    assert.notEqual(to, `10.0.0.${message.target[3]}`);
  }
  const [dial] = outputs.dials;
  assert.deepEqual(streamed(dial.bytes, "acceptor"), ping);
  assert.equal(dial.timeoutMs, 500);
});

Deno.test("a failed probe marks the member as suspect, and missing nacks raise the local health score", () => {
  const bench = new MemberHarness(5);
  const [{ messages: [ping] }] = sent(bench.probe());
  assert.ok(ping.type === "ping");
  bench.fire({ kind: "probeTimeout", seqNo: ping.seqNo }, 500);
  bench.hear({ type: "nack", seqNo: ping.seqNo });
  const outputs = bench.fire({ kind: "probeDeadline", seqNo: ping.seqNo }, 500);
  assert.deepEqual(kinds(outputs), ["suspected"]);
  assert.equal(bench.swim.awareness.score, 2, "two of three helpers sent no nack");
});

Deno.test("an ack over TCP keeps the member alive, and reports that UDP is blocked", () => {
  const bench = new MemberHarness(1);
  const [{ messages: [ping] }] = sent(bench.probe());
  assert.ok(ping.type === "ping");
  const { dials: [{ exchange }] } = bench.fire({ kind: "probeTimeout", seqNo: ping.seqNo }, 500);
  const wrong = { type: "ack", seqNo: ping.seqNo + 1, payload: noBytes } as const;
  bench.take({ kind: "answer", exchange: 999, message: wrong });
  const message = { type: "ack", seqNo: ping.seqNo, payload: noBytes } as const;
  assert.deepEqual(codes(bench.take({ kind: "answer", exchange, message })), [
    "GOSSIP_UNREACHABLE",
  ]);
  assert.deepEqual(kinds(bench.fire({ kind: "probeDeadline", seqNo: ping.seqNo }, 500)), []);
  assert.equal(bench.liveness(2), "alive");
});

Deno.test("a ping to a suspect carries the suspect message in the same packet", () => {
  const bench = new MemberHarness(1);
  bench.hear(suspect(2));
  bench.drain();
  const [{ messages }] = sent(bench.probe());
  assert.deepEqual(messages.map(({ type }) => type), ["ping", "suspect"]);
});

Deno.test("a higher local health score lengthens the probe deadline", () => {
  const bench = new MemberHarness(1);
  bench.swim.awareness.add(7);
  const outputs = bench.probe();
  const { atMs } = outputs.schedules.find(({ timer }) => timer.kind === "probeDeadline")!;
  assert.equal(atMs - bench.nowMs, 8_000);
});

Deno.test("an ack goes to the ping's source address if it has one, or else to the packet's sender", () => {
  const bench = new MemberHarness(1);
  const ping = { type: "ping", seqNo: 7, node: "m1", sourceNode: "m5" } as const;
  const given = bench.hear({ ...ping, sourceAddr: bytesOf(5), sourcePort: 80 });
  assert.deepEqual(given.sends[0].to, { host: "10.0.0.5", port: 80 });
  const absent = bench.hear({ ...ping, sourceAddr: noBytes, sourcePort: 0 });
  assert.deepEqual(absent.sends[0].to, at(99));
  assert.deepEqual(sent(absent)[0].messages, [{ type: "ack", seqNo: 7, payload: noBytes }]);
  const other = bench.hear({ ...ping, node: "m2", sourceAddr: noBytes, sourcePort: 0 });
  assert.deepEqual(other.sends, []);
});

Deno.test("an indirect ping relays the ack with the requester's sequence number, or sends a nack on timeout", () => {
  const bench = new MemberHarness(2);
  const request = {
    type: "indirectPing",
    seqNo: 70,
    target: bytesOf(3),
    port: 7946,
    node: "m3",
    nack: true,
    sourceAddr: bytesOf(2),
    sourcePort: 7946,
    sourceNode: "m2",
  } as const;
  const relay = () => {
    const [{ to, messages: [ping] }] = sent(bench.hear(request));
    assert.ok(ping.type === "ping" && ping.sourceNode === "m1" && to === "10.0.0.3");
    return ping.seqNo;
  };
  const answered = relay();
  const ack = bench.hear({ type: "ack", seqNo: answered, payload: noBytes });
  assert.deepEqual(sent(ack), [{
    to: "10.0.0.2",
    messages: [{ type: "ack", seqNo: 70, payload: noBytes }],
  }]);
  assert.deepEqual(sent(bench.fire({ kind: "relayTimeout", seqNo: answered }, 500)), []);
  const silent = relay();
  const nack = sent(bench.fire({ kind: "relayTimeout", seqNo: silent }, 500));
  assert.deepEqual(nack, [{ to: "10.0.0.2", messages: [{ type: "nack", seqNo: 70 }] }]);
  assert.deepEqual(sent(bench.hear({ type: "ack", seqNo: silent, payload: noBytes })), []);
});

Deno.test("the number of concurrent indirect pings is limited", () => {
  const bench = new MemberHarness(1);
  const request = {
    type: "indirectPing",
    seqNo: 1,
    target: bytesOf(3),
    port: 1,
    node: "",
    nack: true,
    sourceAddr: noBytes,
    sourcePort: 0,
    sourceNode: "",
  } as const;
  let count = 0;
  for (let i = 0; i < 2_000; i++) count += bench.hear(request).sends.length;
  assert.equal(count, 1_020);
});

Deno.test("probes get extra time for two minutes after many members have refuted a suspicion", () => {
  const cases = [[4, 0, 0], [9, 0, 5_000], [40, 0, 10_000], [40, 120_000, 0]];
  for (const [refuted, waitMs, extraMs] of cases) {
    const bench = new MemberHarness(49);
    for (let number = 2; number < 2 + refuted; number++) {
      for (const incarnation of [1, 2]) {
        bench.hear(suspect(number, incarnation));
        bench.hear(alive(number, incarnation + 1));
      }
    }
    bench.nowMs += waitMs;
    const delays = bench.probe().schedules.slice(-2).map(({ atMs }) => atMs - bench.nowMs);
    assert.deepEqual(delays, [500 + extraMs / 2, 1_000 + extraMs]);
    const { seqNo } = bench.swim.probe!;
    assert.deepEqual(kinds(bench.fire({ kind: "probeDeadline", seqNo }, delays[1])), ["suspected"]);
  }
});
