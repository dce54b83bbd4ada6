/**
 * The backup queue: hosts use a repository one at a time, and stop the replicas of a service one host at a time.
 *
 * 1. A host appends a claim to one document in the shared state, by compare-and-swap.
 * 2. The claim is granted when no earlier claim conflicts with it.
 * 3. The host removes its claim when the work ends, or after its agent restarts. Waiting hosts remove the claims of dead hosts.
 *
 * A host that was wrongly declared dead can overlap with the next holder. The locks of restic and borg still protect the repository then.
 */
import { describeOtherService, formatServiceRef, Mutex, sameJson } from "../../../../base/mod.ts";
import type { Random } from "../../../../ports/mod.ts";
import {
  type BackupClaimSpec,
  changeDocument,
  isConflict,
  type Store,
} from "../../../../store/mod.ts";
import type { AgentContext } from "../../../runtime/context/agent_context.ts";
import { type Controller, onStart } from "../../../runtime/controllers/controller.ts";
import { WorkQueue } from "../../../runtime/controllers/work_queue.ts";

const pollIntervalMs = 1_000;
/** A release can fail, and a write that timed out can still arrive. A periodic sync removes the leftover claim. */
const resyncIntervalMs = 60_000;
const idBytes = 8;

export type ClaimRequest = Omit<BackupClaimSpec, "id" | "host" | "waitsFor">;

/** Publishes why the holder of a claim is waiting. `undefined` ends the wait. */
export type ReportWait = (waitsFor: string | undefined) => Promise<void>;

type QueueContext = Pick<AgentContext, "clock" | "host" | "store"> & {
  readonly membership: Pick<AgentContext["membership"], "liveness">;
};

export class BackupQueue {
  readonly #context: QueueContext;
  readonly #random: Random;
  /** The claims of this agent process, by id. */
  readonly #local = new Map<string, BackupClaimSpec>();
  readonly #resyncs: WorkQueue;
  #wasUsed = false;
  readonly #mutex = new Mutex();

  constructor(context: QueueContext, random: Random) {
    this.#context = context;
    this.#random = random;
    this.#resyncs = new WorkQueue(context.clock);
  }

  /** Removes this host's leftover claims, including those of the previous agent process. */
  controller(): Controller {
    return {
      name: "backup-queue",
      action: "update the backup queue",
      queue: this.#resyncs,
      triggers: [onStart],
      reconcile: async () => {
        const isSynced = await this.#sync().then(() => true, () => false);
        return isSynced && !this.#wasUsed ? undefined : { ms: resyncIntervalMs };
      },
    };
  }

  /** Waits until the claim is granted, runs `work`, and releases the claim. */
  async hold<T>(
    request: ClaimRequest,
    signal: AbortSignal,
    work: (reportWait: ReportWait) => Promise<T>,
  ): Promise<T> {
    const { clock, host } = this.#context;
    const claim = { ...request, id: this.#random.bytes(idBytes).toHex(), host };
    this.#local.set(claim.id, claim);
    this.#wasUsed = true;
    try {
      while (!await this.#isGranted(claim)) await clock.sleep(pollIntervalMs, signal);
      return await work(async (waitsFor) => {
        this.#local.set(claim.id, { ...claim, ...(waitsFor !== undefined && { waitsFor }) });
        await this.#sync();
      });
    } finally {
      this.#local.delete(claim.id);
      await this.#sync().catch(() => {});
      this.#resyncs.add();
    }
  }

  async #isGranted(claim: BackupClaimSpec): Promise<boolean> {
    try {
      return blockerOf(await this.#sync(), claim) === undefined;
    } catch (error) {
      // Conflicts are normal, because many hosts enqueue in the same second.
      if (isConflict(error)) return false;
      throw error;
    }
  }

  /** Writes this agent's claims to the queue, and removes stale claims. Returns the queue. */
  #sync(): Promise<readonly BackupClaimSpec[]> {
    return this.#mutex.run(async () => {
      const document = this.#context.store.maintenance.backupQueue();
      const written = await changeDocument(
        document,
        async (queue) => {
          const before = queue?.claims ?? [];
          let claims: BackupClaimSpec[] = [];
          for (const claim of before) {
            const local = this.#local.get(claim.id);
            if (local || await this.#isOfLiveHost(claim)) claims.push(local ?? claim);
          }
          for (const claim of this.#local.values()) {
            if (!claims.some(({ id }) => id === claim.id)) claims = enqueue(claims, claim);
          }
          const summary = (all: readonly BackupClaimSpec[]) =>
            all.map(({ id, waitsFor = "" }) => [id, waitsFor]);
          return sameJson(summary(claims), summary(before)) ? undefined : { claims };
        },
      );
      return written?.spec.claims ?? [];
    });
  }

  /** Whether a claim belongs to another host that may still be running. */
  async #isOfLiveHost({ host }: BackupClaimSpec): Promise<boolean> {
    const { host: self, membership, store } = this.#context;
    if (host === self) return false;
    const liveness = membership.liveness(host);
    // A host that was removed from the cluster stays suspect, because it has no heartbeat to watch.
    if (liveness === "suspect") return await store.host(host).read() !== undefined;
    return liveness === "alive";
  }
}

/** A restore goes ahead of all waiting claims, because recovery comes first. */
function enqueue(claims: readonly BackupClaimSpec[], claim: BackupClaimSpec): BackupClaimSpec[] {
  if (claim.purpose !== "restore") return [...claims, claim];
  const granted = claims.filter((each) => blockerOf(claims, each) === undefined);
  return [...granted, claim, ...claims.filter((each) => !granted.includes(each))];
}

/** Returns the first earlier claim that conflicts with `claim`. */
function blockerOf(
  claims: readonly BackupClaimSpec[],
  claim: BackupClaimSpec,
): BackupClaimSpec | undefined {
  if (claim.skipsQueue) return undefined;
  return claims.slice(0, claims.findIndex(({ id }) => id === claim.id)).find((earlier) => {
    // A claim's holder that is itself waiting does not use the repository.
    if (claim.purpose === "restore" && earlier.waitsFor !== undefined) return false;
    if (earlier.repository === claim.repository) {
      return earlier.purpose === "backup" || claim.purpose === "backup";
    }
    return earlier.stops && claim.stops && isSameService(earlier, claim);
  });
}

function isSameService(a: Pick<BackupClaimSpec, "ref">, b: Pick<BackupClaimSpec, "ref">): boolean {
  return formatServiceRef(a.ref) === formatServiceRef(b.ref);
}

export async function readClaims(store: Store): Promise<readonly BackupClaimSpec[]> {
  return (await store.maintenance.backupQueue().newest())?.spec.claims ?? [];
}

/** Identifies the work of one host for one policy. */
export type Waiter = Pick<BackupClaimSpec, "host" | "ref" | "policy" | "purpose">;

/**
 * Returns the text that follows "waits for" in a message, or `undefined` if the work is not waiting.
 *
 * @param isRequested A user requested the work. A requested backup without a claim waits for the host's current backup.
 */
export function describeWait(
  claims: readonly BackupClaimSpec[],
  waiter: Waiter,
  isRequested = false,
): string | undefined {
  const ofHost = claims.filter(({ host, purpose }) =>
    host === waiter.host && purpose === waiter.purpose
  );
  const claim = ofHost.find((each) => each.policy === waiter.policy && isSameService(each, waiter));
  if (claim === undefined) {
    const current = isRequested && waiter.purpose === "backup" ? ofHost.at(0) : undefined;
    return current && describeBlocker(claims, current, waiter, "a host makes one backup at a time");
  }
  const blocker = blockerOf(claims, claim);
  if (blocker === undefined) return claim.waitsFor;
  const rule = blocker.repository === claim.repository
    ? `hosts use "${claim.repository}" one at a time`
    : "hosts stop the service's programs one at a time";
  return describeBlocker(claims, blocker, waiter, rule);
}

function describeBlocker(
  claims: readonly BackupClaimSpec[],
  blocker: BackupClaimSpec,
  waiter: Waiter,
  rule: string,
): string {
  const { purpose, ref, host } = blocker;
  const work = purpose === "trial" ? "trial restore" : purpose;
  const earlier = blockerOf(claims, blocker);
  const cause = earlier ? `host "${earlier.host}"` : blocker.waitsFor;
  const service = describeOtherService(ref, waiter.ref, formatServiceRef(ref));
  return `the ${work} of ${service} on host "${host}", because ${rule}` +
    (cause === undefined ? "" : `. That ${work} waits for ${cause}`);
}
