import {
  backupNamed,
  latestOf,
  madeAt,
  ownBackups,
  type Repository,
  sortBackups,
  type StoredBackup,
  whyFailed,
  withoutLogin,
} from "../../../../backup/mod.ts";
import {
  fail,
  formatBytes,
  formatServiceRef,
  message,
  parentOf,
  suggest,
  toProblem,
  visibleLine,
} from "../../../../base/mod.ts";
import { formatRfc3339 } from "../../../runtime/context/agent_context.ts";
import { redactOutput } from "../../../runtime/context/commands.ts";
import type { BackupResult } from "../../../runtime/members/maintenance_requests.ts";
import { loadRedactor } from "../../../services/state/redaction.ts";
import type { ServiceState } from "../../../services/state/service_state.ts";
import { pathOf, serviceOf } from "../directories/copy_of.ts";
import { requireVolumePath } from "../directories/shared_volumes.ts";
import {
  type BackupContext,
  commandInstanceOf,
  evaluateCommand,
  repositoryOf,
} from "./backup_context.ts";
import { hasNoFiles, noFilesFix } from "./missing_content.ts";
import { lastToolOf, type ListedRepository, listWithTool } from "./other_tools.ts";
import { changeSeries, readRecord, type Series, storedName } from "./series.ts";

const checkMsMax = 6 * 60 * 60 * 1_000;

/** A trial restore needs 10 % spare space, so that the running service's data can still grow. */
const spareSpaceFactor = 1.1;

/** The number of backups that an error message suggests. */
const suggestionsMax = 10;

export interface ReadOptions {
  /** A backup's name, or `latest`. */
  readonly backup: string;
  /** A trial restore checks the extracted data and then deletes it. */
  readonly isTrial: boolean;
  readonly signal: AbortSignal;
}

/** Extracts a backup on this host, next to the directory's path. Does not change the data that the service uses. */
export async function readBackup(
  context: BackupContext,
  state: ServiceState,
  series: Series,
  reading: ReadOptions,
): Promise<BackupResult> {
  const { ref, rule } = series;
  const { isTrial, signal } = reading;
  const repository = await repositoryOf(context, series, signal);
  const request = {
    ...{ ref, policy: rule.policy, repository: withoutLogin(rule.to) },
    purpose: isTrial ? "trial" as const : "restore" as const,
    // Only borg cannot be read while another host writes.
    ...(!isTrial && repository.tool !== "borg" && { skipsQueue: true as const }),
  };
  const read = () => readClaimed(context, state, series, { ...reading, repository });
  return await context.queue.hold(request, signal, read);
}

async function readClaimed(
  context: BackupContext,
  state: ServiceState,
  series: Series,
  { backup: wanted, isTrial, signal, repository: current }: ReadOptions & {
    readonly repository: Repository;
  },
): Promise<BackupResult> {
  const { clock, setAsideStore: copies, copying, host, options, recorder } = context;
  const { ref, rule, directory: { id } } = series;
  const startMs = clock.monotonicMs();
  const exists = await current.open({ isRestore: !isTrial });
  const own = exists ? await current.list(storedName(context.cluster.name, series)) : [];
  const earlier = await earlierRepository(context, series, { repository: current, backups: own }, {
    backup: wanted,
    signal,
  });
  const all = earlier ? sortBackups([...earlier.backups, ...own]) : own;
  const stored = await selectBackup(context, series, all, wanted);
  const repository = earlier?.backups.includes(stored) ? earlier.repository : current;
  const { backup } = stored;
  const path = series.isShared
    ? await requireVolumePath(context, state, series.directory)
    : pathOf(serviceOf(state), id, options.paths.data);
  await (isTrial ? checkFreeSpace(context, path, signal) : checkNoMount(context, path));
  const to = withoutLogin(rule.to);
  const place = { path, from: `${to}, backup ${backup}`, isTrial };
  let found: Pick<BackupResult, "sizeBytes" | "checked"> = {};
  let warning: string | undefined;
  const copy = await copies.create(ref, id, place, async (aside) => {
    await repository.extract(stored, aside);
    if (await hasNoFiles(context.files, aside)) {
      warning = `Backup ${backup} of ${id} has no files. ${noFilesFix}`;
    }
    const trees = copying.openTrees(signal);
    if (!isTrial) return await trees.flush(aside);
    found = {
      sizeBytes: await trees.sizeOf(aside),
      ...await runCheckCommand(context, state, series, aside, backup, signal),
    };
  });
  const tookMs = Math.round(clock.monotonicMs() - startMs);
  const made = madeAt(backup);
  const result = { directory: id, host, backup, made, to, tookMs, ...(warning && { warning }) };
  if (!isTrial) return { ...result, copy };
  const tried = { backup, at: formatRfc3339(clock.nowMs()), tookMs };
  await changeSeries(context, [series], (before) => ({ ...before, tried }));
  await recorder.record({ ref, item: id, type: "backup-tried", data: { backup, tookMs } });
  return { ...result, ...found };
}

/**
 * Returns the repository of the policy's earlier tool, if the current repository lacks the wanted backup. Tar files are not
 * authenticated, so `latest` selects one only if the last recorded backup is a tar file.
 */
async function earlierRepository(
  context: BackupContext,
  series: Series,
  { repository, backups }: ListedRepository,
  { backup: wanted, signal }: Pick<ReadOptions, "backup" | "signal">,
): Promise<ListedRepository | undefined> {
  if (backups.some(({ backup }) => backup === wanted)) return undefined;
  const lastTool = lastToolOf(series, await readRecord(context.store, series));
  const mayBeTar = wanted !== "latest" && series.rule.to.startsWith("/");
  const tool = [lastTool, mayBeTar ? "tar" as const : undefined]
    .find((each) => each !== undefined && each !== repository.tool);
  if (tool === undefined) return undefined;
  return await listWithTool(context, series, tool, signal).catch((error) => {
    signal.throwIfAborted();
    if (tool !== lastTool) throw error;
    return fail("AGENT_BACKUP_FAILED", {
      what: `Cannot read the earlier backups of ${series.directory.id}`,
      why: `They were made with ${tool}, and the policy now uses ${repository.tool}`,
      fix: "Change the policy back, deploy the service, and repeat the restore",
      cause: toProblem(error, "list the earlier backups"),
    });
  });
}

async function selectBackup(
  { clock, cluster, store }: BackupContext,
  series: Series,
  all: readonly StoredBackup[],
  wanted: string,
): Promise<StoredBackup> {
  const { ref, rule, directory } = series;
  const localBackups = ownBackups(all, cluster.id, (await readRecord(store, series))?.kept ?? []);
  // Allow for clock skew: only a backup dated more than a day ahead counts as made by a wrong clock.
  const tomorrow = backupNamed(clock.nowMs() + 24 * 60 * 60 * 1_000);
  const found = wanted === "latest"
    ? latestOf(all, localBackups, tomorrow)
    : [...localBackups, ...all].find(({ backup }) => backup === wanted);
  if (found) return found;
  const place = `of ${directory.id} in "${withoutLogin(rule.to)}"`;
  if (wanted === "latest" && all.length > 0) {
    const choices = Map.groupBy(all, (each) => each.cluster ?? "without id").entries()
      .map(([id, backups]) => `--backup ${backups.at(-1)!.backup} (cluster ${id})`);
    fail("AGENT_BACKUP_UNKNOWN", {
      what: `Cannot choose the latest backup ${place}`,
      why: `Several other clusters named "${cluster.name}" made backups during the same period`,
      fix: `Name the backup: ${[...choices].join(", or ")}`,
    });
  }
  const names = all.slice(-suggestionsMax).reverse().map(({ backup }) => backup);
  fail("AGENT_BACKUP_UNKNOWN", {
    what: `There is no backup ${wanted === "latest" ? "" : `${wanted} `}${place}`,
    fix: all.length > 0 ? `Use latest, or one of: ${names.join(", ")}` : message(
      "Check that the repository's disk is mounted, or make a backup: ",
      suggest(`data backup ${formatServiceRef(ref)}`),
    ),
  });
}

async function checkNoMount({ copying }: BackupContext, path: string): Promise<void> {
  if (!(await copying.mountsAt(path)).isMount) return;
  fail("AGENT_BACKUP_FAILED", {
    what: `Cannot restore a backup to "${path}"`,
    why: "A file system is mounted there: it cannot be replaced",
    fix: "Stop the service, restore the files with the backup tool itself, then start the service",
  });
}

async function checkFreeSpace(
  context: BackupContext,
  path: string,
  signal: AbortSignal,
): Promise<void> {
  if (await context.files.stat(path) === undefined) return;
  const trees = context.copying.openTrees(signal);
  const needed = await trees.sizeOf(path);
  const { bytes } = await trees.freeSpace(parentOf(path) || "/");
  if (bytes > needed * spareSpaceFactor) return;
  fail("AGENT_BACKUP_FAILED", {
    what: `Not enough space for a trial restore next to "${path}"`,
    why: `The data needs ${formatBytes(needed)}, and only ${formatBytes(bytes)} are free`,
    fix: "Try it on another host: --to HOST",
  });
}

async function runCheckCommand(
  context: BackupContext,
  state: ServiceState,
  series: Series,
  aside: string,
  backup: string,
  signal: AbortSignal,
): Promise<Pick<BackupResult, "checked">> {
  const { rule, directory } = series;
  if (rule.check === undefined) return {};
  const command = await evaluateCommand(
    context,
    state,
    rule.check,
    commandInstanceOf(state, [series]),
  );
  const argv = command.map((word) => word.replaceAll("%s", () => aside));
  const result = redactOutput(
    await context.processes.run({ argv, cwd: aside, timeoutMs: checkMsMax }, signal),
    await loadRedactor(context, state),
  );
  if (result.exit === 0) return { checked: visibleLine(result.stdout.trim().split("\n").at(-1)!) };
  fail("AGENT_BACKUP_FAILED", {
    what: `The check of policy "${rule.policy}" failed for backup ${backup} of ${directory.id}`,
    why: whyFailed(command[0], result),
    fix:
      'Try an earlier backup. If programs write during backups, set "before" or "stop" in the policy',
  });
}
