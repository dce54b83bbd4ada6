/**
 * Backups are stored under the names of their service and directory, and outlive their record. A new record therefore continues
 * the series after the deletion of the service, or the rename of the policy.
 */
import { ownBackups, withoutLogin } from "../../../../backup/mod.ts";
import { toProblem } from "../../../../base/mod.ts";
import { type BackupContext, repositoryOf } from "./backup_context.ts";
import { changeSeries, type Series, storedName } from "./series.ts";

/** Adds the repository's backups to a new record. After a failure, the next backup lists them. */
export async function recordEarlierBackups(context: BackupContext, series: Series): Promise<void> {
  const { cluster, logger, queue, shutdown: { signal }, store } = context;
  const { directory, ref, rule } = series;
  const deletions = await store.events.read({
    ref,
    limit: 1,
    accepts: ({ type }) => type === "deleted",
  });
  const { series: records = {} } = (await store.maintenance.backups(ref).newest())?.spec ?? {};
  const hasOtherRecord = Object.entries(records)
    .some(([key, { last }]) => key.endsWith(`/${directory.id}`) && last !== undefined);
  if (deletions.length === 0 && !hasOtherRecord) return;
  const to = withoutLogin(rule.to);
  try {
    const repository = await repositoryOf(context, series, signal);
    const claim = { ref, policy: rule.policy, repository: to, purpose: "trial" } as const;
    await queue.hold(claim, signal, async () => {
      if (!await repository.open({ isRestore: false })) return;
      const all = await repository.list(storedName(cluster.name, series));
      const kept = ownBackups(all, cluster.id, []).map(({ backup }) => backup).sort();
      if (kept.length === 0) return;
      const last = { backup: kept.at(-1)!, tool: repository.tool, to, tookMs: 0 };
      await changeSeries(context, [series], (now) => now.last ? now : { ...now, kept, last });
    });
  } catch (error) {
    signal.throwIfAborted();
    const { what, why } = toProblem(error, "list the earlier backups");
    logger.log("warning", what, { ...ref, why });
  }
}
