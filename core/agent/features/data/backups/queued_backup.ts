/** Runs a backup under its claim in the backup queue. */
import { withoutLogin } from "../../../../backup/mod.ts";
import type { ServiceRef } from "../../../../base/mod.ts";
import { type Instance, partsOfInstanceId } from "../../../../plan/mod.ts";
import type { BackupResult } from "../../../runtime/members/maintenance_requests.ts";
import {
  isUnavailable,
  phaseOf,
  readServiceState,
  type ServiceState,
} from "../../../services/state/service_state.ts";
import { usersOfData } from "../restore/restore_data.ts";
import type { BackupContext } from "./backup_context.ts";
import type { ClaimRequest, ReportWait } from "./backup_queue.ts";
import { BackupRun, type MakeOptions } from "./make_backup.ts";
import { findSeries, refuseChanged, type Series } from "./series.ts";

const pollIntervalMs = 500;
/** Bounds a wait for the service, so that one broken service cannot block the backups of all hosts. */
const serviceTimeoutMs = 5 * 60_000;

export function claimOf([{ ref, rule }]: readonly Series[]): ClaimRequest {
  const repository = withoutLogin(rule.to);
  const claim = { ref, policy: rule.policy, purpose: "backup", repository } as const;
  return rule.stops ? { ...claim, stops: true } : claim;
}

export function makeQueuedBackup(
  context: BackupContext,
  queued: ServiceState,
  group: readonly Series[],
  options: Omit<MakeOptions, "reportWait"> = {},
): Promise<BackupResult[]> {
  const [{ ref, rule }] = group;
  return context.queue.hold(claimOf(group), context.shutdown.signal, async (reportWait) => {
    // The service can change during the wait in the queue.
    await waitForService(context, ref, reportWait, (state) => {
      const isNew = state.graph !== undefined && state.graph.generation > queued.graph!.generation;
      return isNew && isChanging(state, context.host) ? "a change of the service" : undefined;
    });
    const directories = group.map(({ directory }) => directory.id);
    const task = { do: "make", ref, policy: rule.policy, directories } as const;
    const { state, series } = await findSeries(context, task);
    if (series[0].rule.to !== rule.to || series[0].rule.stops !== rule.stops) refuseChanged(ref);
    const replicas = rule.stops ? servingReplicas(state, series) : [];
    try {
      return await new BackupRun(context, state, series).make({ ...options, reportWait });
    } finally {
      // Keep the claim until the replicas serve again, because the next host stops its own replicas.
      await waitUntilReady(context, ref, replicas, reportWait);
    }
  });
}

/** Also waits for single replicas, so that the user's next command finds them running. That wait does not block the queue. */
export async function makeRequestedBackup(
  context: BackupContext,
  state: ServiceState,
  group: readonly Series[],
  options: Omit<MakeOptions, "reportWait">,
): Promise<BackupResult[]> {
  const results = await makeQueuedBackup(context, state, group, options);
  if (group[0].rule.stops) {
    await waitUntilReady(
      context,
      state.ref,
      readyUsers(state, group).map(({ id }) => id),
      () => Promise.resolve(),
    );
  }
  return results;
}

async function waitUntilReady(
  context: BackupContext,
  ref: ServiceRef,
  ids: readonly string[],
  reportWait: ReportWait,
): Promise<void> {
  await waitForService(context, ref, reportWait, (now) => {
    const starting = now.instances.filter((each) =>
      ids.includes(each.id) && each.want === "running" && phaseOf(now, each) !== "ready" &&
      !isUnavailable(now, each)
    ).map(({ id }) => id);
    return starting.length > 0 ? `${starting.join(", ")} to become ready` : undefined;
  }).catch(() => {}); // A failed wait must not hide the backup's result.
}

/** Whether the host has yet to apply a generation, move or hold, any of which may replace the data. */
export function isChanging({ graph, observed, instances }: ServiceState, host: string): boolean {
  return (observed.get(host)?.acted ?? 0) < graph!.generation ||
    instances.some((each) =>
      each.host === host && (each.moves ?? each.stopped?.hold ?? each.restoring) !== undefined
    );
}

function readyUsers(state: ServiceState, group: readonly Series[]): Instance[] {
  const { graph, instances } = state;
  return group.flatMap(({ directory }) => usersOfData(graph!.spec.clout, instances, directory))
    .filter((user) => phaseOf(state, user) === "ready");
}

/** Returns the ids of the ready instances that use the directories and whose node has other replicas. */
function servingReplicas(state: ServiceState, group: readonly Series[]): string[] {
  const nodeOf = ({ id }: Instance) => partsOfInstanceId(id).node;
  return readyUsers(state, group).filter((user) =>
    state.instances.some((each) =>
      each.id !== user.id && each.want === "running" && nodeOf(each) === nodeOf(user)
    )
  ).map(({ id }) => id);
}

/** Polls the service until `causeOf` returns no cause to wait, or until the timeout. */
async function waitForService(
  { clock, membership, shutdown: { signal }, store }: BackupContext,
  ref: ServiceRef,
  reportWait: ReportWait,
  causeOf: (state: ServiceState) => string | undefined,
): Promise<void> {
  const deadlineMs = clock.monotonicMs() + serviceTimeoutMs;
  for (;;) {
    const state = await readServiceState(store, ref, membership, "newest");
    const cause = clock.monotonicMs() < deadlineMs ? causeOf(state) : undefined;
    await reportWait(cause);
    if (cause === undefined) return;
    await clock.sleep(pollIntervalMs, signal);
  }
}
