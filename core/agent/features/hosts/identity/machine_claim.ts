/**
 * Detection of copied disks. A copy may have the same machine id, name and address as its original, so only the boot id
 * distinguishes the two machines.
 *
 * 1. The first agent of each boot claims the host by compare-and-swap. A restarted agent finds the claim of its boot.
 * 2. After a reboot, the agent first needs evidence that the claim's holder has stopped. After a graceful shutdown or a
 *    recorded outage, the last heartbeat is that evidence. Otherwise the agent watches the heartbeat.
 * 3. If a copy has claimed the host while the original's agent was stopped or cut off, the original takes the claim
 *    back and rejects the copy's boot.
 */
import type { Clock } from "../../../../ports/mod.ts";
import {
  isConflict,
  type MachineClaimSpec,
  type MachineRecordSpec,
  skipDamaged,
} from "../../../../store/mod.ts";
import { bootOfProcess, shortBootId } from "../../../runtime/members/boot_id.ts";
import { announcesRestart } from "../../../runtime/members/heartbeat_words.ts";
import { notifyOriginal } from "./duplicate_notice.ts";
import type { HostRecords, IdentityContext } from "./identity_context.ts";

/** The heartbeat of a live agent changes within this time: two intervals plus one write. */
const heartbeatTimeoutMs = 5_000;
/** The timeout after a heartbeat that announces an agent restart. It is well below the boot gate's timeout. */
const restartTimeoutMs = 20_000;
const heartbeatPollMs = 250;
/** A stale first read and a late write of the previous boot can each look like one change. */
const liveChangesMin = 3;
const rejectedBootsMax = 8;

/** The current claim. `spec` is absent if there is no claim, or if the claim is damaged. */
interface Claim {
  readonly generation: number;
  readonly spec?: MachineClaimSpec;
}

export interface IdentityCheck {
  readonly claim: Claim;
  /** The evidence that another machine holds the identity. Absent if this machine may claim the host. */
  readonly duplicate?: string;
}

/** Returns the local record of the last claim, unless the record is damaged or from an earlier membership. */
export async function readMachineRecord(
  { own, host, cluster }: IdentityContext,
): Promise<MachineRecordSpec | undefined> {
  const record = await own.machine.read().catch(skipDamaged);
  return record?.host === host && record.cluster === cluster ? record : undefined;
}

/** A failure is only logged, so that an agent can start on a full disk. The next boot then watches the heartbeat. */
export async function writeMachineRecord(
  { own, ports }: IdentityContext,
  record: MachineRecordSpec,
): Promise<void> {
  await own.machine.write(record).catch((error) =>
    ports.logger.log("warning", "Cannot record the host's identity", { error: String(error) })
  );
}

/** Checks whether another machine holds the host's identity. Writes nothing. */
export async function checkIdentity(
  context: IdentityContext,
  store: HostRecords,
  record: MachineRecordSpec | undefined,
): Promise<IdentityCheck> {
  const claim = await readClaim(store, context.host);
  return { claim, duplicate: await findOtherHolder(context, store, record, claim.spec) };
}

/** Claims the host for this boot. Returns the new local record, or `undefined` if another machine was faster. */
export async function claimHost(
  context: IdentityContext,
  store: HostRecords,
  record: MachineRecordSpec | undefined,
  { generation, spec: before }: Claim,
): Promise<MachineRecordSpec | undefined> {
  const { cluster, host, options: { boot, hostName: name, machine }, ports } = context;
  const isHolder = before?.boot === boot;
  const installation = isHolder
    ? before.installation
    : record?.installation ?? ports.random.bytes(8).toHex();
  if (!isHolder) {
    const isTakenBack = record?.boot === boot && before?.installation === installation;
    const rejected = [...before?.rejected ?? [], ...isTakenBack ? [before.boot] : []]
      .filter((each) => each !== boot).slice(-rejectedBootsMax);
    const spec = { boot, installation, name, ...(machine !== undefined && { machine }), rejected };
    try {
      await store.machine(host).write(spec, generation);
    } catch (error) {
      if (isConflict(error)) return undefined;
      throw error;
    }
  }
  if (record?.boot === boot && record.installation === installation) return record;
  const claimed = { host, cluster, boot, installation };
  await writeMachineRecord(context, claimed);
  return claimed;
}

async function readClaim(store: HostRecords, host: string): Promise<Claim> {
  const document = store.machine(host);
  try {
    return await document.newest() ?? { generation: 0 };
  } catch (error) {
    skipDamaged(error);
    return { generation: (await document.history()).at(-1) ?? 0 };
  }
}

/** Returns the evidence that another machine holds the identity, or `undefined` if there is none. */
async function findOtherHolder(
  context: IdentityContext,
  store: HostRecords,
  record: MachineRecordSpec | undefined,
  claim: MachineClaimSpec | undefined,
): Promise<string | undefined> {
  const { host, options, ports } = context;
  if (claim?.boot === options.boot) return undefined;
  if (record?.boot === options.boot) {
    if (claim?.rejected.includes(options.boot)) {
      return `Machine "${claim.name}" was already running as that host`;
    }
    if (claim === undefined || claim.installation === record.installation) return undefined;
  } else if (record && claim && claim.boot !== record.boot && isOtherMachine(context, claim)) {
    // A moved disk is never outdated, and a return to a snapshot stays on the same machine.
    return `Machine "${claim.name}" has run as that host since this disk was copied`;
  }
  const document = await store.host(host).read().catch(skipDamaged);
  if (document === undefined) return undefined;
  const heartbeat = await store.heartbeat(host);
  // Older agents write no claim, so the first start after an upgrade is recognized by their other files.
  const isOwnBoot = document.boot === options.boot ||
    bootOfProcess(heartbeat) === shortBootId(options.boot);
  if (claim === undefined && isOwnBoot) return undefined;
  const alive = `Another machine runs as that host at ${document.address}`;
  // The heartbeat is not enough if the original stores the state, because the state was then copied too.
  if (await notifyOriginal(context, document)) return alive;
  const isLastHolder = claim !== undefined && claim.boot === record?.boot;
  if (heartbeat === undefined) return undefined;
  if (isLastHolder && record.stopped && heartbeat.startsWith(`${record.stopped} `)) {
    return undefined;
  }
  const outage = (await store.absence(host).newest().catch(skipDamaged))?.spec;
  if (outage?.heartbeat === heartbeat && !outage.isBack) return undefined;
  // A copy with an older agent writes heartbeats without a claim. Such a copy must not displace the last holder.
  const isHolder = (boot: string | undefined): boolean =>
    isLastHolder ? boot === shortBootId(claim.boot) : boot !== shortBootId(options.boot);
  const isAlive = await keepsChanging(
    ports.clock,
    () => store.heartbeat(host),
    heartbeat,
    isHolder,
  );
  return isAlive ? alive : undefined;
}

function isOtherMachine(
  { options }: IdentityContext,
  { name, machine }: MachineClaimSpec,
): boolean {
  const hasOtherId = machine !== undefined && options.machine !== undefined &&
    machine !== options.machine;
  return hasOtherId || name !== options.hostName;
}

/** Whether a boot that `isHolder` accepts keeps writing new heartbeats. */
async function keepsChanging(
  clock: Clock,
  read: () => Promise<string | undefined>,
  first: string,
  isHolder: (boot: string | undefined) => boolean,
): Promise<boolean> {
  const seen = new Set([first]);
  let endMs = clock.monotonicMs() +
    (announcesRestart(first) ? restartTimeoutMs : heartbeatTimeoutMs);
  while (seen.size <= liveChangesMin && clock.monotonicMs() < endMs) {
    await clock.sleep(heartbeatPollMs);
    const heartbeat = await read();
    if (!heartbeat || seen.has(heartbeat) || !isHolder(bootOfProcess(heartbeat))) continue;
    seen.add(heartbeat);
    endMs = Math.max(endMs, clock.monotonicMs() + heartbeatTimeoutMs);
  }
  return seen.size > liveChangesMin;
}
