import { madeAt, withoutLogin } from "../../../../backup/mod.ts";
import {
  formatDurationMs,
  formatServiceRef,
  listOf,
  message,
  type ServiceRef,
  suggest,
  withParts,
} from "../../../../base/mod.ts";
import type { StatusNotes } from "../../../engine/feature.ts";
import { type AgentContext, formatRfc3339 } from "../../../runtime/context/agent_context.ts";
import { gauge, type MetricFamily } from "../../../runtime/context/metric_family.ts";
import { isEmptyKey } from "../../../services/data/restore_keys.ts";
import type { DoctorFinding } from "../../../services/overview/views.ts";
import { readServiceStates, type ServiceState } from "../../../services/state/service_state.ts";
import { findDirectory, findVolume, isOnShare, volumeId } from "../directories/volume_hosts.ts";
import { describeWait, readClaims } from "./backup_queue.ts";
import { dueMs, keyOf, seriesOf } from "./series.ts";
import type { BackupView } from "./views.ts";

/** The maximum number of lines of each kind that `why` shows. */
const linesMax = 5;
/** The maximum number of directories with a sample of their own in the metrics. */
const directoriesMax = 1_000;

export async function viewBackups(
  { store, clock }: AgentContext,
  state: ServiceState,
): Promise<BackupView[]> {
  const all = seriesOf(state);
  if (all.length === 0) return [];
  const records = (await store.maintenance.backups(state.ref).newest())?.spec.series ?? {};
  const claims = (await readClaims(store)).filter(({ host }) => !state.away.has(host));
  const nowMs = clock.nowMs();
  return all.map((series) => {
    const { ref, rule, directory } = series;
    const { since = formatRfc3339(nowMs), kept = [], last, tried, why, warning } =
      records[keyOf(series)] ?? {};
    const waiter = { host: directory.host, ref, policy: rule.policy, purpose: "backup" } as const;
    const waitsFor = describeWait(claims, waiter);
    const nextMs = dueMs(rule, since, nowMs);
    return {
      ...{ ref, directory: directory.id, policy: rule.policy, host: directory.host },
      ...{ to: withoutLogin(rule.to), schedule: rule.schedule, kept },
      ...(last && { last: madeAt(last.backup), tool: last.tool, tookMs: last.tookMs }),
      ...(nextMs !== undefined && { next: formatRfc3339(nextMs) }),
      ...(tried && { tried: tried.at }),
      ...(why !== undefined && { why }),
      ...(warning !== undefined && { warning }),
      ...(waitsFor !== undefined && { waitsFor }),
      ...(last?.isOnSameDisk && { isOnSameDisk: true }),
    };
  });
}

/** Returns the backup age of each directory that the services have on this host. */
async function backupAges(
  { clock, host, membership, store }: AgentContext,
  refs: readonly ServiceRef[],
) {
  const ages = [];
  for (const state of await readServiceStates(store, refs, membership)) {
    const records = (await store.maintenance.backups(state.ref).newest())?.spec.series ?? {};
    for (const series of seriesOf(state)) {
      const { ref, rule: { policy, schedule }, directory } = series;
      const record = records[keyOf(series)];
      if (directory.host !== host || record === undefined) continue;
      const times = [record.ageFrom ?? [], record.last ? madeAt(record.last.backup) : []].flat();
      const fromMs = Math.max(...(times.length > 0 ? times : [record.since]).map(Date.parse));
      const ageMs = Math.max(0, clock.nowMs() - fromMs);
      const labels = {
        namespace: ref.namespace,
        service: ref.service,
        directory: directory.id,
        policy,
      };
      ages.push({ labels, value: ageMs / 1_000, isScheduled: schedule !== "by-hand" });
    }
  }
  return ages;
}

/** Returns the lines of `why` about a service's backups: their ages, failures and past restores. */
export async function backupNotes(
  context: AgentContext,
  state: ServiceState,
): Promise<StatusNotes> {
  const views = await viewBackups(context, state);
  if (views.length === 0) return { lines: [] };
  const { replacing = {}, restored = {} } =
    (await context.store.maintenance.backups(state.ref).newest())?.spec ??
      {};
  const formatAge = (from: string, untilMs: number) =>
    formatDurationMs(Math.max(1, Math.round((untilMs - Date.parse(from)) / 1_000)) * 1_000);
  const current = Object.entries(restored).filter(([directory, { key }]) => {
    const last = lastRestoreOf(state, directory, replacing);
    return last !== undefined && (key === undefined ? !isEmptyKey(last) : key === last);
  });
  const restores = current.map(([directory, { backup, at }]) =>
    `${directory} was restored at ${at} from backup ${backup}, which was ` +
    `${
      formatAge(madeAt(backup), Date.parse(at))
    } old: data written after that backup was not restored`
  );
  const lastBackups = views.map(({ directory, policy, last, why }) =>
    (last
      ? `The last backup of ${directory} by "${policy}" is ${
        formatAge(last, context.clock.nowMs())
      } old`
      : `${directory} has no backup by "${policy}" yet`) +
    (why ? `. The last attempt failed: ${why}` : "")
  );
  const notices = new Set(views.flatMap(({ host, policy, waitsFor, warning }) => [
    ...waitsFor ? [`The backup by "${policy}" on host "${host}" waits for ${waitsFor}`] : [],
    ...warning ? [warning] : [],
  ]));
  const lost = views.find(({ directory, host, last }) =>
    last && state.away.has(host) && !findVolume(state, directory)
  );
  const fix = lost &&
    message(
      `Start host "${lost.host}". If it does not return: `,
      suggest(
        `data restore ${
          formatServiceRef(state.ref)
        } ${lost.directory} --backup latest --to HOST --confirm`,
      ),
    );
  return {
    lines: [
      ...restores.slice(-linesMax),
      ...lastBackups.slice(0, linesMax),
      ...[...notices].slice(0, linesMax),
    ],
    preferredFix: fix,
  };
}

/** Returns the key of the restore or move from which a directory has its current data. `volumes` has the keys of shared volumes. */
function lastRestoreOf(
  state: ServiceState,
  id: string,
  volumes: Readonly<Record<string, string>>,
): string | undefined {
  const instance = findDirectory(state, id);
  if (instance === undefined) return undefined;
  if (isOnShare(state, instance)) return instance.restoring ?? volumes[id];
  const held = state.observed.get(instance.host)?.holds?.find((each) => each.directory.id === id);
  return instance.restores ?? held?.restored;
}

/** Returns the ids of a host's local data directories, and of the shared volumes that the host uses. */
function dataDirectoriesOn(state: ServiceState, host: string): Set<string> {
  const volumes = state.instances.filter((each) =>
    each.host === host && each.want !== "absent" && isOnShare(state, each)
  );
  const holds = state.observed.get(host)?.holds ?? [];
  return new Set([...holds.map(({ directory }) => directory.id), ...volumes.map(volumeId)]);
}

/** Returns the findings of `doctor` about backups. There are no findings if this host has no data. */
export async function examineBackups(context: AgentContext): Promise<DoctorFinding[]> {
  const { host, membership, own, store } = context;
  const found = {
    none: [] as string[],
    failed: [] as string[],
    warned: [] as string[],
    near: [] as string[],
  };
  let count = 0;
  // A shared volume has no local record.
  const refs = new Map(
    [...await own.marked(), ...await own.ledger.services()].map((
      ref,
    ) => [formatServiceRef(ref), ref]),
  );
  for (const state of await readServiceStates(store, [...refs.values()], membership)) {
    const views = await viewBackups(context, state);
    for (const id of dataDirectoriesOn(state, host)) {
      count++;
      const name = `${id} of ${formatServiceRef(state.ref)}`;
      const backups = views.filter(({ directory }) => directory === id);
      if (backups.some(({ why }) => why)) found.failed.push(name);
      else if (backups.some(({ warning }) => warning)) found.warned.push(name);
      else if (!backups.some(({ last, next }) => last ?? next)) found.none.push(name);
      else if (backups.every(({ isOnSameDisk }) => isOnSameDisk)) found.near.push(name);
    }
  }
  const warnings = ([
    [found.failed, "The last backup has failed for", message("See why: ", suggest("data backups"))],
    [
      found.warned,
      "The last backup has a warning for",
      message("See why: ", suggest("data backups")),
    ],
    [
      found.none,
      "No backup is configured for",
      message("Add a policy: ", suggest("type show Backup")),
    ],
    [found.near, "Backups are on the same disk as", 'Set "to" to another disk, or mount that disk'],
  ] as const).filter(([names]) => names.length > 0).map(([names, prefix, fix]) =>
    withParts({
      check: "backups",
      status: "warning" as const,
      message: `${prefix} ${listOf(names)}`,
      fix,
    })
  );
  if (warnings.length > 0 || count === 0) return warnings;
  return [{
    check: "backups",
    status: "ok",
    message: "The local data and the shared volumes of this host are backed up",
  }];
}

/** Returns the backup age metrics of this host. `hasDetails` adds a sample for each directory and policy. */
export async function backupMetrics(
  context: AgentContext,
  refs: readonly ServiceRef[],
  hasDetails: boolean,
): Promise<MetricFamily[]> {
  const oldestFirst = (await backupAges(context, refs)).sort((a, b) => b.value - a.value);
  const max = gauge({
    name: "khutulun_backup_age_max_seconds",
    unit: "seconds",
    help: "Longest time since the last successful backup of a directory on this host, among " +
      "scheduled policies",
  }, oldestFirst.find(({ isScheduled }) => isScheduled)?.value ?? 0);
  if (!hasDetails) return [max];
  return [max, {
    name: "khutulun_backup_age_seconds",
    kind: "gauge",
    unit: "seconds",
    help: "Time since the last successful backup of a directory on this host",
    samples: oldestFirst.slice(0, directoriesMax).map(({ labels, value }) => ({ labels, value })),
  }];
}
