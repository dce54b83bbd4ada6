import assert from "node:assert/strict";
import { VirtualClock } from "../../../sim/mod.ts";
import { announcesRestart } from "../members/heartbeat_words.ts";
import { stillMsMin } from "../members/liveness.ts";
import { heartbeatDuringUpgrade } from "./upgrade_heartbeat.ts";

/** Heartbeats in memory, of which every third cannot be written. */
function heartbeatsOf(clock: VirtualClock, first: string | undefined) {
  const written: number[] = [];
  let last = first;
  let tries = 0;
  const store = {
    heartbeat: () => Promise.resolve(last),
    beat: (host: string, sequence: number, words = "") => {
      if (++tries % 3 === 0) return Promise.reject(new Error("EIO"));
      last = `${host} ${sequence} ${words} now`;
      written.push(clock.monotonicMs());
      return Promise.resolve();
    },
  };
  return { store, written, last: () => last };
}

Deno.test("heartbeatDuringUpgrade() writes heartbeats often enough to prevent failover, until it is aborted", async () => {
  const clock = new VirtualClock();
  const { store, written, last } = heartbeatsOf(clock, "boot.life 7 now");
  const ended = new AbortController();
  const failures: string[] = [];
  const beating = heartbeatDuringUpgrade(
    { clock, store },
    "alpha",
    ended.signal,
    (error) => void failures.push((error as Error).message),
  );
  await clock.advance(60_000);
  const pauses = written.map((atMs, at) => atMs - (written[at - 1] ?? 0));
  assert(pauses.length > 10 && Math.max(...pauses) < stillMsMin, pauses.join());
  assert(announcesRestart(last()));
  assert.deepEqual([...new Set(failures)], ["EIO"]);
  ended.abort();
  await clock.run(beating);
  const beats = written.length;
  await clock.advance(10_000);
  assert.equal(written.length, beats);
});

Deno.test("heartbeatDuringUpgrade() does not create a missing heartbeat", async () => {
  const clock = new VirtualClock();
  const { store, written } = heartbeatsOf(clock, undefined);
  await clock.run(
    heartbeatDuringUpgrade({ clock, store }, "alpha", new AbortController().signal, assert.ifError),
  );
  assert.deepEqual(written, []);
});
