import assert from "node:assert/strict";
import type { Observation } from "../readiness.ts";
import { CrashLoopTracker } from "./crash_loop_tracker.ts";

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

/** Starts an item at time 0 and applies one observation per second. Returns the tracker and the final time. */
function follow(seen: readonly Seen[]): { runs: CrashLoopTracker; nowMs: number } {
  const runs = new CrashLoopTracker();
  runs.started("web-0", 0);
  seen.forEach((each, second) => runs.observe("web-0", each, second * 1_000));
  return { runs, nowMs: (seen.length - 1) * 1_000 };
}

Deno.test("uptime is measured from the start of the current process, not from the first start", () => {
  const one = follow([up(10), up(10), up(10)]);
  assert.equal(one.runs.uptimeMs("web-0", one.nowMs), 2_000);
  const another = follow([up(10), restarting(1), up(11, 1), up(11, 1)]);
  assert.equal(another.runs.uptimeMs("web-0", another.nowMs), 1_000);
  const down = follow([up(10), restarting(1)]);
  assert.equal(down.runs.uptimeMs("web-0", down.nowMs), 0);
});

Deno.test("the exit count includes restarts by the service manager, even if the exit was not observed", () => {
  assert.equal(follow([up(10), up(10)]).runs.exitCount("web-0"), 0);
  assert.equal(
    follow([up(10), restarting(1), up(11, 1), restarting(2)]).runs.exitCount("web-0"),
    2,
  );
  assert.equal(follow([up(10), up(13, 3)]).runs.exitCount("web-0"), 3);
  assert.equal(follow([restarting(1), up(11, 1), restarting(2)]).runs.exitCount("web-0"), 2);
});

Deno.test("a change of the main process during a start is not an exit", () => {
  const launching = (pid, restarts) => ({ phase: "starting", attributes: { pid, restarts } });
  assert.equal(follow([launching(9, 0), up(10, 0)]).runs.exitCount("web-0"), 0);
  const { runs, nowMs } = follow([up(10, 0), restarting(0), launching(11, 1), up(12, 1)]);
  assert.equal(runs.exitCount("web-0"), 1);
  assert.equal(runs.recoveredInMs("web-0", nowMs), 0);
  assert.equal(follow([launching(9, 0), launching(11, 1)]).runs.exitCount("web-0"), 1);
});

Deno.test("an exit that is observed before the service manager counts it is counted only once", () => {
  assert.equal(follow([up(10), restarting(0), up(11, 1)]).runs.exitCount("web-0"), 1);
  assert.equal(
    follow([up(10, 0), restarting(0), restarting(0), restarting(1)]).runs.exitCount("web-0"),
    1,
  );
  assert.equal(follow([up(10, 0), restarting(0), up(12, 2)]).runs.exitCount("web-0"), 2);
  assert.equal(
    follow([up(10), restarting(0), up(11, 1), restarting(1)]).runs.exitCount("web-0"),
    2,
  );
});

Deno.test("exits are counted from pid changes if there is no restart count from a service manager", () => {
  assert.equal(follow([up(10), up(11), up(11), up(12)]).runs.exitCount("web-0"), 2);
});

Deno.test("the exit count survives restarts by the agent, and is reset by a requested start", () => {
  const { runs } = follow([up(10), failed]);
  runs.started("web-0", 2_000, true);
  runs.observe("web-0", up(11), 2_000);
  runs.observe("web-0", failed, 3_000);
  assert.equal(runs.exitCount("web-0"), 2);
  runs.started("web-0", 4_000);
  runs.observe("web-0", up(12), 4_000);
  assert.equal(runs.exitCount("web-0"), 0);
});

Deno.test("the exit count is reset after a minute of uptime, and ignores the service manager's earlier restarts", () => {
  const runs = new CrashLoopTracker();
  runs.observe("web-0", up(10, 40), 0);
  runs.observe("web-0", restarting(41), 100_000);
  runs.observe("web-0", up(11, 41), 101_000);
  runs.observe("web-0", restarting(42), 200_000);
  assert.equal(runs.exitCount("web-0"), 1);
});

Deno.test("exits at long intervals do not accumulate, because a restart policy can run a program periodically", () => {
  const runs = new CrashLoopTracker();
  runs.started("web-0", 0);
  for (let run = 0; run < 10; run++) {
    runs.observe("web-0", up(10 + run, run), run * 20_000);
    runs.observe("web-0", restarting(run + 1), run * 20_000 + 100);
    assert.equal(runs.exitCount("web-0"), 1);
  }
});

Deno.test("an item is in a crash loop after three exits, until it has stayed up for a while", () => {
  const { runs } = follow([up(10), restarting(1), up(11, 1), restarting(2), up(12, 2)]);
  assert.equal(runs.isLooping("web-0", 4_000), false);
  runs.observe("web-0", restarting(3), 5_000);
  assert.equal(runs.isLooping("web-0", 5_000), true);
  assert.match(runs.describeExits("web-0")!, /exit code 1. It has exited 3 times/);
  runs.observe("web-0", up(13, 3), 6_000);
  assert.equal(runs.isLooping("web-0", 6_000), true, "it runs for the moment");
  assert.equal(runs.isLooping("web-0", 11_000), false);
});

/** Observes three runs of a program as systemd reports them, and then the start of the fourth. */
function threeRuns(
  exitCode: number,
  uptimeMs: number,
  pauseMs: number,
): { runs: CrashLoopTracker; nowMs: number } {
  const runs = new CrashLoopTracker();
  runs.started("web-0", 0);
  let nowMs = 0;
  for (let run = 0; run < 3; run++, nowMs += pauseMs) {
    runs.observe("web-0", up(10 + run, run), nowMs);
    nowMs += uptimeMs;
    runs.observe("web-0", { phase: "degraded", attributes: { restarts: run } }, nowMs);
    runs.observe("web-0", { ...restarting(run + 1), ended: { how: "It ended", exitCode } }, nowMs);
    runs.observe(
      "web-0",
      { phase: "starting", attributes: { restarts: run + 1 } },
      nowMs + pauseMs,
    );
  }
  runs.observe("web-0", up(13, 3), nowMs);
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
    assert.equal(runs.exitCount("web-0"), 3);
    assert.equal(runs.isLooping("web-0", nowMs + Math.min(uptimeMs, 59_000)), true);
    assert.equal(runs.isLooping("web-0", nowMs + 60_000), false);
  }
});

Deno.test("isLooping() ignores periodic clean exits, and crashes that are ten minutes of uptime apart", () => {
  for (const { runs, nowMs } of [threeRuns(0, 100, 20_000), threeRuns(1, 600_000, 1_000)]) {
    assert.equal(runs.isLooping("web-0", nowMs), false);
  }
});

Deno.test("startedInMs() rounds a tiny floating-point remainder up to one millisecond", () => {
  const runs = new CrashLoopTracker();
  const [startedMs, nowMs] = [66_000.1, 66_300.1 - 1e-11];
  runs.started("web-0", startedMs);
  runs.observe("web-0", up(1), startedMs);
  assert(300 - (nowMs - startedMs) > 0);
  assert.equal(runs.startedInMs("web-0", nowMs), 1);
});

Deno.test("the restart count includes restarts by the service manager and by the agent since the last requested start", () => {
  assert.equal(follow([up(10), up(10)]).runs.restarts("web-0"), 0);
  const { runs, nowMs } = follow([up(10), restarting(1), up(11, 1), restarting(2), failed]);
  assert.equal(runs.restarts("web-0"), 2);
  runs.started("web-0", nowMs, true);
  assert.equal(runs.restarts("web-0"), 3);
  runs.started("web-0", nowMs);
  assert.equal(runs.restarts("web-0"), 0);
  const next = new CrashLoopTracker();
  next.resume("web-0", 7);
  next.observe("web-0", up(12), nowMs);
  next.started("web-0", nowMs, true);
  assert.equal(next.restarts("web-0"), 8);
});
