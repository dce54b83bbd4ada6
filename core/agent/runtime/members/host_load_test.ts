import assert from "node:assert/strict";
import { VirtualClock } from "../../../sim/mod.ts";
import type { Membership } from "./membership.ts";
import { formatLoad, parseLoad } from "./host_load.ts";
import { HostLoads } from "./host_loads.ts";

const at = "2026-07-01T12:00:00.000Z";

Deno.test("parseLoad() parses the output of formatLoad(), and returns undefined for an incomplete load", () => {
  const load = { cpu: 0, memory: 0.312, disk: 1 };
  assert.deepEqual(parseLoad(`b1 7 ${formatLoad(load)} ${at}\n`), { ...load, memory: 0.31, at });
  const none = ["", `b1 7 ${at}\n`, `b1 7 cpu=0.10 memory=0.10 ${at}\n`];
  for (const text of [...none, `b1 7 cpu=NaN memory=0.10 disk=0.10 ${at}\n`]) {
    assert.equal(parseLoad(text), undefined, text);
  }
});

Deno.test("HostLoads omits hosts that are down, and caches heartbeats for a few seconds", async () => {
  const clock = new VirtualClock();
  const liveness = { a: "alive", b: "suspect", c: "dead", old: "alive" } as Record<string, string>;
  const reads: string[] = [];
  const heartbeat = (host: string) => {
    reads.push(host);
    const load = host === "old" ? "" : "cpu=0.50 memory=0.25 disk=0.10 ";
    return Promise.resolve(`b1 ${reads.length} ${load}${at}\n`);
  };
  const membership = { liveness: (host) => liveness[host] } as Pick<Membership, "liveness">;
  const loads = new HostLoads(clock, { heartbeat }, membership);
  const ask = async () => [...(await loads.of(Object.keys(liveness))).keys()];
  assert.deepEqual(await ask(), ["a", "b"]);
  assert.deepEqual(await ask(), ["a", "b"]);
  assert.deepEqual(reads.splice(0), ["a", "b", "old"]);
  await clock.advance(10_000);
  liveness.a = "dead";
  assert.deepEqual(await ask(), ["b"]);
  assert.deepEqual(reads, ["b", "old"]);
});
