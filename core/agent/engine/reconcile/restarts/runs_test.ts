import assert from "node:assert/strict";
import type { Observation } from "../readiness.ts";
import { Runs } from "./runs.ts";

type Seen = Pick<Observation, "phase" | "why" | "ended" | "attributes">;

const up = (pid: number, restarts?: number): Seen => ({
  phase: "ready",
  attributes: { pid, ...(restarts !== undefined && { restarts }) },
});
const restarting = (restarts: number): Seen => ({
  phase: "starting",
  why: "It ended with exit code 1",
  attributes: { restarts },
});
const failed: Seen = { phase: "failed", attributes: {} };

/** Starts an item at 0, sees it every second, and returns what is known of it then. */
function follow(seen: readonly Seen[]): { runs: Runs; nowMs: number } {
  const runs = new Runs();
  runs.started("web-0", 0);
  seen.forEach((each, second) => runs.seen("web-0", each, second * 1_000));
  return { runs, nowMs: (seen.length - 1) * 1_000 };
}

Deno.test("lastedMs() counts from the start of the process that runs, not from the first of them", () => {
  const one = follow([up(10), up(10), up(10)]);
  assert.equal(one.runs.lastedMs("web-0", one.nowMs), 2_000);
  const another = follow([up(10), restarting(1), up(11, 1), up(11, 1)]);
  assert.equal(another.runs.lastedMs("web-0", another.nowMs), 1_000);
  const down = follow([up(10), restarting(1)]);
  assert.equal(down.runs.lastedMs("web-0", down.nowMs), 0);
});

Deno.test("ends() counts what a service manager has started again, whether it was seen to end or not", () => {
  assert.equal(follow([up(10), up(10)]).runs.ends("web-0"), 0);
  assert.equal(follow([up(10), restarting(1), up(11, 1), restarting(2)]).runs.ends("web-0"), 2);
  assert.equal(follow([up(10), up(13, 3)]).runs.ends("web-0"), 3);
  assert.equal(follow([restarting(1), up(11, 1), restarting(2)]).runs.ends("web-0"), 2);
});

Deno.test("ends() counts once what is seen to end before its manager counts it", () => {
  assert.equal(follow([up(10), restarting(0), up(11, 1)]).runs.ends("web-0"), 1);
  assert.equal(
    follow([up(10, 0), restarting(0), restarting(0), restarting(1)]).runs.ends("web-0"),
    1,
  );
  assert.equal(follow([up(10, 0), restarting(0), up(12, 2)]).runs.ends("web-0"), 2);
  assert.equal(follow([up(10), restarting(0), up(11, 1), restarting(1)]).runs.ends("web-0"), 2);
});

Deno.test("ends() counts by pids where nobody else does", () => {
  assert.equal(follow([up(10), up(11), up(11), up(12)]).runs.ends("web-0"), 2);
});

Deno.test("ends() goes on over the agent's own restarts, and begins anew with a start that was asked for", () => {
  const { runs } = follow([up(10), failed]);
  runs.started("web-0", 2_000, true);
  runs.seen("web-0", up(11), 2_000);
  runs.seen("web-0", failed, 3_000);
  assert.equal(runs.ends("web-0"), 2);
  runs.started("web-0", 4_000);
  runs.seen("web-0", up(12), 4_000);
  assert.equal(runs.ends("web-0"), 0);
});

Deno.test("ends() forgets what was before a minute without an end, and takes no old count for news", () => {
  const runs = new Runs();
  runs.seen("web-0", up(10, 40), 0);
  runs.seen("web-0", restarting(41), 100_000);
  runs.seen("web-0", up(11, 41), 101_000);
  runs.seen("web-0", restarting(42), 200_000);
  assert.equal(runs.ends("web-0"), 1);
});

Deno.test("ends() counts nothing together that ends at intervals, as a restart policy can ask for", () => {
  const runs = new Runs();
  runs.started("web-0", 0);
  for (let run = 0; run < 10; run++) {
    runs.seen("web-0", up(10 + run, run), run * 20_000);
    runs.seen("web-0", restarting(run + 1), run * 20_000 + 100);
    assert.equal(runs.ends("web-0"), 1);
  }
});

Deno.test("isLooping() is said of what has ended three times, until it has run for a while", () => {
  const { runs } = follow([up(10), restarting(1), up(11, 1), restarting(2), up(12, 2)]);
  assert.equal(runs.isLooping("web-0", 4_000), false);
  runs.seen("web-0", restarting(3), 5_000);
  assert.equal(runs.isLooping("web-0", 5_000), true);
  assert.match(runs.tell("web-0")!, /exit code 1. It has ended 3 times/);
  runs.seen("web-0", up(13, 3), 6_000);
  assert.equal(runs.isLooping("web-0", 6_000), true, "it runs for the moment");
  assert.equal(runs.isLooping("web-0", 11_000), false);
});

/** Observes three runs of a program as systemd reports them, and then the start of the fourth. */
function threeRuns(
  exitCode: number,
  uptimeMs: number,
  pauseMs: number,
): { runs: Runs; nowMs: number } {
  const runs = new Runs();
  runs.started("web-0", 0);
  let nowMs = 0;
  for (let run = 0; run < 3; run++, nowMs += pauseMs) {
    runs.seen("web-0", up(10 + run, run), nowMs);
    nowMs += uptimeMs;
    runs.seen("web-0", { phase: "degraded", attributes: { restarts: run } }, nowMs);
    runs.seen("web-0", { ...restarting(run + 1), ended: { how: "It ended", exitCode } }, nowMs);
    runs.seen("web-0", { phase: "starting", attributes: { restarts: run + 1 } }, nowMs + pauseMs);
  }
  runs.seen("web-0", up(13, 3), nowMs);
  return { runs, nowMs };
}

Deno.test("isLooping() detects repeated crashes whatever the restart delay, and counts each once", () => {
  for (
    const [uptimeMs, pauseMs] of [[100, 20_000], [100, 3_600_000], [30_000, 1_000], [
      300_000,
      1_000,
    ]]
  ) {
    const { runs, nowMs } = threeRuns(1, uptimeMs, pauseMs);
    assert.equal(runs.ends("web-0"), 3);
    assert.equal(runs.isLooping("web-0", nowMs + Math.min(uptimeMs, 59_000)), true);
    assert.equal(runs.isLooping("web-0", nowMs + 60_000), false);
  }
});

Deno.test("isLooping() ignores periodic clean exits, and crashes that are ten minutes of uptime apart", () => {
  for (const { runs, nowMs } of [threeRuns(0, 100, 20_000), threeRuns(1, 600_000, 1_000)]) {
    assert.equal(runs.isLooping("web-0", nowMs), false);
  }
});

Deno.test("startedInMs() is a time that a clock can show, also where rounding leaves a rest", () => {
  const runs = new Runs();
  const [startedMs, nowMs] = [66_000.1, 66_300.1 - 1e-11];
  runs.started("web-0", startedMs);
  runs.seen("web-0", up(1), startedMs);
  assert(300 - (nowMs - startedMs) > 0);
  assert.equal(runs.startedInMs("web-0", nowMs), 1);
});

Deno.test("restarts() counts what was started again, by its manager or by the agent, since it was started as asked", () => {
  assert.equal(follow([up(10), up(10)]).runs.restarts("web-0"), 0);
  const { runs, nowMs } = follow([up(10), restarting(1), up(11, 1), restarting(2), failed]);
  assert.equal(runs.restarts("web-0"), 2);
  runs.started("web-0", nowMs, true);
  assert.equal(runs.restarts("web-0"), 3);
  runs.started("web-0", nowMs);
  assert.equal(runs.restarts("web-0"), 0);
  const next = new Runs();
  next.resume("web-0", 7);
  next.seen("web-0", up(12), nowMs);
  next.started("web-0", nowMs, true);
  assert.equal(next.restarts("web-0"), 8);
});
