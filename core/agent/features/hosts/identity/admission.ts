/** The identity check of a starting agent, and the idle loop of an agent that the check has refused. */
import { ProblemError } from "../../../../base/mod.ts";
import { type MachineRecordSpec, openHostRecords } from "../../../../store/mod.ts";
import type { AgentOptions, AgentPorts } from "../../../runtime/context/agent_ports.ts";
import { hostIdOf, openHostStores } from "../enrollment/seed.ts";
import { noticeIntervalMs, reportDuplicate } from "./duplicate_notice.ts";
import { duplicateMarkerPath, releaseUnits } from "./held_units.ts";
import type { HostRecords, IdentityContext } from "./identity_context.ts";
import {
  checkIdentity,
  claimHost,
  type IdentityCheck,
  readMachineRecord,
} from "./machine_claim.ts";
import { quarantine, readDuplicateMarker } from "./quarantine.ts";

const markerPollMs = 1_000;

/** Returns the identity on this machine's disk, or `undefined` if the machine belongs to no cluster. */
export async function openIdentity(
  ports: AgentPorts,
  options: AgentOptions,
): Promise<IdentityContext | undefined> {
  const { own } = openHostStores(ports, options);
  const self = await own.agent.read();
  const named = { ...options, hostName: hostIdOf(options) };
  return self && { ports, options: named, own, host: self.host, cluster: self.cluster };
}

/**
 * Quarantines the machine if it is a copy, without any write to shared storage. Returns `undefined` if shared storage
 * cannot be read.
 */
export async function refuseDuplicate(
  context: IdentityContext,
): Promise<IdentityCheck | undefined> {
  const marker = await readDuplicateMarker(context.own, context.host);
  if (marker) await quarantine(context, marker.why);
  const record = await readMachineRecord(context);
  const store = recordsOf(context);
  if ((await store.cluster().catch(ignoreProblem))?.id !== context.cluster) return undefined;
  const check = await checkIdentity(context, store, record).catch(ignoreProblem);
  if (check?.duplicate) await quarantine(context, check.duplicate);
  return check;
}

/** Claims the host for this boot, or quarantines the machine. `earlier` is the result of `refuseDuplicate`. */
export async function admit(
  context: IdentityContext,
  store: HostRecords,
  earlier: IdentityCheck | undefined,
): Promise<MachineRecordSpec> {
  const record = await readMachineRecord(context);
  for (let known = earlier;; known = undefined) {
    const { claim, duplicate } = known ?? await checkIdentity(context, store, record);
    if (duplicate) await quarantine(context, duplicate);
    if (record === undefined) await releaseUnits(context);
    const claimed = await claimHost(context, store, record, claim);
    if (claimed) return claimed;
  }
}

/** Reports this copy to its original periodically, until the marker is deleted or the signal is aborted. */
export async function waitInQuarantine(
  context: IdentityContext,
  signal: AbortSignal,
): Promise<void> {
  const { options, ports: { clock, files } } = context;
  const isMarked = async (): Promise<boolean> =>
    await files.stat(duplicateMarkerPath(options)) !== undefined;
  // If the marker could not be written, the agent repeats its check after one interval.
  if (!await isMarked()) await clock.sleep(noticeIntervalMs, signal).catch(() => {});
  const store = recordsOf(context);
  for (let dueMs = -Infinity; !signal.aborted && await isMarked();) {
    if (clock.monotonicMs() >= dueMs) {
      await reportDuplicate(context, store).catch(ignoreProblem);
      dueMs = clock.monotonicMs() + noticeIntervalMs;
    }
    await clock.sleep(markerPollMs, signal).catch(() => {});
  }
}

function recordsOf({ cluster, options, ports }: IdentityContext): HostRecords {
  return openHostRecords(openHostStores(ports, options).storeOptions, cluster);
}

function ignoreProblem(error: unknown): undefined {
  if (!(error instanceof ProblemError)) throw error;
}
