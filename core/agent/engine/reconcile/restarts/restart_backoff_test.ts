import assert from "node:assert/strict";
import { RestartBackoff } from "./restart_backoff.ts";

Deno.test("the restart backoff doubles after each restart, up to a minute", () => {
  const backoff = new RestartBackoff();
  const waits: number[] = [];
  let nowMs = 0;
  for (let round = 0; round < 8; round++) {
    const held = backoff.failed("web-0", 1, nowMs);
    waits.push(held?.waitMs ?? 0);
    nowMs += held?.waitMs ?? 0;
    assert.equal(backoff.failed("web-0", 1, nowMs), undefined);
    backoff.restarted("web-0", nowMs);
  }
  assert.deepEqual(waits, [1_000, 2_000, 4_000, 8_000, 16_000, 32_000, 60_000, 60_000]);
});

Deno.test("a new generation resets the restart backoff", () => {
  const backoff = new RestartBackoff();
  backoff.failed("web-0", 1, 0);
  for (let round = 0; round < 5; round++) backoff.restarted("web-0", 0);
  assert.equal(backoff.failed("web-0", 2, 0)?.waitMs, 1_000);
});

Deno.test("an item's restart delay applies after each exit", () => {
  const backoff = new RestartBackoff();
  const pace = { delayMs: 5_000 };
  assert.equal(backoff.failed("web-0", 1, 0, pace)?.waitMs, 5_000);
  assert.equal(backoff.failed("web-0", 1, 5_000, pace), undefined);
  backoff.restarted("web-0", 5_000);
  assert.equal(backoff.failed("web-0", 1, 30_000, pace)?.waitMs, 5_000);
  assert.equal(backoff.failed("web-0", 1, 35_000, pace), undefined);
});

Deno.test("an item that reaches its restart limit is not restarted until the next generation", () => {
  const backoff = new RestartBackoff();
  const limit = { source: 'policy "calm"', starts: 3, withinMs: 60_000, isCounted: false };
  const pace = { delayMs: 0, limit };
  let starts = 1;
  let nowMs = 0;
  for (; nowMs < 20_000; nowMs += 500) {
    const held = backoff.failed("web-0", 1, nowMs, pace);
    if (held && held.waitMs === undefined) break;
    if (held) continue;
    backoff.restarted("web-0", nowMs);
    starts++;
  }
  assert.equal(starts, 3);
  const late = backoff.failed("web-0", 1, nowMs + 3_600_000, pace);
  assert.deepEqual(late, {
    code: "WAIT_RESTART_LIMIT",
    why: 'policy "calm" allows 3 starts within 1m',
  });
  assert.equal(backoff.failed("web-0", 2, nowMs + 3_600_000, pace), undefined);
});

Deno.test("the restart limit counts only the starts within the policy's time window", () => {
  const backoff = new RestartBackoff();
  const limit = { source: 'policy "calm"', starts: 2, withinMs: 10_000, isCounted: false };
  for (let nowMs = 0; nowMs < 200_000; nowMs += 20_000) {
    const held = backoff.failed("web-0", 1, nowMs, { limit });
    assert.notEqual(held && held.waitMs === undefined, true);
    backoff.restarted("web-0", nowMs + 1_000);
  }
});

Deno.test("a failed unit counts as having reached its restart limit if the service manager enforces the limit", () => {
  const limit = { source: 'policy "calm"', starts: 9, withinMs: 10_000, isCounted: true };
  const held = new RestartBackoff().failed("web-0", 1, 0, { limit });
  assert.deepEqual(held, {
    code: "WAIT_RESTART_LIMIT",
    why: 'policy "calm" allows 9 starts within 10s',
  });
});

Deno.test("the restart backoff is reset after a minute of readiness, even if readiness was reported only once", () => {
  const backoff = new RestartBackoff();
  let nowMs = 0;
  for (let fall = 0; fall < 10; fall++) {
    nowMs += backoff.failed("web-0", 1, nowMs)?.waitMs ?? 0;
    assert.equal(backoff.failed("web-0", 1, nowMs), undefined);
    assert.equal(backoff.restarted("web-0", nowMs), 1, "each time as if it were the first");
    backoff.ready("web-0", nowMs);
    nowMs += 61_000;
  }
});

Deno.test("keepOnly() resets the restart backoff of items that the service does not have any more", () => {
  const backoff = new RestartBackoff();
  for (const id of ["web-0", "web-1"]) {
    backoff.failed(id, 1, 0);
    for (let round = 0; round < 5; round++) backoff.restarted(id, 0);
  }
  backoff.keepOnly(new Set(["web-0"]));
  assert.equal(backoff.failed("web-0", 1, 0)?.waitMs, 32_000);
  assert.equal(backoff.failed("web-1", 1, 0)?.waitMs, 1_000);
});
