/** Decides which backups of a series belong to this cluster, which are deleted, and which is the latest. */
import { type BackupRule, hostZone, parseCalendar, toLocal } from "../plan/mod.ts";
import { madeAt } from "./names.ts";
import type { StoredBackup } from "./repository.ts";

const dayMs = 86_400_000;

/** Maps a local time to the number of its period. Weeks start on Monday, and 1 January 1970 was a Thursday. */
const periods = {
  keepDaily: (localMs: number): number => Math.floor(localMs / dayMs),
  keepWeekly: (localMs: number): number => Math.floor((localMs / dayMs + 3) / 7),
  keepMonthly: (localMs: number): number =>
    new Date(localMs).getUTCFullYear() * 12 + new Date(localMs).getUTCMonth(),
} as const;

type Retention = Pick<BackupRule, "schedule" | "keep" | keyof typeof periods>;

/**
 * Returns the backups to delete after the backup `made`, oldest first. As in restic, each rule keeps the newest backup of its most
 * recent periods that have a backup, so a pause deletes nothing. Backups dated after `made` come from a wrong clock, and count as oldest.
 */
export function surplusOf(all: readonly string[], made: string, rule: Retention): string[] {
  const byAge = [...all.filter((each) => each > made), ...all.filter((each) => each < made), made];
  const kept = new Set(byAge.slice(-rule.keep));
  const zone = parseCalendar(rule.schedule)?.zone ?? hostZone();
  for (const name of Object.keys(periods) as (keyof typeof periods)[]) {
    const seen = new Set<number>();
    for (const backup of byAge.toReversed()) {
      if (seen.size >= rule[name]) break;
      const period = periods[name](toLocal(Date.parse(madeAt(backup)), zone));
      if (!seen.has(period)) kept.add(backup);
      seen.add(period);
    }
  }
  return byAge.filter((each) => !kept.has(each));
}

/** Returns this cluster's backups. Backups of earlier releases have no cluster id, and are identified by `recorded`. */
export function ownBackups(
  all: readonly StoredBackup[],
  clusterId: string,
  recorded: readonly string[],
): StoredBackup[] {
  return all.filter(({ backup, cluster }) =>
    cluster === undefined ? recorded.includes(backup) : cluster === clusterId
  );
}

/**
 * Returns the backup that `latest` means: the newest of this cluster, or else the newest of the other clusters with this name. Returns
 * `undefined` if those clusters made backups during the same period, because one of them was a rehearsal.
 *
 * @param tomorrow A backup with a later name comes from a wrong clock.
 */
export function latestOf(
  all: readonly StoredBackup[],
  own: readonly StoredBackup[],
  tomorrow: string,
): StoredBackup | undefined {
  const candidates = own.length > 0 ? own : all;
  const latest = candidates.findLast(({ backup }) => backup < tomorrow) ?? candidates.at(-1);
  if (own.length > 0 || latest === undefined) return latest;
  const since = all.slice(all.findIndex(({ cluster }) => cluster === latest.cluster));
  return since.every(({ cluster }) => cluster === latest.cluster) ? latest : undefined;
}
