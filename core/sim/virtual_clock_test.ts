import assert from "node:assert/strict";
import { VirtualClock } from "./virtual_clock.ts";

Deno.test("run() simulates a day without real waiting, and fires timers in order of their due times", async () => {
  const clock = new VirtualClock();
  const seen: string[] = [];
  const after = async (ms: number, name: string) => {
    await clock.sleep(ms);
    seen.push(`${name}@${clock.monotonicMs()}`);
  };
  await clock.run(
    Promise.all([after(86_400_000, "day"), after(10, "a"), after(10, "b"), after(5, "c")]),
    100_000_000,
  );
  assert.deepEqual(seen, ["c@5", "a@10", "b@10", "day@86400000"]);
});

Deno.test("run() reports a deadlock if the work is pending and no timers are left", async () => {
  await assert.rejects(new VirtualClock().run(new Promise(() => {})), /deadlock/);
});

Deno.test("run() gives up after its limit of virtual time", async () => {
  const clock = new VirtualClock();
  const forever = (async () => {
    while (true) await clock.sleep(1_000);
  })();
  await assert.rejects(clock.run(forever, 10_000), /not done after 10000 ms/);
});

Deno.test("advance() throws on a livelock of timers that do not advance time", async () => {
  const clock = new VirtualClock();
  const lookAgain = async () => {
    for (;;) await clock.sleep(0);
  };
  await clock.advance(1_000);
  void lookAgain();
  await assert.rejects(clock.advance(1), /at 1000 ms livelock detected[^]*lookAgain/);
});

Deno.test("advance() does not report a livelock for many simultaneous timers or for a long polling loop", async () => {
  const clock = new VirtualClock({ idleTurns: 0 });
  let woken = 0;
  for (let one = 0; one < 10_000; one++) void clock.sleep(0).then(() => woken++);
  const look = async () => {
    for (; woken < 30_000; woken++) await clock.sleep(2);
  };
  void look();
  await clock.advance(60_000);
  assert.equal(woken, 30_000);
});

Deno.test("sleep() rejects with the signal's reason and leaves no timer", async () => {
  const clock = new VirtualClock();
  const abort = new AbortController();
  const slept = clock.sleep(1_000, abort.signal);
  clock.schedule(1, () => abort.abort(new Error("enough")));
  await assert.rejects(clock.run(slept), /enough/);
  await assert.rejects(clock.run(new Promise(() => {})), /deadlock/);
});

Deno.test("stepWall() changes only the wall time, and skewed() returns a clock with an offset wall time", () => {
  const clock = new VirtualClock({ startMs: 1_000 });
  clock.stepWall(-500);
  assert.deepEqual([clock.nowMs(), clock.monotonicMs()], [500, 0]);
  assert.equal(clock.skewed(60_000).nowMs(), 60_500);
});

Deno.test("advance() runs long promise chains to completion before the next timer fires", async () => {
  const clock = new VirtualClock();
  let links = 0;
  clock.schedule(5, async () => {
    for (; links < 10_000; links++) await undefined;
  });
  clock.schedule(6, () => assert.equal(links, 10_000));
  await clock.advance(6);
});
