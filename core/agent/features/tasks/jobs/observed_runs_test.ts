import assert from "node:assert/strict";
import type { JobSpec } from "../../../../store/mod.ts";
import { nextRun } from "./next_run.ts";
import { endRunsOfEarlierBoots, recordRuns } from "./run_records.ts";
import { readJournal } from "./observed_runs.ts";

const ids = {
  starting: "7d4958e842da4a758f6c1cdc7b36dcc5",
  finished: "39f53479d3a045ac8e11786248231fbf",
  exited: "98e322203f7a4ed290d09fe03c09fe15",
  failedResult: "d9b373ed55a64feb8242e02dbe79a49c",
  failed: "be02cf6855d2428ba40df7e9d022f03d",
  stopping: "de5b426a63be47a7b6ac3eaac82e2f6f",
  stopped: "9d1aaa27d60140bd96365438aad20286",
};

const startMs = Date.UTC(2027, 0, 1, 3, 15);

/** Builds the output of `journalctl --reverse`, with one second between entries. */
function journal(...lines: readonly (readonly [keyof typeof ids, string, object?])[]): string {
  return lines.map(([kind, invocation, more], at) =>
    JSON.stringify({
      __REALTIME_TIMESTAMP: String((startMs + at * 1_000) * 1_000),
      MESSAGE_ID: ids[kind],
      INVOCATION_ID: invocation,
      _BOOT_ID: "b1",
      ...more,
    })
  ).reverse().join("\n");
}

const killed = { EXIT_CODE: "killed", EXIT_STATUS: "15" };

/**
 * The journal of systemd 252 and 257 for runs that succeeded, failed, timed out, were stopped, or are still running.
 */
const written = journal(
  ["starting", "good"],
  ["finished", "good"],
  ["starting", "bad"],
  ["exited", "bad", { EXIT_CODE: "exited", EXIT_STATUS: "3" }],
  ["failedResult", "bad", { UNIT_RESULT: "exit-code" }],
  ["failed", "bad"],
  ["starting", "late"],
  ["exited", "late", killed],
  ["failedResult", "late", { UNIT_RESULT: "timeout" }],
  ["failed", "late"],
  ["starting", "long"],
  ["exited", "long", killed],
  ["failedResult", "long", { UNIT_RESULT: "signal" }],
  ["stopped", "long"],
  ["starting", "now"],
);

const job: JobSpec = {
  epoch: 1,
  schedule: "*-*-* 03:15",
  version: "v1",
  at: new Date(startMs - 3 * 86_400_000).toISOString(),
  since: new Date(startMs - 2 * 86_400_000 + 1).toISOString(),
  zone: "UTC",
  runs: [],
};

const facts = { nowMs: startMs + 60_000, boot: "b-1", lastNumber: 7 };

Deno.test("job runs that happened while the agent was down are read from the journal", () => {
  const { runs } = recordRuns(job, readJournal(written), facts);
  assert.deepEqual(
    runs.map(({ number, result, exit, signal, by }) => [number, result, exit ?? signal, by]),
    [
      [8, "succeeded", 0, "schedule"],
      [9, "failed", 3, "systemctl"],
      [10, "failed", "TERM", "systemctl"],
      [11, "canceled", "TERM", "systemctl"],
      [12, "running", undefined, "systemctl"],
    ],
  );
  // Yesterday's run was missed, so one run replaces both yesterday's and today's.
  assert.deepEqual([runs[0].due, runs[0].leftOut], ["2026-12-31T03:15:00.000Z", 1]);
  assert.deepEqual(recordRuns({ ...job, runs }, readJournal(written), facts).runs, runs);
});

Deno.test("a job run that the kernel has killed for lack of memory has that reason", () => {
  const oom = { UNIT_RESULT: "oom-kill" };
  const seen = readJournal(journal(["starting", "one"], ["failedResult", "one", oom]));
  const [{ result, why }] = recordRuns(job, seen, facts).runs;
  assert.deepEqual([result, why], ["failed", "It ran out of memory"]);
});

Deno.test("a job run that a host shutdown has stopped counts as interrupted, and is repeated once", () => {
  const asked = { ...job, begins: { by: "schedule" } };
  const seen = readJournal(
    journal(["starting", "one"], ["exited", "one", killed], ["stopped", "one"]),
  );
  const before = recordRuns(asked, seen, { ...facts, boot: "b2" });
  assert.equal(before.runs[0].result, "interrupted");
  const options = { nowMs: facts.nowMs, remoteRuns: [], requests: [], hasTimers: true };
  const begins = nextRun(before, options);
  assert.deepEqual(begins, { by: "schedule", repeats: 8 });
  const again = readJournal(
    journal(["starting", "two"], ["exited", "two", killed], ["stopped", "two"]),
  );
  const after = recordRuns({ ...before, begins }, again, { ...facts, boot: "b2", lastNumber: 8 });
  assert.equal(nextRun(after, options), undefined);
});

Deno.test("a job run from an earlier boot that has no end in the journal counts as interrupted", () => {
  const seen = readJournal(journal(["starting", "one"]));
  const noted = endRunsOfEarlierBoots(recordRuns(job, seen, { ...facts, boot: "b2" }), "b2");
  assert.deepEqual(noted.runs.map(({ result }) => result), ["interrupted"]);
  assert.equal(endRunsOfEarlierBoots(recordRuns(job, seen, facts), "b1").runs[0].result, "running");
});

Deno.test("an interrupted job run is not repeated if an equivalent run has succeeded on another host", () => {
  const run = { version: job.version, boot: "b1", begun: job.at };
  for (
    const [schedule, why] of [["once", { by: "deploy" }], ["daily", {
      by: "schedule",
      due: job.at,
    }]] as const
  ) {
    const remoteRuns = [{ ...run, ...why, number: 2, result: "interrupted" }] as const;
    const repeats = (result: "succeeded" | "failed") =>
      nextRun({ ...job, schedule, runs: [{ ...run, ...why, number: 1, result }] }, {
        ...{ nowMs: facts.nowMs, remoteRuns, requests: [], hasTimers: true },
      })?.repeats;
    assert.deepEqual([repeats("succeeded"), repeats("failed")], [undefined, 2]);
  }
});

Deno.test("a process that is stopped in order to become a job has no start time", () => {
  const runs = readJournal(journal(["stopping", "old"], ["stopped", "old"], ["starting", "new"]));
  assert.deepEqual(runs.map(({ begunMs }) => begunMs), [undefined, startMs + 2_000]);
});
