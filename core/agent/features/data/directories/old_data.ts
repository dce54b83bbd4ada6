/**
 * Notices that a directory's data may be old, because its host's disk has returned to an older state (`data_counter.ts`).
 *
 * A notice is a maintenance failure in shared storage. It ends if a user accepts the data, or if the host reports that the directory was
 * restored or removed. Until then the directory is neither moved nor backed up: a move would lose the notice, and a backup would displace
 * the newer backups.
 */
import {
  formatServiceRef,
  joinMessages,
  message,
  type ServiceRef,
  suggest,
} from "../../../../base/mod.ts";
import { partsOfInstanceId } from "../../../../plan/mod.ts";
import {
  type FailureSpec,
  type HeldDirectorySpec,
  skipDamaged,
  type Store,
} from "../../../../store/mod.ts";
import type { StatusNotes } from "../../../engine/feature.ts";
import type { AgentContext } from "../../../runtime/context/agent_context.ts";
import {
  clearMaintenanceFailures,
  recordMaintenanceFailure,
} from "../../../services/overview/failures.ts";
import { warning } from "../../../services/overview/finding.ts";
import type { DoctorFinding } from "../../../services/overview/views.ts";
import { readServiceState, type ServiceState } from "../../../services/state/service_state.ts";
import { restoreAdvice } from "./restore_advice.ts";

/** Records a notice for each directory that this host has both recorded and reported. */
export async function reportOldData(context: AgentContext): Promise<void> {
  const { host, options, own, recorder, store } = context;
  for (const ref of await own.marked()) {
    const state = await readServiceState(store, ref, undefined, "newest").catch(skipDamaged);
    const local = await own.marks(ref).read().catch(skipDamaged);
    if (state?.graph === undefined || local === undefined) continue;
    const reported = (id: string) =>
      state.observed.get(host)?.holds?.find(({ directory }) => directory.id === id);
    // Otherwise the host would repeat a restore that followed the snapshot, and `--empty` would replace the data again.
    const marks = local.marks.map((each) => {
      const restored = reported(each.directory.id)?.restored;
      return restored === undefined ? each : { ...each, restored };
    });
    for (const record of marks) {
      const { id } = record.directory;
      if (record.isLost || !reported(id)) continue;
      const service = formatServiceRef(ref);
      await recordMaintenanceFailure(context, keyOf(host, ref, reported(id)!), {
        kind: "data",
        host,
        of: { ref, name: partsOfInstanceId(id).node, instance: id },
        title: `The data of ${id} of "${service}" on host "${options.hostName}" may be old`,
        why:
          "The host's own records are older than its last report, as after a return to a snapshot",
        fix: joinMessages([
          ...restoreAdvice(state, host, id),
          message("To keep the current data: ", suggest(`data restore ${service} ${id} --accept`)),
        ], "\n"),
      });
      await recorder.record({ ref, item: id, type: "data-old", data: { host } });
    }
    await own.marks(ref).write({ marks });
  }
}

/** Ends this host's notices for the directories that it no longer reports with the same content. */
export async function clearReplacedData({ host, store }: AgentContext): Promise<void> {
  const ended = new Set<string>();
  for (const [key, { of, host: owner }] of await readNotices(store)) {
    if (owner !== host) continue;
    const { holds = [] } = await store.observed(of!.ref, host).read() ?? {};
    if (!holds.some((each) => keyOf(host, of!.ref, each) === key)) ended.add(key);
  }
  if (ended.size > 0) await clearMaintenanceFailures(store, (key) => ended.has(key));
}

/** Ends the notices of a service, or of one of its directories. Returns false if there were none. */
export async function acceptOldData(
  store: Store,
  ref: ServiceRef,
  directory: string | undefined,
): Promise<boolean> {
  let hasFound = false;
  await clearMaintenanceFailures(store, (_, each) => {
    const matches = isAbout(each, ref) && (directory ?? each.of!.instance) === each.of!.instance;
    hasFound ||= matches;
    return matches;
  });
  return hasFound;
}

/** Returns the open notices of a service. */
export async function oldDataNotices(store: Store, ref: ServiceRef): Promise<FailureSpec[]> {
  return (await readNotices(store)).map(([, each]) => each).filter((each) => isAbout(each, ref));
}

export async function oldDataNotes(
  { store }: AgentContext,
  { ref }: ServiceState,
): Promise<StatusNotes> {
  const notices = await oldDataNotices(store, ref);
  return { lines: notices.map(({ title, why }) => `${title}. ${why}`), fix: notices.at(0)?.fix };
}

export async function examineOldData({ host, store }: AgentContext): Promise<DoctorFinding[]> {
  return (await readNotices(store)).filter(([, each]) => each.host === host)
    .map(([, { title, why, fix }]) => warning("data", `${title}. ${why}`, fix));
}

async function readNotices(store: Store): Promise<[string, FailureSpec][]> {
  const found = await store.maintenance.failures().listed().catch(skipDamaged);
  return Object.entries(found?.spec.failures ?? {}).filter(([, { kind }]) => kind === "data");
}

function isAbout({ kind, of }: FailureSpec, ref: ServiceRef): boolean {
  return kind === "data" && formatServiceRef(of!.ref) === formatServiceRef(ref);
}

function keyOf(
  host: string,
  ref: ServiceRef,
  { directory, restored = "" }: HeldDirectorySpec,
): string {
  return `data ${host} ${formatServiceRef(ref)} ${directory.id} ${restored}`.trimEnd();
}
