import { deepEqual, rejects } from "node:assert/strict";
import { VirtualClock } from "../sim/virtual_clock.ts";
import { Mutex } from "./mutex.ts";

Deno.test("a mutex runs work in order, continues after a failure, and runs different keys concurrently", async () => {
  const clock = new VirtualClock();
  const mutex = new Mutex();
  const ended: string[] = [];
  const work = (name: string, ms: number) => async () => {
    await clock.sleep(ms);
    ended.push(`${name} ${clock.monotonicMs()}`);
    if (name === "first") throw new Error("failed");
  };
  const failure = rejects(mutex.run(work("first", 100)), /failed/);
  void mutex.run(work("second", 10));
  void mutex.run(work("other", 50), "key");
  await clock.run(mutex.idle());
  await failure;
  deepEqual(ended, ["other 50", "first 100", "second 110"]);
});
