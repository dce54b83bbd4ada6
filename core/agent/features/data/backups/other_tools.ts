/** A change of a policy's tool leaves the earlier backups in the other tool's repository, at the same destination. */
import { type Repository, type StoredBackup, withoutLogin } from "../../../../backup/mod.ts";
import type { BackupTool } from "../../../../plan/mod.ts";
import type { SeriesSpec } from "../../../../store/mod.ts";
import { type BackupContext, repositoryOf } from "./backup_context.ts";
import { type Series, storedName } from "./series.ts";

export interface ListedRepository {
  readonly repository: Repository;
  readonly backups: readonly StoredBackup[];
}

/** Returns the tool of a series' last backup, if that backup went to the policy's destination. */
export function lastToolOf(
  { rule }: Series,
  { last }: Pick<SeriesSpec, "last"> = {},
): BackupTool | undefined {
  const to = withoutLogin(rule.to);
  return (last?.to ?? to) === to ? last?.tool as BackupTool | undefined : undefined;
}

/** Lists the backups that a tool has made of a series. The default is the policy's tool. */
export async function listWithTool(
  context: BackupContext,
  series: Series,
  tool: BackupTool | undefined,
  signal: AbortSignal,
): Promise<ListedRepository> {
  const rule = { ...series.rule, ...(tool && { tool }) };
  const repository = await repositoryOf(context, { ...series, rule }, signal);
  const backups = await repository.open()
    ? await repository.list(storedName(context.cluster.name, series))
    : [];
  return { repository, backups };
}
