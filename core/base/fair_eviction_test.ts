import assert from "node:assert/strict";
import { slotToEvict } from "./fair_eviction.ts";

Deno.test("slotToEvict() evicts the oldest slot of the client that holds the most slots", () => {
  const held = [[1, "10.0.0.2"], [2, "10.0.0.1"], [3, "10.0.0.1"], [4, "10.0.0.1"]] as const;
  assert.equal(slotToEvict(held, "10.0.0.3"), 2);
  assert.equal(slotToEvict(held, "10.0.0.2"), 2);
});

Deno.test("slotToEvict() evicts no slot if the newcomer would hold as many slots as any other client", () => {
  const held = [[1, "10.0.0.1"], [2, "10.0.0.1"], [3, "10.0.0.2"]] as const;
  assert.equal(slotToEvict(held, "10.0.0.1"), undefined);
  assert.equal(slotToEvict(held, "10.0.0.2"), undefined);
  assert.equal(slotToEvict([[1, "10.0.0.1"], [2, "10.0.0.2"]], "10.0.0.3"), undefined);
  assert.equal(slotToEvict([], "10.0.0.3"), undefined);
});

Deno.test("slotToEvict() treats an IPv6 /64 as one client, and an IPv4-mapped address as IPv4", () => {
  const held = [[1, "fd00::1"], [2, "fd00:0:0:0:a::b"], [3, "fd00::ffff:2"]] as const;
  assert.equal(slotToEvict(held, "fd00:0:0:1::1"), 1);
  assert.equal(slotToEvict(held, "fd00::9"), undefined);
  const mapped = [[1, "::ffff:10.0.0.1"], [2, "10.0.0.1"], [3, "::ffff:10.0.0.1"]] as const;
  assert.equal(slotToEvict(mapped, "10.0.0.2"), 1);
  assert.equal(slotToEvict(mapped, "10.0.0.1"), undefined);
});
