import type { JobRunView, JobView } from "../../../api/mod.ts";
import { formatDurationMs, formatServiceRef, message, suggest } from "../../../base/mod.ts";
import { showRows } from "../../client/show_rows.ts";
import { type Wait, waitAtMost, waitFor } from "../../client/wait.ts";
import { type AgentFlags, withAgent } from "../../client/with_agent.ts";
import type { CliEnvironment } from "../../environment.ts";
import type { NamespaceFlags, OutputFlags, WatchFlags } from "../../parser/flags.ts";
import type { ServiceFlags } from "../../parser/service_flags.ts";
import { listScope, parseRef } from "../../parser/service_ref.ts";
import { formatCount } from "../../render/count.ts";
import { printData } from "../../render/output.ts";
import { ago } from "../../render/times.ts";
import { withScope } from "../../render/suggested_commands.ts";

export type JobListFlags = AgentFlags & NamespaceFlags & OutputFlags & WatchFlags;

export type RunJobFlags = ServiceFlags & OutputFlags & {
  readonly wait?: boolean;
  readonly timeout: number;
};

/** If a run has not started after this time, the command reports that the run is blocked and stops waiting. */
const startTimeoutMs = 15_000;

export async function listJobs(
  env: CliEnvironment,
  flags: JobListFlags,
  service?: string,
): Promise<void> {
  const query = listScope(flags, service);
  await showRows(env, flags, (client) => client.call("jobs", { query }), {
    plural: "jobs",
    emptyHint: `To create one, set "schedule" on a node in a template: ${env.program} ${
      withScope(env, "type show Process")
    }`,
    name: (row) => `${formatServiceRef(row.ref)} ${row.job}`,
    columns: [
      { title: "SERVICE", of: (row) => formatServiceRef(row.ref) },
      { title: "JOB", of: (row) => row.job },
      { title: "SCHEDULE", of: (row) => row.schedule },
      { title: "HOST", of: (row) => row.host },
      {
        title: "LAST",
        of: (row) => row.last ? `${ago(row.last.begun, env.nowMs())} ago` : "never",
      },
      { title: "RESULT", of: (row) => row.last ? formatResult(row.last) : "" },
      { title: "TOOK", of: (row) => row.last ? formatRunDuration(row.last) : "" },
      { title: "NEXT", of: (row) => formatNextRun(row, env.nowMs()) },
    ],
  });
}

export async function showRuns(
  env: CliEnvironment,
  flags: ServiceFlags & OutputFlags & WatchFlags,
  service: string,
  job: string,
): Promise<void> {
  const path = jobPath(flags, service, job);
  await showRows(env, flags, (client) => client.call("jobRuns", { path }), {
    plural: "runs",
    name: (row) => String(row.number),
    columns: [
      { title: "RUN", of: (row) => String(row.number) },
      { title: "DUE", of: (row) => withoutFraction(row.due) },
      { title: "BEGUN", of: (row) => withoutFraction(row.begun) },
      { title: "TOOK", of: formatRunDuration },
      { title: "RESULT", of: formatResult },
      { title: "HOST", of: (row) => row.host },
      { title: "BY", of: (row) => row.by },
      { title: "NOTE", sparse: true, of: formatRunNotes },
    ],
  });
}

/** Starts a run of a job and prints the run's number. With `--wait`, exits with 1 if the run fails. */
export async function runJob(
  env: CliEnvironment,
  flags: RunJobFlags,
  service: string,
  job: string,
): Promise<number> {
  const path = jobPath(flags, service, job);
  const asked = await withAgent(env, flags, (client) => client.call("runJob", { path }));
  const serviceName = formatServiceRef({ namespace: path.namespace, service: path.name });
  const name = `${serviceName} ${asked.job}`;
  const isAsked = ({ request }: JobRunView): boolean => request === asked.request;
  const interrupted = (): string =>
    `The job keeps running. To cancel it: khutulun ${withScope(env, `job cancel ${name}`)}`;
  const begun = await waitAtMost(env, flags, Math.min(startTimeoutMs, flags.timeout), {
    step: findRun(path, isAsked),
    interrupted,
  });
  if (begun === undefined) {
    env.stderr.write(
      `${asked.job} has not started on host "${asked.host}" yet. It starts as soon as possible; see: khutulun ${
        withScope(env, `why ${serviceName}`)
      }\n`,
    );
  } else if (isTextOutput(flags)) {
    env.stdout.write(`Run ${begun.number} of ${asked.job} has started on host "${asked.host}"\n`);
  }
  if (!flags.wait) {
    if (begun && !isTextOutput(flags)) await printData(env, dataFormat(flags), begun);
    return 0;
  }
  const ended = await waitFor(env, flags, {
    step: findRun(path, (run) => isAsked(run) && run.result !== "running"),
    interrupted,
    unfinished: (when) => ({
      what: `${asked.job} has not finished ${when}`,
      fix: message("The job keeps running. See: ", suggest(`job history ${name}`)),
    }),
  });
  if (isTextOutput(flags)) {
    env.stdout.write(
      `Run ${ended.number} of ${asked.job}: ${formatResult(ended)} after ${
        formatRunDuration(ended)
      }\n`,
    );
  } else await printData(env, dataFormat(flags), ended);
  if (ended.result === "succeeded") return 0;
  env.stderr.write(
    `See its log: khutulun ${withScope(env, `service logs ${name} --run ${ended.number}`)}\n`,
  );
  return 1;
}

export async function cancelJob(
  env: CliEnvironment,
  flags: ServiceFlags & OutputFlags,
  service: string,
  job: string,
): Promise<void> {
  const path = jobPath(flags, service, job);
  const run = await withAgent(env, flags, (client) => client.call("cancelJob", { path }));
  const stopping =
    `Run ${run.number} of ${job} is being stopped, which can take up to its stop_timeout`;
  const ended = await waitAtMost(env, flags, startTimeoutMs, {
    step: findRun(path, ({ number, result }) => number === run.number && result !== "running"),
    interrupted: () => stopping,
  });
  if (!isTextOutput(flags)) return await printData(env, dataFormat(flags), ended ?? run);
  env.stdout.write(`${ended ? `Run ${run.number} of ${job}: ${formatResult(ended)}` : stopping}\n`);
}

function findRun(
  path: ReturnType<typeof jobPath>,
  matches: (run: JobRunView) => boolean,
): Wait<JobRunView>["step"] {
  return async ({ client, signal }) =>
    (await client.call("jobRuns", { path }, signal)).find(matches);
}

function jobPath(flags: ServiceFlags, service: string, job: string) {
  const ref = parseRef(service, flags.namespace);
  return { namespace: ref.namespace, name: ref.service, job };
}

function isTextOutput({ output }: OutputFlags): boolean {
  return output !== "json" && output !== "yaml";
}

function dataFormat({ output }: OutputFlags): "json" | "yaml" {
  return output === "yaml" ? "yaml" : "json";
}

function formatResult({ result, exit, signal }: JobRunView): string {
  if (result !== "failed") return result;
  if (exit !== undefined) return `failed (exit code ${exit})`;
  return signal === undefined ? result : `failed (signal ${signal})`;
}

function formatRunDuration({ begun, ended }: JobRunView): string {
  if (ended === undefined) return "";
  return formatDurationMs(Math.max(0, Date.parse(ended) - Date.parse(begun)));
}

function formatRunNotes({ why, leftOut, repeats, canceledBy }: JobRunView): string {
  const notes = [
    why,
    canceledBy && `Canceled by ${canceledBy}`,
    repeats !== undefined && `Repeats run ${repeats}`,
    leftOut !== undefined && `Covers ${formatCount(leftOut, "missed run")}`,
  ];
  return notes.filter(Boolean).join(". ");
}

function formatNextRun({ next, isStopped, schedule }: JobView, nowMs: number): string {
  if (isStopped) return "stopped";
  if (next === undefined) return schedule === "once" ? "at the next version" : "";
  return `in ${formatDurationMs(Math.max(1_000, Date.parse(next) - nowMs))}`;
}

/** Strips fractional seconds from an RFC 3339 time. */
function withoutFraction(at: string | undefined): string {
  return at?.replace(/\.\d+Z$/, "Z") ?? "";
}
