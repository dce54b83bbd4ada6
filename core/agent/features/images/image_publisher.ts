/**
 * Publishes this host's images in the background, and prunes the store.
 *
 * 1. The host records a lease with a new directory in the index.
 * 2. It exports the image to that directory.
 * 3. It replaces the lease with the image's entry, unless the lease was revoked or another host was first.
 */
import { formatServiceRef, lowerFirst, type ServiceRef, toProblem } from "../../../base/mod.ts";
import type { ImageIndexSpec, ImageKey, ImageLeaseSpec } from "../../../store/mod.ts";
import type { Kernel } from "../../engine/mod.ts";
import { afterMs, type Controller } from "../../runtime/controllers/controller.ts";
import { WorkQueue } from "../../runtime/controllers/work_queue.ts";
import {
  imageKindOf,
  type ImageNeed,
  imageNeedOf,
  isSameKey,
  nounOf,
} from "../../services/images/image_need.ts";
import type { BuiltItem, ServiceSnapshot } from "../../services/items/built_item.ts";
import { currentSnapshot } from "../../services/items/current_snapshot.ts";
import { readLocalState } from "../../services/state/local_state.ts";
import type { ServiceState } from "../../services/state/service_state.ts";
import { awayTest, factsOf, hasPeers } from "./cluster.ts";
import { currentStatus } from "./diverged_images.ts";
import { describeExport, exportImage, type ImageExport, refuse } from "./image_export.ts";
import { activeLease, findImage, isExact, withInstance, withLease } from "./image_index.ts";
import { ifChanged, pruneImages } from "./image_pruning.ts";
import { buildStepOf } from "./image_offers.ts";

/** The delay before a failed export is repeated. It is long, because an export may write gigabytes. */
const retryMs = 5 * 60_000;
/** The poll interval while another host exports an image of the same key. */
const leasePollMs = 5_000;
/** The poll interval while this host holds a lease and has not finished its build. */
const buildPollMs = 30_000;
/** How long the plugin may fail to find a finished build before the export counts as failed. */
const missingGraceMs = 15_000;
/** How long the other hosts keep waiting for a host that cannot inspect its image, before they build their own. */
const unknownGraceMs = 60_000;
/** An export competes with the container's start for podman's locks. If no other host needs the image, the start goes first. */
const startFirstMs = 1_000;
const exportsMax = 4;

interface Watched {
  readonly ref: ServiceRef;
  readonly deleted: AbortController;
  /** The failed exports, by node. */
  readonly failures: Map<
    string,
    { readonly key: ImageKey; readonly why: string; readonly atMs: number }
  >;
  /** The time since which this host should have each node's built image, in the current generation. */
  readonly builtAtMs: Map<string, number>;
  /** Since when each node's image cannot be inspected. */
  readonly unknownSinceMs: Map<string, number>;
  generation: number;
  hasOtherHosts: boolean;
}

interface Run {
  readonly state: ServiceState;
  readonly snapshot: ServiceSnapshot;
  readonly signal: AbortSignal;
}

export class ImagePublisher {
  readonly #queue: WorkQueue<ServiceRef>;
  /** The services that this host has reconciled, and that have or had nodes with images. */
  readonly #services = new Map<string, Watched>();

  constructor(private readonly kernel: Kernel) {
    this.#queue = new WorkQueue(kernel.clock, formatServiceRef);
  }

  onService({ asked, graph, instances, ref }: ServiceState): void {
    const name = formatServiceRef(ref);
    const known = this.#services.get(name);
    if (asked?.spec.deleting) {
      known?.deleted.abort();
      this.#services.delete(name);
      return;
    }
    const { generation, spec: { clout } } = graph!;
    if (known?.generation === generation) return;
    const hasImages = clout.vertexes.values().some((vertex) =>
      imageKindOf(vertex, vertex.artifacts)
    );
    known?.builtAtMs.clear();
    const hasOtherHosts = instances.some(({ host }) => host !== this.kernel.host);
    if (known) Object.assign(known, { generation, hasOtherHosts });
    else if (hasImages) {
      const failures = new Map();
      const deleted = new AbortController();
      this.#services.set(name, {
        ref,
        generation,
        hasOtherHosts,
        failures,
        builtAtMs: new Map(),
        unknownSinceMs: new Map(),
        deleted,
      });
    }
    this.request(ref);
  }

  request(ref: ServiceRef): void {
    if (this.#services.has(formatServiceRef(ref))) this.#queue.add(ref);
  }

  onBuilt(ref: ServiceRef, node: string): void {
    const watched = this.#services.get(formatServiceRef(ref));
    if (watched === undefined) return;
    watched.builtAtMs.set(node, this.kernel.clock.monotonicMs());
    if (watched.hasOtherHosts) this.#queue.add(ref);
    else this.#queue.addAfter(ref, { ms: startFirstMs });
  }

  /** Returns the services with images that this host has reconciled. */
  services(): ServiceRef[] {
    return [...this.#services.values()].map(({ ref }) => ref);
  }

  /** Returns the exports that have failed on this host. */
  failures(): { readonly ref: ServiceRef; readonly key: ImageKey; readonly why: string }[] {
    return [...this.#services.values()].flatMap(({ ref, failures }) =>
      [...failures.values()].map(({ key, why }) => ({ ref, key, why }))
    );
  }

  controller(): Controller<ServiceRef> {
    const { bus, isolation, membership } = this.kernel;
    const requestAll = (): void => this.#services.forEach(({ ref }) => this.request(ref));
    let hadPeers = false;
    return {
      name: "images",
      action: "publish or prune the images of a service",
      queue: this.#queue,
      concurrency: exportsMax,
      triggers: [
        () =>
          bus.listen((signal) => {
            if (signal.kind === "reported" || signal.kind === "ended") this.request(signal.ref);
          }),
        () =>
          membership.onChange((hosts) => {
            const wasAlone = !hadPeers;
            hadPeers = hosts.some((id) => membership.liveness(id) !== "left") ||
              hasPeers(this.kernel);
            if (wasAlone && hadPeers) requestAll();
          }),
        // The state may have been restored from a backup, which has no images.
        () => isolation.onLifted(requestAll),
      ],
      reconcile: async (ref, signal) => afterMs(await this.#reconcile(ref, signal)),
    };
  }

  /** Returns the delay until the next run, if an image is still unpublished. */
  async #reconcile(ref: ServiceRef, shutdown: AbortSignal): Promise<number | undefined> {
    const { planner } = this.kernel;
    const watched = this.#services.get(formatServiceRef(ref));
    if (watched === undefined) return;
    const readMs = this.kernel.clock.monotonicMs();
    const state = await readLocalState(this.kernel, ref);
    if (state.graph === undefined) return void this.#services.delete(formatServiceRef(ref));
    if (state.asked?.spec.deleting) return;
    const snapshot = await currentSnapshot(this.kernel, state);
    const run = { state, snapshot, signal: AbortSignal.any([shutdown, watched.deleted.signal]) };
    // Other hosts may be waiting for the built images. An up-to-date replica comes first, because its status proves that a build has ended.
    const rank = ({ isBuilt, item }: ImageNeed): number =>
      !isBuilt ? 2 : currentStatus(state, this.kernel.host, item.id) ? 0 : 1;
    const wanted = planner.items(snapshot).flatMap((built) => {
      const need = imageNeedOf(built.item, factsOf(this.kernel));
      return need && built.problem === undefined ? [{ built, need }] : [];
    }).sort((a, b) => rank(a.need) - rank(b.need));
    const needs = wanted.map(({ need }) => need);
    const steps = new Set(needs.map((need) => buildStepOf(ref, need)));
    // An instance that moves here may be building its image before the graph places it on this host.
    const hasArrivals = state.instances.some(({ moves }) => moves?.to === this.kernel.host);
    const isObsolete = (key: string): boolean =>
      !hasArrivals && key.startsWith(`build ${formatServiceRef(ref)} `) && !steps.has(key);
    await this.kernel.backgroundCommands.cancel(isObsolete, readMs);
    let index = await pruneImages(this.kernel, state, needs);
    const delays: number[] = [];
    const [attempted, unpublished] = [new Set<string>(), new Set<string>()];
    for (const { built, need } of wanted) {
      if (run.signal.aborted) return;
      // The replicas of a node share a built image, so one attempt is enough.
      if (need.isBuilt && attempted.has(need.key.node)) continue;
      if (!this.#isDue(run, index, built, need)) continue;
      attempted.add(need.key.node);
      const delayMs = await this.#attempt(run, watched, built, need);
      if (delayMs !== undefined) {
        delays.push(delayMs);
        unpublished.add(need.key.node);
      }
      if (!run.signal.aborted) index = await pruneImages(this.kernel, state, needs);
    }
    for (const node of watched.failures.keys()) {
      if (!unpublished.has(node)) watched.failures.delete(node);
    }
    return Math.min(...delays);
  }

  /** Whether the index may lack the item's image. A named image is published only for other hosts, once it is in use. */
  #isDue({ state }: Run, index: ImageIndexSpec, { item }: BuiltItem, need: ImageNeed): boolean {
    const image = findImage(index, need);
    if (need.isBuilt) return image === undefined;
    const observed = currentStatus(state, this.kernel.host, item.id);
    if (observed === undefined || !hasPeers(this.kernel)) return false;
    return !image || !isExact(image, need) ||
      image.id !== (observed.attributes.image_id ?? image.id);
  }

  /** Publishes an image, and records a failure instead of throwing. Returns the delay until the next attempt. */
  async #attempt(
    run: Run,
    { builtAtMs, failures, ref, unknownSinceMs }: Watched,
    built: BuiltItem,
    need: ImageNeed,
  ): Promise<number | undefined> {
    const { clock, logger, store } = this.kernel;
    const { node, source } = need.key;
    const failed = failures.get(node);
    const leftMs = failed?.key.source === source ? failed.atMs + retryMs - clock.monotonicMs() : 0;
    if (leftMs > 0) return leftMs;
    // The end of the build requests another run.
    if (this.kernel.backgroundCommands.isRunning(buildStepOf(ref, need))) return buildPollMs;
    try {
      const image = await describeExport(this.kernel, run.snapshot, built);
      unknownSinceMs.delete(node);
      if (image) return await this.#publish(run, need, image);
      return need.isBuilt ? await this.#awaitBuild(run, builtAtMs, need) : undefined;
    } catch (error) {
      if (run.signal.aborted) return;
      const { code, what, why: cause } = toProblem(error, "publish the image");
      if (code === "PLUGIN_CANNOT_CHECK") {
        const sinceMs = unknownSinceMs.getOrInsert(node, clock.monotonicMs());
        if (clock.monotonicMs() - sinceMs < unknownGraceMs) return leasePollMs;
      }
      const why = lowerFirst(cause ?? what);
      logger.log("warning", `Cannot publish the ${nounOf(need.key)} of ${need.item.id}`, {
        ...ref,
        why,
      });
      failures.set(node, { key: need.key, why, atMs: clock.monotonicMs() });
      const lease = { ...this.#leaseFor(run, need), failure: why };
      // On full storage, the incomplete directory must be removed before the index can be written.
      const own = (await store.images(ref).read()).leases.find((each) =>
        each.host === lease.host && isSameKey(each, lease)
      );
      if (own?.directory) await store.images(ref).remove(own.directory);
      await store.images(ref).change((index) => withLease(index, lease));
      return retryMs;
    }
  }

  /** Handles a built image that the plugin does not find. Other hosts wait for this host's lease, so a lasting absence is a failure. */
  async #awaitBuild(
    { state }: Run,
    builtAtMs: Map<string, number>,
    { item, key }: ImageNeed,
  ): Promise<number | undefined> {
    const { clock, host, store } = this.kernel;
    const { leases } = await store.images(state.ref).read();
    if (!leases.some((each) => each.host === host && isSameKey(each, key))) return undefined;
    const nowMs = clock.monotonicMs();
    const sinceMs = builtAtMs.get(key.node) ??
      (currentStatus(state, host, item.id) ? nowMs : undefined);
    if (sinceMs === undefined) return buildPollMs;
    builtAtMs.set(key.node, sinceMs);
    if (nowMs - sinceMs >= missingGraceMs) refuse("The plugin cannot inspect the built image");
    return leasePollMs;
  }

  async #publish(run: Run, need: ImageNeed, image: ImageExport): Promise<number | undefined> {
    const { host, store } = this.kernel;
    const { graph, ref } = run.state;
    const { generation, spec: { serviceGeneration } } = graph!;
    const { directory, format, id } = image;
    const isStored = ({ images }: ImageIndexSpec): boolean =>
      images.some((each) => isSameKey(each, need.key) && (need.isBuilt || each.id === id));
    const hasLease = ({ leases }: ImageIndexSpec): boolean =>
      leases.some((each) => each.directory === directory);
    const withUse = (index: ImageIndexSpec): ImageIndexSpec =>
      need.isBuilt ? index : withInstance(index, need, id, generation);

    const leased = await store.images(ref).change((index) => {
      if (isStored(index)) return ifChanged(index, withUse(index));
      const holder = activeLease(index, need.key, awayTest(this.kernel));
      // A finished build does not wait for a build that is still running on another host.
      if (holder && holder.host !== host && holder.directory !== undefined) return undefined;
      return withLease(index, { ...this.#leaseFor(run, need), directory });
    });
    if (!hasLease(leased)) return isStored(leased) ? undefined : leasePollMs;
    const others = leased.images.map((each) => each.directory).reverse();
    await exportImage(this.kernel, ref, image, others, run.signal);
    const published = await store.images(ref).change((index) => {
      if (!hasLease(index)) return undefined;
      const entry = {
        ...need.key,
        id,
        directory,
        format,
        host,
        generation,
        requests: [serviceGeneration],
      };
      return withUse({
        images: isStored(index) ? index.images : [...index.images, entry],
        leases: index.leases.filter((each) => each.directory !== directory),
      });
    });
    return isStored(published) ? undefined : leasePollMs;
  }

  #leaseFor({ state }: Run, { key }: ImageNeed): ImageLeaseSpec {
    return { ...key, host: this.kernel.host, generation: state.graph!.generation };
  }
}
