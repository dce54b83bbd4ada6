import { deepEqual, equal, rejects } from "node:assert/strict";
import { SharedRuns } from "./shared_runs.ts";

Deno.test("callers share a run, unless that run has begun or has another key", async () => {
  const runs = new SharedRuns<string, number>();
  const [begun, release] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()];
  let count = 0;
  const work = async () => {
    const number = ++count;
    begun.resolve();
    await release.promise;
    return number;
  };
  const early = [runs.run("a", work), runs.run("a", work)];
  await begun.promise;
  const late = [runs.run("a", work), runs.run("a", work)];
  equal(await runs.run("b", () => Promise.resolve(count)), 1);
  release.resolve();
  deepEqual(await Promise.all([...early, ...late]), [1, 1, 2, 2]);
  equal(await runs.run("a", work), 3);
});

Deno.test("a failed run rejects its own callers, and not those of the next run", async () => {
  const runs = new SharedRuns<string, string>();
  let next;
  const fail = () => {
    next = runs.run("a", () => Promise.resolve("done"));
    return Promise.reject(new Error("EIO"));
  };
  await Promise.all([rejects(runs.run("a", fail), /EIO/), rejects(runs.run("a", fail), /EIO/)]);
  equal(await next, "done");
});
