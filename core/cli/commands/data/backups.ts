import {
  type BackupOptions,
  type BackupOutcome,
  type BackupResult,
  exitCodeOf,
} from "../../../api/mod.ts";
import {
  fail,
  formatBytes,
  formatDurationMs,
  formatServiceRef,
  hasErrors,
  type ServiceRef,
} from "../../../base/mod.ts";
import { commandLine } from "../../render/command_line.ts";
import { awaitChange } from "../service/await_change.ts";
import { cancelRestore } from "./cancel_restore.ts";
import type { DataFlags } from "./data.ts";
import { exitCodes } from "../../exit_codes.ts";
import type { WatchFlags } from "../../parser/flags.ts";
import { printData } from "../../render/output.ts";
import { printProblems } from "../../render/problems.ts";
import { ago, soon } from "../../render/times.ts";
import type { ChangeFlags } from "../../parser/service_flags.ts";
import { listScope, parseRef } from "../../parser/service_ref.ts";
import { showRows } from "../../client/show_rows.ts";
import type { CliEnvironment } from "../../environment.ts";
import { waitUntilDone } from "../../client/wait.ts";
import { explainOldAgent } from "../../client/with_agent.ts";
import { withScope } from "../../render/suggested_commands.ts";

export type RestoreFlags = ChangeFlags & {
  readonly copy?: string;
  readonly from?: string;
  readonly backup?: string;
  readonly policy?: string;
  readonly trial?: boolean;
  readonly empty?: boolean;
  readonly to?: string;
  readonly confirm?: boolean;
};

export type BackupFlags = DataFlags & {
  readonly policy?: string;
  readonly newRepository?: boolean;
};

/** The messages shown while each command runs, and after Ctrl-C. */
const progressMessages = {
  makeBackup: ["Making the backup", "The backup continues in the agent"],
  tryBackup: [
    "Reading the backup; the service keeps running",
    "The trial restore was canceled; nothing was changed",
  ],
  restoreBackup: ["Reading the backup; the data is unchanged so far", "Nothing was restored"],
} as const;

export async function listBackups(
  env: CliEnvironment,
  flags: DataFlags & WatchFlags,
  service?: string,
): Promise<void> {
  const query = listScope(flags, service);
  const since = (at: string | undefined) => at ? `${ago(at, env.nowMs())} ago` : "never";
  await showRows(env, flags, (client) => client.call("backups", { query }), {
    plural: "backups",
    emptyHint: `A directory is listed if a replica uses it and it has a policy: ${env.program} ${
      withScope(env, "type show Backup")
    }`,
    name: (row) => `${formatServiceRef(row.ref)} ${row.directory}`,
    key: (row) => `${formatServiceRef(row.ref)} ${row.directory} ${row.policy}`,
    columns: [
      { title: "SERVICE", of: (row) => formatServiceRef(row.ref) },
      { title: "DIRECTORY", of: (row) => row.directory },
      { title: "POLICY", of: (row) => row.policy },
      { title: "LAST", of: (row) => since(row.last) },
      { title: "KEPT", of: (row) => String(row.kept.length) },
      { title: "LAST TRIAL", of: (row) => since(row.tried) },
      { title: "NEXT", of: (row) => row.next ? soon(row.next, env.nowMs()) : "by hand" },
      { title: "TO", of: (row) => row.to },
      { title: "TOOL", wide: true, of: (row) => row.tool ?? "" },
      { title: "BACKUPS", wide: true, of: (row) => row.kept.toReversed().join(" ") },
      {
        title: "WHY",
        sparse: true,
        of: (row) => row.waitsFor ? `waits for ${row.waitsFor}` : row.why ?? row.warning ?? "",
      },
    ],
  });
}

export async function createDataBackup(
  env: CliEnvironment,
  flags: BackupFlags,
  name: string,
  directory?: string,
): Promise<number> {
  const ref = parseRef(name, flags.namespace);
  const { policy, newRepository } = flags;
  const options = { ref, directory, policy, ...(newRepository && { newRepository }) };
  const outcome = await pollUntilDone(env, flags, "makeBackup", options);
  if (outcome.results.length === 0) env.stderr.write("There are no files to back up yet\n");
  for (const { directory, to } of outcome.results.filter(({ isOnSameDisk }) => isOnSameDisk)) {
    env.stderr.write(
      `Warning: "${to}" is on the same disk as ${directory}, so a disk failure would destroy both\n`,
    );
  }
  printWarnings(env, outcome);
  await printResults(
    env,
    flags,
    outcome,
    ({ directory, backup, to, tookMs }) =>
      `Backed up ${directory} to "${to}" as ${backup} (${formatDurationMs(tookMs)})`,
  );
  return exitCodes.ok;
}

/** Restores a backup made by a `Backup` policy. With `--trial`, only tests the restore. */
export async function restoreBackup(
  env: CliEnvironment,
  flags: RestoreFlags,
  ref: ServiceRef,
  directory: string | undefined,
): Promise<number> {
  checkFlags(env, flags, [formatServiceRef(ref), ...directory ? [directory] : []]);
  const { backup = "latest", policy, to, trial } = flags;
  const options = { ref, directory, policy, backup, to };
  const outcome = await pollUntilDone(env, flags, trial ? "tryBackup" : "restoreBackup", options);
  const describe = ({ directory, backup, made, host, tookMs }: BackupResult) =>
    `backup ${backup} of ${directory}, ${ago(made, env.nowMs())} old, on host "${host}" in ` +
    formatDurationMs(tookMs);
  const { change, results } = outcome;
  printWarnings(env, outcome);
  if (change === undefined) {
    await printResults(
      env,
      flags,
      outcome,
      (each) =>
        `Trial restore succeeded: ${describe(each)} (${formatBytes(each.sizeBytes ?? 0)}). ` +
        (each.checked === undefined
          ? 'The policy has no "check"'
          : `The check passed${each.checked && `: ${each.checked}`}`),
    );
    return exitCodes.ok;
  }
  await printProblems(env, change.problems);
  if (hasErrors(change.problems)) return exitCodeOf(change.problems);
  for (const each of results) env.stderr.write(`Read ${describe(each)}\n`);
  return await awaitChange(env, flags, ref, change, {
    unchanged: `No changes: the data of "${formatServiceRef(ref)}" is in place`,
    done: `Restored ${results.map((each) => each.directory).join(", ")} of "${
      formatServiceRef(ref)
    }"`,
    continues: "The restore continues in the agents",
  });
}

function checkFlags(env: CliEnvironment, flags: RestoreFlags, subject: readonly string[]): void {
  const { backup, policy, to, trial, from, copy, empty, confirm } = flags;
  if ((from ?? copy ?? empty) !== undefined || backup === undefined && !trial) {
    fail("CLI_USAGE", {
      what: "Cannot determine which backup to restore",
      fix: "Use --backup NAME or --trial, without --from, --copy and --empty",
    });
  }
  if (trial || confirm) return;
  const given = Object.entries({ backup, policy, to })
    .flatMap(([name, value]) => value === undefined ? [] : [`--${name}`, value]);
  fail("CLI_USAGE", {
    what: `Cannot replace the data of ${subject.at(-1)} without --confirm`,
    why: "The current data is set aside on its host, and kept for 30 days",
    fix: commandLine(env, flags, "data", "restore", ...subject, ...given, "--confirm"),
  });
}

/** Repeats a backup or restore request until the agent reports completion. */
function pollUntilDone(
  env: CliEnvironment,
  flags: DataFlags,
  operation: keyof typeof progressMessages,
  { ref, ...options }: Omit<BackupOptions, "id"> & { readonly ref: ServiceRef },
): Promise<BackupOutcome> {
  const path = { namespace: ref.namespace, name: ref.service };
  const input = { path, body: { id: crypto.randomUUID(), ...options } };
  const [meanwhile, interrupted] = progressMessages[operation];
  let printed: string[] = [];
  return waitUntilDone(env, flags, {
    startsWork: true,
    async step({ client, signal }) {
      const outcome = await client.call(operation, input, signal)
        .catch(explainOldAgent("make backups"));
      if (!outcome.underway) return outcome;
      const waits = outcome.waits?.map((each) => `Host "${each.host}" waits for ${each.waitsFor}`);
      const lines = [meanwhile, ...waits ?? []];
      for (const line of lines) if (!printed.includes(line)) env.stderr.write(`${line}\n`);
      printed = lines;
    },
    async interrupted() {
      if (operation !== "restoreBackup") return interrupted;
      const body = { ...input.body, cancel: true as const };
      await cancelRestore(env, flags, ref, (client) => client.call(operation, { path, body }));
      return interrupted;
    },
  });
}

function printWarnings(env: CliEnvironment, { results }: BackupOutcome): void {
  for (const warning of new Set(results.flatMap((each) => each.warning ?? []))) {
    env.stderr.write(`Warning: ${warning}\n`);
  }
}

async function printResults(
  env: CliEnvironment,
  { output }: DataFlags,
  { results }: BackupOutcome,
  lineOf: (result: BackupResult) => string,
): Promise<void> {
  if (output === "json" || output === "yaml") return await printData(env, output, results);
  for (const each of results) {
    env.stdout.write(`${output === "name" ? each.backup : lineOf(each)}\n`);
  }
}
