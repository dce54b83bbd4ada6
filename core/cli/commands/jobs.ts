import type { Client, JobRunView, JobView } from "../../api/mod.ts";
import { fail, formatDurationMs, formatServiceRef } from "../../base/mod.ts";
import { type OutputFlags, parseRef, type WatchFlags } from "../flags.ts";
import type { JobListFlags, RunJobFlags } from "../job_routes.ts";
import { printData } from "../render/output.ts";
import { ago } from "../render/times.ts";
import type { ServiceFlags } from "../service_flags.ts";
import { showRows } from "../show_rows.ts";
import type { Surroundings } from "../surroundings.ts";
import { untilInterrupted, withAgent } from "../with_agent.ts";
import { scopeOf } from "./inventory.ts";

const lookEveryMs = 500;

/** If a run has not started after this time, the command reports that the run is blocked and stops waiting. */
const beginMsMax = 15_000;

export async function listJobs(
  it: Surroundings,
  flags: JobListFlags,
  service?: string,
): Promise<void> {
  const query = scopeOf(flags, service);
  await showRows(it, flags, (client) => client.call("jobs", { query }), {
    plural: "jobs",
    first: `To make one, set "schedule" of a node in a template: ${it.program} type show Process`,
    name: (row) => `${formatServiceRef(row.ref)} ${row.job}`,
    columns: [
      { title: "SERVICE", of: (row) => formatServiceRef(row.ref) },
      { title: "JOB", of: (row) => row.job },
      { title: "SCHEDULE", of: (row) => row.schedule },
      { title: "HOST", of: (row) => row.host },
      { title: "LAST", of: (row) => row.last ? `${ago(row.last.begun, it.nowMs())} ago` : "never" },
      { title: "RESULT", of: (row) => row.last ? resultOf(row.last) : "" },
      { title: "TOOK", of: (row) => row.last ? tookOf(row.last) : "" },
      { title: "NEXT", of: (row) => nextOf(row, it.nowMs()) },
    ],
  });
}

export async function showRuns(
  it: Surroundings,
  flags: ServiceFlags & OutputFlags & WatchFlags,
  service: string,
  job: string,
): Promise<void> {
  const path = pathOf(flags, service, job);
  await showRows(it, flags, (client) => client.call("jobRuns", { path }), {
    plural: "runs",
    name: (row) => String(row.number),
    columns: [
      { title: "RUN", of: (row) => String(row.number) },
      { title: "DUE", of: (row) => secondOf(row.due) },
      { title: "BEGUN", of: (row) => secondOf(row.begun) },
      { title: "TOOK", of: tookOf },
      { title: "RESULT", of: resultOf },
      { title: "HOST", of: (row) => row.host },
      { title: "BY", of: (row) => row.by },
      { title: "NOTE", sparse: true, of: noteOf },
    ],
  });
}

/** Starts a run of a job and prints the run's number. With `--wait`, exits with 1 if the run fails. */
export async function runJob(
  it: Surroundings,
  flags: RunJobFlags,
  service: string,
  job: string,
): Promise<number> {
  const path = pathOf(flags, service, job);
  return await withAgent(it, flags, async (client) => {
    const { request, ...asked } = await client.call("runJob", { path });
    const name = `${service} ${asked.job}`;
    const begun = await follow(it, client, path, {
      isMeant: (run) => run.request === request,
      isDone: () => true,
      withinMs: beginMsMax,
    });
    if (begun === "interrupted") return 130;
    if (begun === undefined) {
      it.stderr.write(
        `${asked.job} has not begun on host "${asked.host}" yet. It begins as soon as it can; see: khutulun why ${service}\n`,
      );
      if (!flags.wait) return 0;
    } else if (isForPeople(flags)) {
      it.stdout.write(`Run ${begun.number} of ${asked.job} has begun on host "${asked.host}"\n`);
    }
    if (!flags.wait) {
      if (begun && !isForPeople(flags)) await printData(it, formatOf(flags), begun);
      return 0;
    }
    const ended = await follow(it, client, path, {
      isMeant: (run) => run.request === request,
      isDone: (run) => run.result !== "running",
      withinMs: flags.timeout,
    });
    if (ended === "interrupted") {
      it.stderr.write(`It runs on. To cancel it: khutulun job cancel ${name}\n`);
      return 130;
    }
    if (ended === undefined) {
      fail("CLI_TIMEOUT", {
        what: `${asked.job} has not ended after ${formatDurationMs(flags.timeout)}`,
        fix: `It runs on. See: khutulun job history ${name}`,
      });
    }
    if (isForPeople(flags)) {
      it.stdout.write(
        `Run ${ended.number} of ${asked.job}: ${resultOf(ended)} after ${tookOf(ended)}\n`,
      );
    } else await printData(it, formatOf(flags), ended);
    if (ended.result === "succeeded") return 0;
    it.stderr.write(`See its log: khutulun service logs ${name} --run ${ended.number}\n`);
    return 1;
  });
}

export async function cancelJob(
  it: Surroundings,
  flags: ServiceFlags & OutputFlags,
  service: string,
  job: string,
): Promise<void> {
  const path = pathOf(flags, service, job);
  await withAgent(it, flags, async (client) => {
    const run = await client.call("cancelJob", { path });
    const ended = await follow(it, client, path, {
      isMeant: ({ number }) => number === run.number,
      isDone: ({ result }) => result !== "running",
      withinMs: beginMsMax,
    });
    if (ended === "interrupted") return;
    if (!isForPeople(flags)) return await printData(it, formatOf(flags), ended ?? run);
    it.stdout.write(
      ended
        ? `Run ${run.number} of ${job}: ${resultOf(ended)}\n`
        : `Run ${run.number} of ${job} is being ended: it may take its stop_timeout\n`,
    );
  });
}

interface Awaited {
  readonly isMeant: (run: JobRunView) => boolean;
  readonly isDone: (run: JobRunView) => boolean;
  readonly withinMs: number;
}

/** Polls a job's runs until the matching run satisfies `isDone`. Returns `undefined` on timeout. */
async function follow(
  it: Surroundings,
  client: Client,
  path: ReturnType<typeof pathOf>,
  { isMeant, isDone, withinMs }: Awaited,
): Promise<JobRunView | "interrupted" | undefined> {
  const deadlineMs = it.monotonicMs() + withinMs;
  let found: JobRunView | undefined;
  const end = await untilInterrupted(it, async (signal) => {
    while (!signal.aborted && it.monotonicMs() < deadlineMs) {
      const run = (await client.call("jobRuns", { path }, signal)).find(isMeant);
      if (run && isDone(run)) {
        found = run;
        return;
      }
      await new Promise((resolve) => setTimeout(resolve, lookEveryMs));
    }
  });
  return end === "interrupted" ? end : found;
}

function pathOf(flags: ServiceFlags, service: string, job: string) {
  const ref = parseRef(service, flags.namespace);
  return { namespace: ref.namespace, name: ref.service, job };
}

function isForPeople({ output }: OutputFlags): boolean {
  return output !== "json" && output !== "yaml";
}

function formatOf({ output }: OutputFlags): "json" | "yaml" {
  return output === "yaml" ? "yaml" : "json";
}

function resultOf({ result, exit, signal }: JobRunView): string {
  if (result !== "failed") return result;
  if (exit !== undefined) return `failed (exit code ${exit})`;
  return signal === undefined ? result : `failed (signal ${signal})`;
}

function tookOf({ begun, ended }: JobRunView): string {
  if (ended === undefined) return "";
  return formatDurationMs(Math.max(0, Date.parse(ended) - Date.parse(begun)));
}

function noteOf({ why, leftOut, repeats, canceledBy }: JobRunView): string {
  const notes = [
    why,
    canceledBy && `Canceled by ${canceledBy}`,
    repeats !== undefined && `Repeats run ${repeats}`,
    leftOut !== undefined && `Stands for ${leftOut} more that were due`,
  ];
  return notes.filter(Boolean).join(". ");
}

function nextOf({ next, isStopped, schedule }: JobView, nowMs: number): string {
  if (isStopped) return "stopped";
  if (next === undefined) return schedule === "once" ? "at a new version" : "";
  return `in ${formatDurationMs(Math.max(1_000, Date.parse(next) - nowMs))}`;
}

/** Strips fractional seconds from an RFC 3339 time. */
function secondOf(at: string | undefined): string {
  return at?.replace(/\.\d+Z$/, "Z") ?? "";
}
