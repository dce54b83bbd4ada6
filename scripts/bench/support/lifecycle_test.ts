import assert from "node:assert/strict";
import { timeLifecycle, type Workload } from "./lifecycle.ts";

function recordingWorkload(log: string[], fault?: string): Workload {
  const record = (what: string) => {
    log.push(what);
    return what === fault ? Promise.reject(new Error(what)) : Promise.resolve();
  };
  return {
    create: (marks) => record(`create ${marks}`),
    settle: () => record("settle"),
    update: (marks) => record(`update ${marks}`),
    delete: () => record("delete"),
  };
}

function countingMarks(): () => Promise<string> {
  let count = 0;
  return () => Promise.resolve(`m${count++}`);
}

Deno.test("timeLifecycle() waits for readiness before updating, and deletes the workload once", async () => {
  const log: string[] = [];
  const times = await timeLifecycle(recordingWorkload(log), countingMarks(), { hasUpdate: true });
  assert.deepEqual(log, ["create m0", "settle", "update m1", "settle", "delete"]);
  assert.ok(times.ready >= times.run && times.update >= 0 && times.delete >= 0);
});

Deno.test("timeLifecycle() deletes a workload that failed to start", async () => {
  const log: string[] = [];
  const workload = recordingWorkload(log, "create m0");
  await assert.rejects(() => timeLifecycle(workload, countingMarks()), /create m0/);
  assert.deepEqual(log, ["create m0", "delete"]);
});
