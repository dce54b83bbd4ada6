/** The checks that precede a backup. They run before any program is stopped. */
import {
  describeLock,
  type Repository,
  type StoredBackup,
  withoutLogin,
} from "../../../../backup/mod.ts";
import {
  describeOtherService,
  fail,
  formatServiceRef,
  message,
  suggest,
  toProblem,
} from "../../../../base/mod.ts";
import { readServiceStates } from "../../../services/state/service_state.ts";
import { type BackupContext, repositoryOf } from "./backup_context.ts";
import type { ReportWait } from "./backup_queue.ts";
import { lastToolOf, listWithTool } from "./other_tools.ts";
import { readRecord, type Series, seriesOf, storedName } from "./series.ts";

const lockPollIntervalMs = 5_000;
const lockTimeoutMs = 10 * 60_000;

export interface PrepareOptions {
  readonly reportWait: ReportWait;
  /** The user has confirmed that the recorded backups are gone. */
  readonly newRepository?: boolean;
}

export interface PreparedRepository {
  readonly repository: Repository;
  /** The backups that each series has in the repository. */
  readonly listed: ReadonlyMap<Series, readonly StoredBackup[]>;
}

/** Opens or creates the repository. The caller holds its claim, so no other host creates the repository concurrently. */
export async function prepareRepository(
  context: BackupContext,
  group: readonly Series[],
  options: PrepareOptions,
): Promise<PreparedRepository> {
  const repository = await repositoryOf(context, group[0], context.shutdown.signal);
  const exists = await repository.open();
  if (exists) await waitForLock(context, repository, group[0].rule.to, options);
  const listed = new Map<Series, readonly StoredBackup[]>();
  for (const series of group) {
    const name = storedName(context.cluster.name, series);
    listed.set(series, exists ? await repository.list(name) : []);
  }
  if (!options.newRepository) {
    const empty = group.filter((series) => listed.get(series)!.length === 0);
    const neighbours = exists ? [] : await localSeriesAt(context, group[0].rule.to);
    for (const series of [...empty, ...neighbours]) {
      await refuseIfMissing(context, series, group[0]);
    }
  }
  if (!exists) await repository.create();
  return { repository, listed };
}

/** Waits for a repository lock that the queue does not cover: of an administrator, another cluster or a dead host. */
async function waitForLock(
  { clock, shutdown: { signal } }: BackupContext,
  repository: Repository,
  to: string,
  { reportWait }: PrepareOptions,
): Promise<void> {
  const deadlineMs = clock.monotonicMs() + lockTimeoutMs;
  for (let lock = await repository.findLock(); lock; lock = await repository.findLock()) {
    const { why, fix } = describeLock(lock);
    if (clock.monotonicMs() >= deadlineMs) {
      fail("AGENT_BACKUP_FAILED", { what: `Cannot use "${withoutLogin(to)}"`, why, fix });
    }
    await reportWait(`the lock of ${lock.holder} on "${withoutLogin(to)}". ${fix}`);
    await clock.sleep(lockPollIntervalMs, signal);
  }
  await reportWait(undefined);
}

/** Returns this host's series in a repository. Other hosts can have their own disk at the same path. */
async function localSeriesAt({ host, own, store }: BackupContext, to: string): Promise<Series[]> {
  const states = await readServiceStates(store, await own.marked());
  return states.flatMap(seriesOf)
    .filter(({ rule, directory }) => rule.to === to && directory.host === host);
}

/**
 * Fails if recorded backups are missing. An unmounted disk leaves an empty folder, which is on the wrong disk. The backups may be
 * those of another tool in the same folder, because policies can share a folder or change their tool.
 */
async function refuseIfMissing(
  context: BackupContext,
  missing: Series,
  { ref, rule }: Series,
): Promise<void> {
  const { kept = [], last } = await readRecord(context.store, missing) ?? {};
  const to = withoutLogin(rule.to);
  if (kept.length === 0 || (last?.to ?? to) !== to) return;
  const directory = `${missing.directory.id} of ${formatServiceRef(missing.ref)}`;
  const earlier = `The earlier backups of ${describeOtherService(missing.ref, ref, directory)}`;
  const startOver = suggest(
    `data backup ${formatServiceRef(ref)} --policy ${rule.policy} --new-repository`,
  );
  const { signal } = context.shutdown;
  const tool = lastToolOf(missing, { last });
  const { backups } = await listWithTool(context, missing, tool, signal).catch(async (error) => {
    signal.throwIfAborted();
    if (!tool || tool === (await repositoryOf(context, missing, signal)).tool) throw error;
    return fail("AGENT_BACKUP_FAILED", {
      what: `Cannot use "${to}"`,
      why: `${earlier} were made with ${tool}, and the changed policy cannot read them`,
      fix: message("Change the policy back, or start over with the new tool: ", startOver),
      cause: toProblem(error, "list the earlier backups"),
    });
  });
  if (backups.length > 0) return;
  fail("AGENT_BACKUP_FAILED", {
    what: `Cannot use "${to}"`,
    why: `${earlier} are missing there; the last was ${kept.at(-1)}`,
    fix: message(
      `${to.startsWith("/") ? "Mount the disk" : "Check the server"} that has the backups. `,
      "If they are lost, start over: ",
      startOver,
    ),
  });
}
