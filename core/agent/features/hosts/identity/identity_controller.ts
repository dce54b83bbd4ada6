/**
 * Defends the identity of a running host: renews a lost claim, repairs a host document that another machine has written,
 * and lists the host's copies in that document.
 */
import { parseEndpoint, sameJson } from "../../../../base/mod.ts";
import {
  type DuplicateSpec,
  type HostSpec,
  type MachineRecordSpec,
  skipDamaged,
} from "../../../../store/mod.ts";
import type { AgentContext } from "../../../runtime/context/agent_context.ts";
import type { Controller } from "../../../runtime/controllers/controller.ts";
import type { UpkeepRequest } from "../../../runtime/members/maintenance_requests.ts";
import { requestMaintenance } from "../../../runtime/members/peer_requests.ts";
import { noticeIntervalMs } from "./duplicate_notice.ts";
import type { IdentityContext } from "./identity_context.ts";
import { checkIdentity, claimHost, writeMachineRecord } from "./machine_claim.ts";
import { quarantine } from "./quarantine.ts";

const checkEveryBeats = 15;
/** A copy is no longer listed after this time without a sign of life. */
const duplicateExpiryMs = 4 * noticeIntervalMs;
const duplicatesMax = 16;

export interface AdmittedHost {
  readonly context: IdentityContext;
  readonly record: MachineRecordSpec;
  readonly processId: string;
  /** The copies that the previous agent process listed. */
  readonly duplicates: readonly DuplicateSpec[];
  /** Writes the host's document with these copies. */
  publish(duplicates: readonly DuplicateSpec[]): Promise<void>;
}

export class IdentityController {
  readonly #context: AgentContext;
  readonly #admitted: AdmittedHost;
  /** The known copies, by address. */
  readonly #duplicates = new Map<string, { spec: DuplicateSpec; seenMs: number }>();
  #record: MachineRecordSpec;
  /** Set if this machine has turned out to be the copy. */
  #evidence: string | undefined;

  constructor(context: AgentContext, admitted: AdmittedHost) {
    this.#context = context;
    this.#admitted = admitted;
    this.#record = admitted.record;
    const seenMs = context.clock.monotonicMs();
    for (const spec of admitted.duplicates) this.#duplicates.set(spec.address, { spec, seenMs });
  }

  controller(): Controller {
    const { context, processId: stopped } = this.#admitted;
    return {
      name: "identity",
      action: "check that no other machine has this host's identity",
      interval: { beats: checkEveryBeats },
      initialDelay: { beats: checkEveryBeats },
      isDetached: true,
      reconcile: () => this.#check(),
      stop: () => writeMachineRecord(context, { ...this.#record, stopped }),
    };
  }

  /** Handles the notice of a copy of this host, or relays the notice to the copy's original. */
  async onNotice(notice: Extract<UpkeepRequest, { ask: "duplicate" }>): Promise<void> {
    const { host, name, address, relay } = notice;
    if (relay) {
      await requestMaintenance(this.#context, host, { ...notice, relay: false }, "report a copy");
    } else if (host === this.#context.host && this.#add({ address, name })) {
      // The copy waits for the answer, which must not depend on shared storage.
      void this.#report({ address, name });
      this.#admitted.publish(this.#listed()).catch(() => {}); // the next check repeats the write
    }
  }

  /** Called after the agent has stopped. Throws `AGENT_DUPLICATE_HOST` if it stopped because this machine is a copy. */
  async quarantineIfDuplicate(): Promise<void> {
    if (this.#evidence) await quarantine(this.#admitted.context, this.#evidence);
  }

  async #check(): Promise<void> {
    const { bus, host, options, shutdown, store } = this.#context;
    const document = await store.host(host).read().catch(skipDamaged);
    // A removed host must not recreate its documents.
    if (document === undefined) return;
    const isForeign = document.boot !== options.boot;
    if (isForeign && !await this.#defendClaim(document)) return;
    await this.#expire();
    if (!isForeign && sameJson(document.duplicates ?? [], this.#listed())) return;
    if (!shutdown.signal.aborted) await this.#admitted.publish(this.#listed());
    // The other machine may have overwritten the statuses too.
    if (isForeign) bus.requestReconcile("all", "identity");
  }

  /** Returns whether this machine holds the claim. Stops the agent if this machine is the copy. */
  async #defendClaim({ address, api }: HostSpec): Promise<boolean> {
    const { options, shutdown, store } = this.#context;
    const { context } = this.#admitted;
    const { claim, duplicate } = await checkIdentity(context, store, this.#record);
    if (shutdown.signal.aborted) return false;
    if (duplicate) {
      this.#evidence = duplicate;
      shutdown.abort();
      return false;
    }
    // Only an older agent writes the document without a claim. A restored state has an old document and an old claim.
    if (claim.spec?.boot === options.boot && this.#add({ address, api })) {
      await this.#report({ address });
    }
    const record = await claimHost(context, store, this.#record, claim);
    this.#record = record ?? this.#record;
    return record !== undefined;
  }

  /** Returns whether the copy is new. */
  #add(spec: DuplicateSpec): boolean {
    const isNew = !this.#duplicates.has(spec.address);
    if (isNew && this.#duplicates.size >= duplicatesMax) return false;
    this.#duplicates.set(spec.address, { spec, seenMs: this.#context.clock.monotonicMs() });
    return isNew;
  }

  async #report(spec: DuplicateSpec): Promise<void> {
    const { host, logger, recorder } = this.#context;
    const { address, name } = spec;
    logger.log("warning", "Another machine has the identity of this host", { address });
    const data = { host, address, ...(name && { name }) };
    await recorder.record({ type: "host-duplicate", data });
  }

  /** Forgets silent copies. An older agent sends no notice, so its API is polled instead. */
  async #expire(): Promise<void> {
    const { clock, host, options, peers } = this.#context;
    for (const [address, entry] of this.#duplicates) {
      const api = parseEndpoint(entry.spec.api ?? "");
      const isAnswering = api !== undefined && address !== options.listen.api.host &&
        await peers.of({ id: host, api }).memoryUsed().then(() => true, () => false);
      if (isAnswering) entry.seenMs = clock.monotonicMs();
      if (clock.monotonicMs() - entry.seenMs > duplicateExpiryMs) this.#duplicates.delete(address);
    }
  }

  #listed(): DuplicateSpec[] {
    return [...this.#duplicates.values()].map(({ spec }) => spec);
  }
}
