import {
  fail,
  formatBytes,
  formatServiceRef,
  message,
  type ServiceRef,
  suggest,
} from "../../../base/mod.ts";
import { type DataView, exitCodeOf, type PurgeDataFilter, toProblems } from "../../../api/mod.ts";
import { commandLine } from "../../render/command_line.ts";
import { type NamespaceFlags, type OutputFlags, parseTimeout } from "../../parser/flags.ts";
import { type Listing, printData, printRows } from "../../render/output.ts";
import { printProblems } from "../../render/problems.ts";
import type { Column } from "../../render/table/table.ts";
import { formatDay } from "../../render/times.ts";
import { wrapList } from "../../render/terminal/wrap.ts";
import { listScope } from "../../parser/service_ref.ts";
import { showRows } from "../../client/show_rows.ts";
import type { CliEnvironment } from "../../environment.ts";
import { type AgentFlags, withAgent } from "../../client/with_agent.ts";

export type DataFlags = AgentFlags & NamespaceFlags & OutputFlags;

export type PurgeFlags = DataFlags & {
  readonly copy?: string;
  /** The duration as typed, such as `7d`. */
  readonly olderThan?: string;
  readonly volumes?: boolean;
  readonly confirm?: boolean;
};

/** Maximum number of directories to list after a delete; `data list` shows all. */
const namedMax = 20;

export async function listData(
  env: CliEnvironment,
  flags: DataFlags,
  service?: string,
): Promise<void> {
  const query = listScope(flags, service);
  await showRows(
    env,
    flags,
    (client) => client.call("data", { query }),
    listing({
      title: "STATE",
      of: (row) => formatState(row, env.nowMs()),
    }),
  );
}

/** Deletes data that was set aside. Without `--confirm`, only lists the data. */
export async function purgeData(
  env: CliEnvironment,
  flags: PurgeFlags,
  service?: string,
  directory?: string,
): Promise<number> {
  const { copy, olderThan } = flags;
  if ((service ?? copy ?? olderThan) === undefined) {
    fail("CLI_USAGE", {
      what: "Cannot delete data without the name of a service, a copy or an age",
      fix: message(
        "Usage: ",
        suggest("data purge SERVICE"),
        ", or ",
        suggest("data purge --older-than 7d"),
      ),
    });
  }
  if (flags.volumes && (service === undefined || olderThan !== undefined)) {
    fail("CLI_USAGE", {
      what: "Cannot use --volumes without a service, or together with --older-than",
      fix: message("Usage: ", suggest("data purge SERVICE [DIRECTORY] --volumes")),
    });
  }
  const filter: PurgeDataFilter = {
    ...(flags.volumes && { volumes: true }),
    ...listScope(flags, service),
    directory,
    copy,
    olderThanMs: olderThan === undefined ? undefined : Math.ceil(parseTimeout(olderThan)),
  };
  if (!flags.confirm) return await showPurge(env, flags, filter);
  const answer = await withAgent(
    env,
    flags,
    (client) => client.call("purgeData", { body: filter }),
  );
  const { purged, problems } = answer;
  await printProblems(env, problems);
  if (flags.output === "json" || flags.output === "yaml") {
    await printData(env, flags.output, answer);
  } else if (flags.output === "name") {
    env.stdout.write(purged.map((row) => `${row.directory}\n`).join(""));
  } else if (purged.length === 0 && problems.length === 0) reportNothingToDelete(env);
  else {
    for (const row of purged) {
      const what = `${row.directory} of "${formatServiceRef(row.ref)}" ${formatLocation(row)}`;
      env.stdout.write(
        row.unmounted === undefined
          ? `Deleted ${what}\n`
          : `Will delete ${what} when its disk is mounted again\n`,
      );
    }
  }
  return exitCodeOf(problems);
}

/** After a service is deleted, prints which data was kept or set aside, and the commands to restore or purge the data. */
export async function reportSetAsideData(
  env: CliEnvironment,
  flags: AgentFlags,
  ref: ServiceRef,
): Promise<void> {
  let rows: DataView[];
  try {
    rows = await fetchData(env, flags, ref);
  } catch (error) {
    const problems = toProblems(error, "list the data that was set aside");
    // Older agents set no data aside and do not have this API operation.
    if (problems[0].code !== "API_NOT_FOUND") await printProblems(env, problems);
    return;
  }
  const name = formatServiceRef(ref);
  const purge = commandLine(env, flags, "data", "purge", name, "--confirm");
  const onMissingDisk = rows.filter(({ state, unmounted }) =>
    state === "left" && unmounted !== undefined
  );
  if (onMissingDisk.length > 0) {
    const start = "Its data stays on a disk that is not mounted:";
    env.stdout.write(
      wrapList(start, onMissingDisk.map((row) => `${row.directory} ${formatLocation(row)}`)),
    );
    env.stdout.write(
      `  It is set aside when the disk is mounted again. To delete it then: ${purge}\n`,
    );
  }
  const kept = rows.filter(({ state }) => state === "kept");
  if (kept.length > 0) {
    env.stdout.write(
      wrapList("Its data is kept:", kept.map((row) => `${row.directory} ${formatLocation(row)}`)),
    );
    const command = commandLine(env, flags, "data", "purge", name, "--volumes", "--confirm");
    env.stdout.write(
      `  The next deploy of "${name}" uses it again. To delete it now: ${command}\n`,
    );
  }
  // The set-aside copies of a kept directory are outdated.
  const aside = rows.filter(({ directory, state }) =>
    state === "aside" && !kept.some((each) => each.directory === directory)
  );
  if (aside.length === 0) return;
  const days = Map.groupBy(aside, ({ until = "" }) => until);
  [...days.keys()].sort().reverse().forEach((until, at) => {
    const group = days.get(until)!;
    const start = at === 0 ? "Its data is set aside" : "Older data is set aside";
    const rest = group.length - namedMax;
    env.stdout.write(wrapList(`${start}${until && ` until ${formatDay(until, env.nowMs())}`}:`, [
      ...group.slice(0, namedMax).map((row) => `${row.directory} ${formatLocation(row)}`),
      ...(rest > 0 ? [`and ${rest} more`] : []),
    ]));
  });
  const restore = commandLine(env, flags, "data", "restore", name);
  env.stdout.write(
    `  To restore it, deploy the service again, then: ${restore}\n  To delete it now: ${purge}\n`,
  );
}

const hourMs = 60 * 60 * 1_000;

/** Lists the data that a purge would delete, then fails with the command that confirms the purge. */
async function showPurge(
  env: CliEnvironment,
  flags: PurgeFlags,
  filter: PurgeDataFilter,
): Promise<number> {
  const { directory, copy, olderThanMs = 0 } = filter;
  const rows = (await fetchData(env, flags, filter)).filter((row) =>
    (row.state === "aside" || row.state === "left" || filter.volumes && row.state === "kept") &&
    row.copy !== undefined &&
    (directory === undefined || row.directory === directory) &&
    (copy === undefined || row.copy === copy) &&
    (row.ageHours ?? 0) * hourMs >= olderThanMs
  );
  if (rows.length === 0 && (flags.output === "table" || flags.output === "wide")) {
    reportNothingToDelete(env);
    return 0;
  }
  await printRows(
    env,
    flags.output,
    rows,
    listing({
      title: "SET ASIDE",
      of: ({ at }) => at === undefined ? "" : formatDay(at, env.nowMs()),
    }),
  );
  if (rows.length === 0) return 0;
  fail("CLI_USAGE", {
    what: "Cannot delete this data without --confirm",
    why: "Deleted data cannot be restored",
    fix: commandLine(env, flags, ...purgeArguments(flags, filter), "--confirm"),
  });
}

/** Reconstructs the arguments of the `data purge` command. */
function purgeArguments(
  flags: PurgeFlags,
  { namespace, service, directory }: PurgeDataFilter,
): string[] {
  return [
    "data",
    "purge",
    ...(service !== undefined
      ? [formatServiceRef({ namespace: namespace!, service })]
      : namespace !== undefined
      ? ["--namespace", namespace]
      : []),
    ...(directory !== undefined ? [directory] : []),
    ...(flags.copy !== undefined ? ["--copy", flags.copy] : []),
    ...(flags.volumes ? ["--volumes"] : []),
    ...(flags.olderThan !== undefined ? ["--older-than", flags.olderThan] : []),
  ];
}

function reportNothingToDelete(env: CliEnvironment): void {
  env.stderr.write("Nothing to delete: no matching data is set aside\n");
}

function fetchData(
  env: CliEnvironment,
  flags: AgentFlags,
  { namespace, service }: { readonly namespace?: string; readonly service?: string },
): Promise<DataView[]> {
  const query = { namespace, service };
  return withAgent(env, flags, (client) => client.call("data", { query }));
}

/** The path is the last column, so that users can copy it easily. */
function listing(state: Column<DataView>): Listing<DataView> {
  return {
    plural: "directories with data",
    name: (row) => row.directory,
    columns: [
      { title: "SERVICE", of: (row) => formatServiceRef(row.ref) },
      { title: "DIRECTORY", of: (row) => row.directory },
      { title: "HOST", of: (row) => row.host },
      {
        title: "SIZE",
        of: ({ sizeBytes }) => sizeBytes === undefined ? "" : formatBytes(sizeBytes),
      },
      state,
      { title: "COPY", wide: true, of: (row) => row.copy ?? "" },
      { title: "PATH", of: (row) => row.path ?? "" },
    ],
  };
}

function formatState(row: DataView, nowMs: number): string {
  const { state, unmounted } = row;
  if (row.isLost) return `missing; was ${formatUse(row, nowMs)}`;
  if (unmounted === undefined) return formatUse(row, nowMs);
  return state === "left"
    ? "on a disk that is not mounted"
    : `${formatUse(row, nowMs)}; its disk is not mounted`;
}

function formatUse({ state, usedBy, until }: DataView, nowMs: number): string {
  switch (state) {
    case "used":
      return usedBy.length > 0 ? `used by ${usedBy.join(", ")}` : "used";
    case "rest":
      return `kept for ${usedBy.join(", ")}`;
    case "kept":
      return "kept for a later deploy";
    case "left":
      return "on a host that is down";
    case "aside":
      return until === undefined ? "set aside" : `set aside until ${formatDay(until, nowMs)}`;
    case "purging":
      return "being deleted";
  }
}

function formatLocation({ host, sizeBytes }: DataView): string {
  return `on ${host}${sizeBytes === undefined ? "" : ` (${formatBytes(sizeBytes)})`}`;
}
