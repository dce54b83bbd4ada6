/**
 * Leader election for builds: one host builds an image, and the other hosts of its architecture wait for the result.
 *
 * 1. The preferred host is the one that built the node's last image, because it has the layer cache. It gets a head start.
 * 2. A host takes a lease in the index before its build step runs.
 * 3. The other hosts poll the index until the image is published, the lease is gone, or the lease's host is down.
 *
 * A host whose build fails keeps the lease and retries, so the failure is reported once.
 */
import {
  fail,
  formatServiceRef,
  LruCache,
  ProblemError,
  type ServiceRef,
} from "../../../base/mod.ts";
import { partsOfInstanceId } from "../../../plan/mod.ts";
import type { ImageIndexSpec, ImageKey } from "../../../store/mod.ts";
import type { Kernel } from "../../engine/mod.ts";
import type { Controller } from "../../runtime/controllers/controller.ts";
import { WorkQueue } from "../../runtime/controllers/work_queue.ts";
import { architectureOf, isSameKey, nounOf } from "../../services/images/image_need.ts";
import { isFolderPlatform } from "../../services/images/source_folders.ts";
import { readServiceState, type ServiceState } from "../../services/state/service_state.ts";
import { awayTest, hasPeers } from "./cluster.ts";
import { activeLease, withLease } from "./image_index.ts";

/** How long a host waits for the preferred host to take the lease. */
const headStartMs = 15_000;
const pollMs = 500;
const buildsMax = 1_000;

interface Build {
  readonly ref: ServiceRef;
  readonly key: ImageKey;
  readonly preferred: string;
  readonly sinceMs: number;
}

/** A build for which this host waits. */
interface Wait extends Build {
  readonly builder: string;
}

export class BuildElection {
  readonly #waits: WorkQueue<Wait>;
  /** When this host first waited for each build of a generation. */
  readonly #since = new LruCache<number>({ entriesMax: buildsMax });

  constructor(private readonly kernel: Kernel) {
    this.#waits = new WorkQueue(
      kernel.clock,
      (wait) => `${idOf(wait.ref, wait.key)} ${wait.builder}`,
    );
  }

  /** Returns if this host may build the image. Otherwise throws `AGENT_STEP_LASTS`, and requests a pass after the wait. */
  async admit(ref: ServiceRef, key: ImageKey, item: string): Promise<void> {
    const { logger, store } = this.kernel;
    if (!hasPeers(this.kernel)) return;
    const wait = await this.#elect(ref, key).catch((error) => {
      if (!(error instanceof ProblemError)) throw error;
      const { what, why } = error.problem;
      logger.log("warning", `Building the ${nounOf(key)} of ${item} without a lease: ${what}`, {
        ...ref,
        why,
      });
      return undefined;
    });
    if (wait === undefined) return;
    this.#waits.addAfter(wait, { ms: pollMs });
    const name = (await store.host(wait.builder).read())?.name ?? wait.builder;
    fail("AGENT_STEP_LASTS", {
      severity: "warning",
      what: `Waiting for host "${name}" to build the ${nounOf(key)} of ${item}`,
      where: { subject: item },
      fix: `Wait: the agent loads the ${nounOf(key)} when that host has published it`,
    });
  }

  /** Whether this host is expected to build the image, so that other hosts may be waiting for it. */
  async isBuilder(state: ServiceState, index: ImageIndexSpec, key: ImageKey): Promise<boolean> {
    if (!hasPeers(this.kernel) || index.images.some((each) => isSameKey(each, key))) return false;
    const builder = activeLease(index, key, awayTest(this.kernel))?.host ??
      await this.#preferredHost(state, index, key);
    return builder === this.kernel.host;
  }

  controller(): Controller<Wait> {
    const { bus, store } = this.kernel;
    return {
      name: "image-builds",
      action: "check the build of an image",
      queue: this.#waits,
      reconcile: async (wait) => {
        const index = await store.images(wait.ref).read();
        const isPublished = index.images.some((each) => isSameKey(each, wait.key));
        if (!isPublished && this.#builder(index, wait) === wait.builder) return { ms: pollMs };
        bus.requestReconcile(wait.ref, "image");
      },
    };
  }

  async #elect(ref: ServiceRef, key: ImageKey): Promise<Wait | undefined> {
    const { clock, host, membership, store } = this.kernel;
    const state = await readServiceState(store, ref, membership);
    const generation = state.graph?.generation ?? 0;
    const id = `${idOf(ref, key)} ${generation}`;
    const sinceMs = this.#since.get(id) ?? clock.monotonicMs();
    this.#since.set(id, sinceMs);
    let wait: Wait | undefined;
    await store.images(ref).change(async (index) => {
      const build = { ref, key, sinceMs, preferred: await this.#preferredHost(state, index, key) };
      const published = index.images.find((each) => isSameKey(each, key));
      const isLost = published !== undefined && !await store.images(ref).has(published.directory);
      const builder = published && !isLost ? published.host : this.#builder(index, build);
      wait = builder === host ? undefined : { ...build, builder };
      const hasLease = index.leases.some((each) => each.host === host && isSameKey(each, key));
      return wait || hasLease ? undefined : withLease(index, { ...key, host, generation });
    });
    return wait;
  }

  /** Returns the host that builds an image that is not published yet. */
  #builder(index: ImageIndexSpec, { key, preferred, sinceMs }: Build): string {
    const { clock, host } = this.kernel;
    const isAway = awayTest(this.kernel);
    // If an image cannot be published, each host builds its own.
    if (index.leases.some((each) => isSameKey(each, key) && each.failure)) return host;
    const hasHeadStart = clock.monotonicMs() - sinceMs < headStartMs && !isAway(preferred);
    return activeLease(index, key, isAway)?.host ?? (hasHeadStart ? preferred : host);
  }

  /** Among the hosts that run the node, returns the last builder, or else the host of the first replica. */
  async #preferredHost(
    state: ServiceState,
    { images }: ImageIndexSpec,
    key: ImageKey,
  ): Promise<string> {
    const { host: self, store } = this.kernel;
    const hosts = state.instances.filter(({ host, id, want }) =>
      want === "running" && !state.away.has(host) && partsOfInstanceId(id).node === key.node
    ).sort((a, b) => a.index - b.index).map(({ host }) => host);
    const last = images.findLast(({ architecture, node }) =>
      node === key.node && architecture === key.architecture
    );
    if (last && hosts.includes(last.host)) return last.host;
    for (const host of new Set(hosts)) {
      if (host === self) break;
      const facts = (await store.host(host).read())?.facts;
      if (facts && architectureOf(facts, isFolderPlatform(key.architecture)) === key.architecture) {
        return host;
      }
    }
    return self;
  }
}

function idOf(ref: ServiceRef, { node, source }: ImageKey): string {
  return `${formatServiceRef(ref)} ${node} ${source}`;
}
