import assert from "node:assert/strict";
import { VirtualClock } from "../../../sim/mod.ts";
import { Heartbeat } from "./heartbeat.ts";

Deno.test("heartbeats are written one at a time with distinct numbers, and the fence receives their start times", async () => {
  const clock = new VirtualClock();
  const written: number[] = [];
  const told: number[] = [];
  let atOnce = 0;
  const beat = async (_host: string, sequence: number) => {
    assert.equal(++atOnce, 1);
    await clock.sleep(100);
    atOnce--;
    if (sequence === 2) throw new Error("away");
    written.push(sequence);
  };
  const acknowledged = (beganMs: number) => Promise.resolve(void told.push(beganMs));
  const heartbeat = new Heartbeat({ clock, store: { beat } }, { acknowledged }, "alpha");
  const beats = Promise.allSettled([heartbeat.beat(), heartbeat.beat(), heartbeat.beat()]);
  const ends = (await clock.run(beats)).map(({ status }) => status);
  assert.deepEqual(ends, ["fulfilled", "rejected", "fulfilled"]);
  assert.deepEqual(written, [1, 3]);
  assert.deepEqual(told, [0, 200]);
  assert.equal(heartbeat.problem, undefined);
});

Deno.test("Heartbeat reports why the last write failed", async () => {
  const clock = new VirtualClock();
  let isFull = true;
  const beat = () => isFull ? Promise.reject(new Error("no room")) : Promise.resolve();
  const heartbeat = new Heartbeat({ clock, store: { beat } }, {
    acknowledged: () => Promise.resolve(),
  }, "alpha");
  await assert.rejects(heartbeat.beat());
  assert.match(JSON.stringify(heartbeat.problem), /no room/);
  isFull = false;
  await heartbeat.beat();
  await Promise.resolve();
  assert.equal(heartbeat.problem, undefined);
});

Deno.test("listeners learn whether each beat was acknowledged, until they unsubscribe", async () => {
  const clock = new VirtualClock();
  let sequence = 0;
  const beat = () => ++sequence === 2 ? Promise.reject(new Error("away")) : Promise.resolve();
  const acknowledged = () => Promise.resolve();
  const heartbeat = new Heartbeat({ clock, store: { beat } }, { acknowledged }, "alpha");
  const results: boolean[] = [];
  const unsubscribe = heartbeat.onBeat((isAcknowledged) => results.push(isAcknowledged));
  for (let beats = 0; beats < 3; beats++) await heartbeat.beat().catch(() => {});
  unsubscribe();
  await heartbeat.beat();
  assert.deepEqual(results, [true, false, true]);
});

Deno.test("after a restart is announced, every heartbeat contains the announcement", async () => {
  const clock = new VirtualClock();
  const written: (string | undefined)[] = [];
  const beat = (_host: string, _sequence: number, words?: string) =>
    Promise.resolve(void written.push(words));
  const acknowledged = () => Promise.resolve();
  const load = { cpu: 0.5, memory: 0.25, disk: 0 };
  const meter = { now: () => written.length < 2 ? load : undefined };
  const heartbeat = new Heartbeat({ clock, store: { beat } }, { acknowledged }, "alpha", { meter });
  await heartbeat.beat();
  await heartbeat.beatBeforeRestart();
  await heartbeat.beat();
  assert.deepEqual(written, [
    "cpu=0.50 memory=0.25 disk=0.00",
    "cpu=0.50 memory=0.25 disk=0.00 restarting",
    "restarting",
  ]);
});
