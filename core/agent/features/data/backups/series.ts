import { fail, formatServiceRef, type ServiceRef } from "../../../../base/mod.ts";
import {
  type BackupRule,
  hostZone,
  type Instance,
  nextTimeWithoutGaps,
  parseCalendar,
  partsOfInstanceId,
  readBackups,
  scheduleOf,
} from "../../../../plan/mod.ts";
import { changeDocument, type SeriesSpec, type Store } from "../../../../store/mod.ts";
import { type AgentContext, formatRfc3339 } from "../../../runtime/context/agent_context.ts";
import type { BackupTask } from "../../../runtime/members/maintenance_requests.ts";
import { isOnShare, takeoverOrder, volumeId } from "../directories/volume_hosts.ts";
import { usersOfData } from "../restore/restore_data.ts";
import { requireService, type ServiceState } from "../../../services/state/service_state.ts";

/** The backups of one directory by one policy. */
export interface Series {
  readonly ref: ServiceRef;
  readonly rule: BackupRule;
  /** For a shared volume: the instance on the host that makes the backups, with the volume's `volumeId`. */
  readonly directory: Instance;
  readonly isShared?: true;
}

/** Returns all series of a service, in the order of its policies. */
export function seriesOf(state: ServiceState): Series[] {
  const { ref, graph, instances } = state;
  return (graph ? readBackups(graph.spec.clout) : []).flatMap((rule) =>
    instances.filter(({ id, want }) =>
      want !== "absent" && rule.templates.includes(partsOfInstanceId(id).node)
    ).flatMap((directory): Series[] => {
      if (!isOnShare(state, directory)) return [{ ref, rule, directory }];
      if (directory !== backupInstance(state, rule, directory)) return [];
      return [{ ref, rule, directory: { ...directory, id: volumeId(directory) }, isShared: true }];
    })
  );
}

/** Returns the instance of a shared volume whose host makes the backups. A live host that can run the policy's commands is preferred. */
function backupInstance(state: ServiceState, rule: BackupRule, volume: Instance): Instance {
  const { away, graph, instances } = state;
  const { clout } = graph!.spec;
  const all = takeoverOrder(state, volume.vertex);
  if ((rule.before ?? rule.after) === undefined) return all[0];
  const users = usersOfData(clout, instances, volume).filter(({ host, id, stopped, vertex }) =>
    !away.has(host) && (stopped === undefined || stopped.hold !== undefined) &&
    (rule.programs?.includes(partsOfInstanceId(id).node) ??
      scheduleOf(clout.vertexes.get(vertex)) === undefined)
  );
  return all.find(({ host }) => users.some((user) => user.host === host)) ?? all[0];
}

/** Reads the service, and returns the series of a task. Fails if the service no longer has all of them. */
export async function findSeries(
  { host, membership, store }: AgentContext,
  { ref, policy, directories, do: verb }: Omit<BackupTask, "id">,
): Promise<{ readonly state: ServiceState; readonly series: readonly Series[] }> {
  const state = await requireService(store, ref, membership, "newest");
  const series = seriesOf(state).filter(({ rule, directory }) =>
    rule.policy === policy && directories.includes(directory.id) &&
    (verb !== "make" || directory.host === host)
  );
  if (series.length === directories.length) return { state, series };
  refuseChanged(ref);
}

export function refuseChanged(ref: ServiceRef): never {
  fail("STATE_CONFLICT", {
    what: `Service "${formatServiceRef(ref)}" has changed meanwhile`,
    fix: "Try again",
  });
}

/** Groups the series that are backed up together: series of one policy and host whose directories share an instance. */
export function groupsOf({ graph, instances }: ServiceState, all: readonly Series[]): Series[][] {
  let groups: { readonly series: Series[]; readonly users: readonly string[] }[] = [];
  for (const each of all) {
    const { rule: { policy }, directory } = each;
    const users = usersOfData(graph!.spec.clout, instances, directory)
      .map(({ id }) => `${policy} ${directory.host} ${id}`);
    const joined = groups.filter((group) => group.users.some((user) => users.includes(user)));
    groups = [...groups.filter((group) => !joined.includes(group)), {
      series: [...joined.flatMap(({ series }) => series), each],
      users: [...joined.flatMap((group) => group.users), ...users],
    }];
  }
  return groups.map(({ series }) => series);
}

/** Returns the key of a series within its service. */
export function keyOf({ rule, directory }: Series): string {
  return `${rule.policy}/${directory.id}`;
}

/** Returns the key of a series within the cluster. */
export function clusterKeyOf(series: Series): string {
  return `backup ${formatServiceRef(series.ref)} ${keyOf(series)}`;
}

/** Returns the name of a series in its repository. A new cluster with the same name finds the backups by this name. */
export function storedName(cluster: string, { ref, directory }: Series): string {
  return [cluster, ref.namespace, ref.service, directory.id].join(".").replaceAll(/[^\w.-]/g, "_");
}

/** Returns when the next backup is due, possibly in the past. A `since` in the future (a wrong clock) counts as now. */
export function dueMs(
  { schedule }: Pick<BackupRule, "schedule">,
  since: string,
  nowMs: number,
): number | undefined {
  const calendar = parseCalendar(schedule);
  return calendar && nextTimeWithoutGaps(calendar, Math.min(Date.parse(since), nowMs), hostZone());
}

export async function readRecord(store: Store, series: Series): Promise<SeriesSpec | undefined> {
  return (await store.maintenance.backups(series.ref).newest())?.spec.series[keyOf(series)];
}

/** Updates the records of some series of one service in shared storage. */
export async function changeSeries(
  { store, clock }: Pick<AgentContext, "store" | "clock">,
  all: readonly Series[],
  change: (before: SeriesSpec, series: Series) => SeriesSpec,
): Promise<void> {
  const now = formatRfc3339(clock.nowMs());
  const fresh = { since: now, ageFrom: now, kept: [] };
  await changeDocument(store.maintenance.backups(all[0].ref), (before) => {
    const changed = all.map((each) =>
      [keyOf(each), change(before?.series[keyOf(each)] ?? fresh, each)] as const
    );
    return { ...before, series: { ...before?.series, ...Object.fromEntries(changed) } };
  });
}
