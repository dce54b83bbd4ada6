/**
 * The mirror: a local copy of the shared documents of this host's services. If the state is restored from a backup, the host copies
 * the changes since that backup back into the state (`restore_controller.ts`).
 *
 * Each batch of saves first increases the mirror's sequence number in the state. An entry whose number is higher than the number in
 * the restored state is therefore newer than the backup, regardless of clocks.
 */
import { fail, formatServiceRef, Mutex, type ServiceRef, toProblem } from "../../../base/mod.ts";
import {
  changeDocument,
  type MirrorEntry,
  type MirrorIndex,
  type ServiceCopy,
  type ServiceSpec,
  sha256,
  shortDigest,
  skipDamaged,
} from "../../../store/mod.ts";
import type { AgentContext } from "../../runtime/context/agent_context.ts";
import type { Signal } from "../../runtime/context/bus.ts";
import type { Controller } from "../../runtime/controllers/controller.ts";
import { WorkQueue } from "../../runtime/controllers/work_queue.ts";
import { secretsNamedIn } from "../../services/state/secrets_read.ts";
import type { ServiceState } from "../../services/state/service_state.ts";

/** A new graph or secret is saved at once. Changes of the status are collected for this long, and a failed save is retried after it. */
const batchMs = 10_000;
/** The services of a batch share one sequence number, and their documents are in memory at the same time. */
const batchServicesMax = 16;
const lineageMax = 20;
const deletedMax = 200;
const templateBytesMax = 4 * 1024 * 1024;

/** A service that differs from its mirror entry. */
interface Change {
  readonly ref: ServiceRef;
  readonly before: MirrorEntry | undefined;
  /** Missing if the service has been deleted. */
  readonly current?: {
    readonly copy: ServiceCopy;
    readonly digest: string;
    readonly request: ServiceSpec;
  };
}

export class Mirror {
  readonly #dirty = new Map<string, ServiceRef>();
  /** By mirrored service: the digest of its saved copy, once this process has read or written the entry. */
  readonly #saved = new Map<string, string | undefined>();
  readonly #queue: WorkQueue;
  #index: MirrorIndex;
  readonly #mutex = new Mutex();

  private constructor(private readonly context: AgentContext, index: MirrorIndex) {
    this.#index = index;
    this.#queue = new WorkQueue(context.clock);
  }

  static async open(context: AgentContext): Promise<Mirror> {
    const { cluster: { id }, own } = context;
    const found = await own.mirror.index().read();
    if (found !== undefined && found.cluster !== id) await own.mirror.clear();
    const empty = { cluster: id, sequence: 0, restores: [], deleted: [] };
    const mirror = new Mirror(context, found?.cluster === id ? found : empty);
    for (const ref of await own.mirror.services()) {
      mirror.#saved.set(formatServiceRef(ref), undefined);
      // The service may have been deleted while the agent was down.
      mirror.#dirty.set(formatServiceRef(ref), ref);
    }
    return mirror;
  }

  get index(): MirrorIndex {
    return this.#index;
  }

  /** A service stays mirrored after its instances have left this host, because an older graph would start them here again. */
  includes({ ref, instances }: Pick<ServiceState, "ref" | "instances">): boolean {
    return this.#saved.has(formatServiceRef(ref)) ||
      instances.some(({ host }) => host === this.context.host);
  }

  /** Schedules a save of a service. */
  markDirty(ref: ServiceRef, { isUrgent }: { readonly isUrgent: boolean }): void {
    const name = formatServiceRef(ref);
    if (!this.#saved.has(name)) this.#saved.set(name, undefined);
    this.#dirty.set(name, ref);
    if (isUrgent) this.#queue.add();
    else this.#queue.addAfter(undefined, { ms: batchMs });
  }

  /** Returns the sequence number that the state has for this mirror, if any. */
  async publishedSequence(): Promise<number | undefined> {
    const { host, store } = this.context;
    return (await store.mirror.sequence(host).newest().catch(skipDamaged))?.spec.sequence;
  }

  /** Raises the sequence number in the state to the mirror's own, after the newer entries have been copied into the state. */
  async catchUp(): Promise<void> {
    const { host, store } = this.context;
    const { sequence } = this.#index;
    await changeDocument(
      store.mirror.sequence(host),
      (before) => (before?.sequence ?? 0) < sequence ? { sequence } : undefined,
    );
  }

  completeRestore(id: string): Promise<void> {
    return this.#mutex.run(() => this.#writeIndex({ restores: [...this.#index.restores, id] }));
  }

  /**
   * Saves the services that have changed.
   *
   * @param checkRestore Pauses the host if the state has been restored. The older documents must not overwrite the mirror.
   */
  controller(checkRestore: () => Promise<void>): Controller {
    const { bus, isolation } = this.context;
    const isCurrent = async (): Promise<boolean> => {
      await checkRestore();
      return !isolation.problem;
    };
    return {
      name: "mirror",
      action: "mirror a service",
      queue: this.#queue,
      triggers: [() => bus.listen((signal) => this.#onSignal(signal))],
      ...(this.#dirty.size > 0 && { initialDelay: { ms: batchMs } }),
      reconcile: async (_, signal) => {
        const refs = [...this.#dirty.values()];
        for (let at = 0; at < refs.length; at += batchServicesMax) {
          const batch = refs.slice(at, at + batchServicesMax);
          await this.#mutex.run(() => this.#saveBatch(batch, isCurrent, signal));
        }
        return this.#dirty.size > 0 ? { ms: batchMs } : undefined;
      },
    };
  }

  /** Schedules a save if the status or a secret of a mirrored service may have changed, or if this host has completed its deletion. */
  #onSignal(signal: Signal): void {
    if (signal.kind === "event" && signal.event.type === "deleted") {
      const ref = { namespace: signal.event.namespace!, service: signal.event.service! };
      if (this.#saved.has(formatServiceRef(ref))) this.markDirty(ref, { isUrgent: true });
    } else if (
      signal.kind === "graph" || signal.kind === "reconcile" || signal.kind === "reported" ||
      signal.kind === "jobs" ||
      signal.kind === "observed" && signal.host === ""
    ) {
      if (this.#saved.has(formatServiceRef(signal.ref))) {
        // Another host announces a changed secret with a hint that names no observer.
        const isUrgent = signal.kind === "observed" ||
          signal.kind === "reconcile" && ["confinement", "secret"].includes(signal.reason);
        this.markDirty(signal.ref, { isUrgent });
      }
    }
  }

  /**
   * Saves the services that differ from their entries, under one sequence number. All documents are read before the number
   * increases, so a backup that has the number also has the documents.
   */
  async #saveBatch(
    refs: readonly ServiceRef[],
    isCurrent: () => Promise<boolean>,
    signal: AbortSignal,
  ): Promise<void> {
    const changes: Change[] = [];
    for (const ref of refs) {
      if (signal.aborted || this.context.isolation.problem) break;
      this.#dirty.delete(formatServiceRef(ref));
      const change = await this.#readChange(ref).catch((error) => this.#onFailure([ref], error));
      if (change) changes.push(change);
    }
    if (changes.length === 0) return;
    const changed = changes.map(({ ref }) => ref);
    try {
      if (!await isCurrent()) return this.#requeue(changed);
      const sequence = await this.#nextSequence();
      const deleted = changes.filter(({ current }) => current === undefined)
        .map(({ ref, before }) => ({ ref, sequence, lineage: before!.lineage }));
      await this.#writeIndex({
        sequence,
        deleted: [...this.#index.deleted, ...deleted].slice(-deletedMax),
      });
    } catch (error) {
      return this.#onFailure(changed, error);
    }
    for (const change of changes) {
      await this.#writeChange(change).catch((error) => this.#onFailure([change.ref], error));
    }
  }

  /** Returns `undefined` if the service's entry needs no new sequence number. */
  async #readChange(ref: ServiceRef): Promise<Change | undefined> {
    const { own, store } = this.context;
    const name = formatServiceRef(ref);
    const graph = await store.graph(ref).listed() ?? await store.graph(ref).newest();
    if (graph === undefined) {
      const before = await own.mirror.entry(ref).read();
      if (before !== undefined) return { ref, before };
      await this.#remove(ref);
      return undefined;
    }
    const [copy, request] = await Promise.all([
      store.mirror.copyOut(ref, graph, [...secretsNamedIn(graph.spec.clout).keys()]),
      store.asked(ref).at(graph.spec.serviceGeneration),
    ]);
    // The service is being removed, and its next pass schedules another save.
    if (copy === undefined || request === undefined) return undefined;
    const digest = digestOf(copy);
    if (this.#saved.get(name) === digest) return undefined;
    const before = await own.mirror.entry(ref).read();
    if (before === undefined || digestOf(before) !== digest) {
      return { ref, before, current: { copy, digest, request: request.spec } };
    }
    this.#saved.set(name, digest);
  }

  async #writeChange({ ref, before, current }: Change): Promise<void> {
    if (current === undefined) return await this.#remove(ref);
    const { copy, digest, request } = current;
    if (before?.request.text !== copy.request.text) await this.#saveTemplate(ref, request);
    const lineage = [...new Set([...before?.lineage ?? [], shortDigest(copy.graph.text)])];
    await this.context.own.mirror.entry(ref).write({
      ...copy,
      sequence: this.#index.sequence,
      lineage: lineage.slice(-lineageMax),
    });
    this.#saved.set(formatServiceRef(ref), digest);
  }

  async #remove(ref: ServiceRef): Promise<void> {
    const { mirror } = this.context.own;
    await mirror.template(ref).remove();
    await mirror.entry(ref).remove();
    this.#saved.delete(formatServiceRef(ref));
  }

  #onFailure(refs: readonly ServiceRef[], error: unknown): undefined {
    const { code, what, why } = toProblem(error, "mirror a service");
    if (code !== "STATE_DAMAGED") this.#requeue(refs);
    for (const ref of refs) {
      this.context.logger.log("warning", "The local copy of a service could not be updated", {
        ...ref,
        why: why ?? what,
      });
    }
  }

  #requeue(refs: readonly ServiceRef[]): void {
    for (const ref of refs) this.#dirty.set(formatServiceRef(ref), ref);
  }

  async #saveTemplate(ref: ServiceRef, { template }: ServiceSpec): Promise<void> {
    const { own, store } = this.context;
    const document = own.mirror.template(ref);
    if ((await document.read())?.ref.digest === template.digest) return;
    const found = await store.packages.files(template).catch((error) => {
      // The graph is worth saving without its template.
      if (!toProblem(error, "read a template").code.startsWith("STATE_PACKAGE_")) throw error;
    });
    if (found === undefined) return;
    const sizeBytes = found.values()
      .reduce((sum, { bytes, large }) => sum + (large ? Infinity : bytes.length), 0);
    if (sizeBytes > templateBytesMax) return await document.write({ ref: template });
    const files = found.entries().map(([path, { bytes, executable }]) =>
      [path, { base64: bytes.toBase64(), executable }] as const
    );
    await document.write({ ref: template, files: Object.fromEntries(files) });
  }

  async #nextSequence(): Promise<number> {
    const { host, store } = this.context;
    const local = this.#index.sequence;
    const written = await changeDocument(store.mirror.sequence(host), (before) => {
      const published = before?.sequence ?? local;
      if (published >= local) return { sequence: published + 1 };
      // The published sequence number is behind, so the state was restored. Raising the number would hide that.
      fail("STATE_CONFLICT", { what: "The state has been restored from a backup" });
    });
    return written!.spec.sequence;
  }

  async #writeIndex(change: Partial<MirrorIndex>): Promise<void> {
    const index = { ...this.#index, ...change };
    await this.context.own.mirror.index().write(index);
    this.#index = index;
  }
}

function digestOf({ graph, request, sealed, status }: ServiceCopy): string {
  return sha256(JSON.stringify([graph, request, sealed, status]));
}
