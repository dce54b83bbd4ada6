/**
 * Recovery after the state was restored from a backup. The host stays paused meanwhile, because the restored graphs may be outdated.
 *
 * 1. The host copies the newer documents from its mirror into the state, and acknowledges the restore.
 * 2. The host waits until the other hosts have acknowledged too. The first host to see that marks the restore as complete.
 * 3. The host takes its claims again, and resumes.
 *
 * A host that returns after step 2 copies only the services that the cluster has not changed since.
 */
import {
  formatServiceRef,
  hasCapability,
  type Problem,
  problem,
  ProblemError,
  toProblem,
} from "../../../base/mod.ts";
import {
  changeDocument,
  type GraphOutline,
  type RestoreSpec,
  skipDamaged,
} from "../../../store/mod.ts";
import type { AgentContext } from "../../runtime/context/agent_context.ts";
import type { Controller } from "../../runtime/controllers/controller.ts";
import { WorkQueue } from "../../runtime/controllers/work_queue.ts";
import { notifyMaintenanceChange } from "../../runtime/members/peer_requests.ts";
import { invalidateIndex } from "../../services/references/find_referrers.ts";
import { trySettleSites } from "../sites/site_claims.ts";
import type { ServiceState } from "../../services/state/service_state.ts";
import { damagedMirrorFiles } from "./examine_mirror.ts";
import type { Mirror } from "./mirror.ts";
import { outlineOf, replayMirror, retakeClaims } from "./replay_mirror.ts";

const pollIntervalMs = 2_000;
const pollsPerNotification = 10;

/** An agent that could not start without the state looks dead at first, so the restore waits this long for dead hosts. */
const deadHostWaitMs = 60_000;

export class RestoreController {
  /** The damaged mirror files that the last restore could not use. */
  skipped: readonly string[] = [];
  readonly #queue: WorkQueue;
  /** By service: the graph that was last read from a state that had not been restored. */
  readonly #verified = new Map<string, string>();
  #isPending = false;

  /** @param publishHost Writes this host's own documents, because the backup may be older than the host. */
  constructor(
    private readonly context: AgentContext,
    private readonly mirror: Mirror,
    private readonly publishHost: () => Promise<void>,
  ) {
    this.#queue = new WorkQueue(context.clock);
  }

  /** Pauses the host if the state has been restored. */
  async check(): Promise<void> {
    if (this.#isPending) return;
    const { restores } = this.mirror.index;
    const [isRolledBack, restore] = await Promise.all([this.#isRolledBack(), this.#latest()]);
    if (!isRolledBack && (restore === undefined || restores.includes(restore.id))) return;
    if (this.#isPending) return;
    this.#isPending = true;
    this.context.logger.log("warning", "The shared state was restored from a backup");
    this.context.isolation.pause(paused("This host is adding its changes since the backup"));
    this.#queue.add();
  }

  /** Called before the host acts on a service. Fails if the graph may come from a backup. `check` finds the cause of a rollback. */
  async verify(state: ServiceState, check: () => Promise<void>): Promise<void> {
    const { context: { fence, isolation }, mirror } = this;
    const name = formatServiceRef(state.ref);
    const version = state.graph && `${state.graph.generation} ${state.graph.writer.boot}`;
    const isNew = mirror.includes(state) && (!version || this.#verified.get(name) !== version);
    if (isNew && await this.#isRolledBack()) await check();
    if (this.#isPending || fence.stateCopy === "outdated") {
      throw new ProblemError(isolation.problem!);
    }
    if (!isNew) return;
    if (version) this.#verified.set(name, version);
    else this.#verified.delete(name);
    mirror.markDirty(state.ref, { isUrgent: true });
  }

  controller(): Controller {
    const { isolation } = this.context;
    const action = "recover from the restore of the state";
    return {
      name: "state-restore",
      action,
      queue: this.#queue,
      retryDelay: { ms: pollIntervalMs },
      runsWhileIsolated: true,
      reconcile: async (_, signal) => {
        await this.#recover(signal).catch((error) => {
          const { what, why } = toProblem(error, action);
          isolation.pause(paused(why ? `${what}: ${why}` : what));
          throw error;
        });
        this.#isPending = false;
        isolation.resume();
      },
    };
  }

  async #recover(signal: AbortSignal): Promise<void> {
    const { host, options, recorder, store } = this.context;
    const { mirror, publishHost } = this;
    const restore = await this.#findOrDeclare();
    if (restore === undefined) return;
    const damaged = this.skipped = await damagedMirrorFiles(this.context);
    // A host that joins later has no part in the restore.
    if (restore.graphs === undefined || mirror.index.sequence > 0 || damaged.length > 0) {
      // A backup is not an atomic copy, so its index may not match its graphs.
      await invalidateIndex(store);
      await publishHost();
      const sequence = await mirror.publishedSequence() ?? 0;
      const services = await replayMirror(this.context, mirror.index, restore, sequence);
      await mirror.catchUp();
      await store.mirror.acknowledge(restore.id, host);
      await this.#awaitCompletion(restore.id, signal);
      await retakeClaims(this.context);
      for (const ref of await store.services()) await trySettleSites(this.context, ref);
      await recorder.record({
        type: "state-restored",
        data: { host: options.hostName, services, ...(damaged.length > 0 && { damaged }) },
      });
    }
    await mirror.completeRestore(restore.id);
  }

  /** Returns the unfinished restore. Declares one if the state was restored without `cluster restore`, as from a snapshot. */
  async #findOrDeclare(): Promise<RestoreSpec | undefined> {
    const { context: { random }, mirror } = this;
    const isUnfinished = (spec: RestoreSpec | undefined): boolean =>
      spec !== undefined && !mirror.index.restores.includes(spec.id);
    const found = await changeDocument(
      this.context.store.mirror.restore(),
      async (before) =>
        isUnfinished(before) || !await this.#isRolledBack()
          ? undefined
          : { id: random.bytes(8).toHex() },
    );
    return isUnfinished(found?.spec) ? found!.spec : undefined;
  }

  async #awaitCompletion(id: string, signal: AbortSignal): Promise<void> {
    const { clock, isolation, membership, store } = this.context;
    let startMs = clock.monotonicMs();
    let notified: string | undefined;
    for (let poll = 0;; poll++) {
      const restore = await this.#latest();
      if (restore?.id !== id) throw new ProblemError(paused("The state was restored again"));
      if (restore.graphs !== undefined) return;
      if (isolation.isUnreachable) startMs = clock.monotonicMs();
      const missing = await this.#missingHost(id, clock.monotonicMs() - startMs < deadHostWaitMs);
      if (missing === undefined) break;
      // A host that has seen no outage does not check for a restore by itself.
      if (missing !== notified || poll % pollsPerNotification === 0) {
        notifyMaintenanceChange(this.context, [missing]);
      }
      notified = missing;
      isolation.pause(paused(
        `Host "${missing}" has not added its changes since the backup yet`,
        membership.liveness(missing) === "alive"
          ? `Mount the restored state on "${missing}", or stop its agent`
          : "Wait: the cluster continues after a minute without a host that is down",
      ));
      await clock.sleep(pollIntervalMs, signal);
    }
    const graphs: Record<string, GraphOutline> = {};
    for (const ref of await store.services()) {
      const graph = await store.graph(ref).newest().catch(skipDamaged);
      if (graph) graphs[formatServiceRef(ref)] = outlineOf(graph);
    }
    await changeDocument(
      store.mirror.restore(),
      (before) => before?.id === id && !before.graphs ? { id, graphs } : undefined,
    );
  }

  /** Returns a host whose acknowledgement the restore has to wait for. */
  async #missingHost(id: string, includesDead: boolean): Promise<string | undefined> {
    const { membership, store } = this.context;
    const acknowledged = new Set(await store.mirror.acknowledged(id));
    const hosts = new Set([...await store.hosts(), ...membership.list().map((each) => each.id)]);
    // A live host needs the user's help, so it is named first.
    const rank = (host: string): number => Number(membership.liveness(host) !== "alive");
    for (const host of [...hosts.difference(acknowledged)].sort((a, b) => rank(a) - rank(b))) {
      const liveness = membership.liveness(host);
      if (liveness === "left" || liveness === "dead" && !includesDead) continue;
      const spec = await store.host(host).read().catch(skipDamaged);
      // Older agents have no mirror, and never acknowledge a restore.
      if (spec === undefined || hasCapability(spec, "mirror")) return host;
    }
  }

  async #isRolledBack(): Promise<boolean> {
    const { mirror } = this;
    // The local number is read first, because a concurrent save increases the published number first.
    const { sequence } = mirror.index;
    // The published number is missing after `host remove`, which is no restore.
    return sequence > 0 && (await mirror.publishedSequence() ?? sequence) < sequence;
  }

  async #latest(): Promise<RestoreSpec | undefined> {
    return (await this.context.store.mirror.restore().newest().catch(skipDamaged))?.spec;
  }
}

function paused(why: string, fix = "Wait: the host continues automatically"): Problem {
  return problem("AGENT_ISOLATED", {
    what: "The shared state is being restored",
    why,
    fix: `${fix}. Until then, running instances keep running and nothing is started`,
  });
}
