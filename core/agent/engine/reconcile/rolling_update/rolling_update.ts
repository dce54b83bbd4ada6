/**
 * Decides which local instances a rolling update may change, and which must keep running until their successors are
 * ready. Hosts coordinate only through shared storage: each host reads all status files, or their summary, and computes the same order.
 * `MinUptimeChecks` tracks the updated instances, and `rollBackIfFailed` rolls the update back if an instance fails.
 */

import type { WaitReason } from "../../../../base/mod.ts";
import {
  followsOf,
  type Instance,
  isProgram,
  rollingUpdateWait,
  type UpdatePeer,
  type UpdateRule,
} from "../../../../plan/mod.ts";
import { Backoff } from "../../../runtime/controllers/backoff.ts";
import { resolvesNames } from "../../../services/items/network_members.ts";
import {
  isOfScripts,
  isWantedAnywhere,
  linkOfScripts,
} from "../../../services/state/edge_scripts.ts";
import { isSuccessor, keptForHandover } from "../../../services/state/handovers.ts";
import {
  awayAmong,
  isOnTrial,
  isRemoved,
  isStranded,
  observedHere,
  phaseOf,
  type ServiceState,
  servingPhase,
  trialOf,
  whyOutdated,
  withStatuses,
} from "../../../services/state/service_state.ts";
import { wire } from "../../../services/state/wiring.ts";
import type { EngineContext } from "../../engine_context.ts";
import { isServing } from "../observations.ts";
import type { MinUptimeChecks } from "./min_uptime_checks.ts";
import {
  type DoneSince,
  type Progress,
  ReplicaProgress,
  summarisedProgress,
} from "./replica_progress.ts";
import { awaitsStoppingDependency } from "./stopping_dependencies.ts";
import { surgeWait } from "./surge.ts";

/**
 * The range of the poll interval while an instance waits for its turn. Polling backs off, because it only covers lost
 * notifications and stale reads.
 */
const pollMinMs = 500;
const pollMaxMs = 4_000;

/** The poll interval while a background command runs. It is long, because the command's end triggers a pass. */
export const busyEveryMs = 15_000;

/** While `RolloutSummaries` polls for the turn, a pass only refreshes the reported wait reason. */
const reasonRefreshMs = 30_000;

/** The rolling update state that lasts from one pass to the next. */
export interface RollingUpdateMemory {
  /** The number of consecutive polls without progress since the last notification. */
  idlePolls: number;
  readonly uptimeChecks: MinUptimeChecks;
  readonly doneSince: DoneSince;
}

export class RollingUpdate {
  readonly #context: EngineContext;
  #replicas: ReplicaProgress;
  #followsSummary = false;
  readonly #memory: RollingUpdateMemory;
  /** The longest remaining pause or minimum uptime that the update is waiting for. */
  #longestWaitMs = pollMinMs;

  constructor(context: EngineContext, state: ServiceState, memory: RollingUpdateMemory) {
    this.#context = context;
    this.#replicas = new ReplicaProgress(context, state, memory.doneSince);
    this.#memory = memory;
  }

  get #state(): ServiceState {
    return this.#replicas.state;
  }

  /** The request that the current graph implements. */
  get request(): number {
    return trialOf(this.#state.graph!.spec);
  }

  /** Returns the delay until the waiting instances are checked again. */
  requeueAfterMs({ hasActed, isBusy }: Record<"hasActed" | "isBusy", boolean>): number {
    if (hasActed || this.#longestWaitMs > pollMinMs) return this.#longestWaitMs;
    if (isBusy || this.#isRemoteHostBusy()) return busyEveryMs;
    if (this.#followsSummary) return reasonRefreshMs;
    return new Backoff(pollMinMs, pollMaxMs).delayMs(this.#memory.idlePolls);
  }

  #isRemoteHostBusy(): boolean {
    const { host: self, membership } = this.#context;
    return [...this.#state.observed].some(([host, { items }]) =>
      host !== self && items.some(({ busy }) => busy !== undefined) &&
      awayAmong([host], membership).length === 0
    );
  }

  /** Returns the update rule of an instance's node, or `undefined` if the instance does not run on this host. */
  ruleOf(id: string): UpdateRule | undefined {
    const instance = this.#localInstance(id);
    return instance && this.#replicas.ruleOf(instance);
  }

  /** Whether the failure of a local instance or script item may roll the update back. Scripts follow the rule of their source. */
  mayRollBack(id: string): boolean {
    const wiring = isOfScripts(id) && wire(this.#state.graph!.spec.clout, this.#state.instances);
    const instance = wiring && isWantedAnywhere(id, wiring)
      ? linkOfScripts(id, wiring)!.source
      : this.#localInstance(id);
    return instance?.want === "running" && !instance.onHold &&
      this.#replicas.ruleOf(instance)?.rollback === true;
  }

  /** Whether a held update leaves a local instance on its old version. */
  isOnHold(id: string): boolean {
    return this.#localInstance(id)?.onHold === true;
  }

  /** Whether a local instance is a program of a surge replica. */
  isSurge(id: string): boolean {
    const { surge, vertex = "" } = this.#localInstance(id) ?? {};
    return surge !== undefined && isProgram(this.#state.graph!.spec.clout.vertexes.get(vertex));
  }

  /** Whether a removed node's program serves until a local instance has passed its minimum-uptime check. */
  isSuccessor(id: string): boolean {
    const instance = this.#localInstance(id);
    return instance !== undefined && isSuccessor(this.#state, instance);
  }

  /**
   * Returns which of the ready instances in `changing` must wait for their turn, and why. An instance whose turn has come counts as
   * unavailable for the instances after it. Instances on hold have no turn.
   *
   * @param scripted The sources of this host's unfinished relationship scripts. Only these may be on another host in `changing`.
   */
  async waitingForTurn(
    changing: ReadonlySet<string>,
    isReadyHere: (id: string) => boolean,
    signal: AbortSignal,
    scripted: ReadonlySet<string> = new Set(),
  ): Promise<ReadonlyMap<string, WaitReason>> {
    if (changing.size === 0) return new Map();
    const { rollouts } = this.#context;
    const summary = this.#state.onlyHost && await rollouts.read(this.#state, signal);
    const waitingIn = (summary?: string) =>
      this.#findWaiting(changing, isReadyHere, summary, scripted);
    // A turn never rests on a status that was not read again, because a notification can be lost.
    const staysWaiting = this.#state.isPartlyRead && waitingIn().size === changing.size;
    if (summary === undefined && !staysWaiting) await this.readAllStatuses();
    const waiting = waitingIn(summary);
    if (summary !== undefined && waiting.size > 0) {
      this.#followsSummary = true;
      rollouts.awaitTurn(this.#state.ref, (later) => waitingIn(later).size < waiting.size);
    }
    return waiting;
  }

  /** Reads the other hosts' statuses, if the pass has not read all of them. */
  async readAllStatuses(): Promise<void> {
    const { isPartlyRead, onlyHost, ...local } = this.#state;
    if (onlyHost === undefined && !isPartlyRead) return;
    const { store } = this.#context;
    const { observed } = await withStatuses(store, local, await store.observers(local.ref));
    const state = { ...local, observed: new Map([...observed, ...onlyHost ? local.observed : []]) };
    this.#replicas = new ReplicaProgress(this.#context, state, this.#memory.doneSince);
  }

  #findWaiting(
    changing: ReadonlySet<string>,
    isReadyHere: (id: string) => boolean,
    summary: string | undefined,
    scripted: ReadonlySet<string>,
  ): ReadonlyMap<string, WaitReason> {
    const positions = new Map(this.#state.instances.map((each, position) => [each, position]));
    const progressOf = (each: Instance, rule: UpdateRule): Progress => {
      if (each.host !== this.#context.host) {
        return summary
          ? summarisedProgress(summary, positions.get(each)!)
          : this.#replicas.of(each);
      }
      const uptimeLeftMs = this.#uptimeLeftMs(each.id, rule);
      const local = this.#replicas.of(each, { isChanging: changing.has(each.id), uptimeLeftMs });
      return { ...local, isReady: isReadyHere(each.id) };
    };
    const waiting = new Map<string, WaitReason>();
    const replaced = new Set(
      this.#state.instances.map(({ replaces, want }) => want === "running" && replaces),
    );
    const peersByNode = new Map<string, readonly UpdatePeer[]>();
    for (const id of changing) {
      const self = scripted.has(id)
        ? this.#state.instances.find((each) => each.id === id && each.want === "running")
        : this.#localInstance(id);
      const rule = self && this.#replicas.ruleOf(self);
      if (rule === undefined || self === undefined || self.onHold) continue;
      const surge = surgeWait(this.#state, self, {
        host: this.#context.host,
        changing,
        isReadyHere,
      });
      if (surge !== undefined) {
        waiting.set(id, surge);
        // Polling is pointless until a local surge replica has reached its minimum uptime.
        const surges = this.#state.instances.filter((each) => each.surge !== undefined);
        const uptimes = surges.map((each) => this.#uptimeLeftMs(each.id, rule));
        this.#longestWaitMs = Math.max(this.#longestWaitMs, ...uptimes);
      }
      if (surge !== undefined || self.surge !== undefined) continue;
      const peers = peersByNode.getOrInsertComputed(
        this.#replicas.nodeOf(self),
        () =>
          this.#replicasOf(self).map((each) => {
            const { isDone, isReady, leftMs = 0 } = progressOf(each, rule);
            this.#longestWaitMs = Math.max(this.#longestWaitMs, leftMs);
            // The replica that a surge replica replaces needs no turn.
            return {
              id: each.id,
              // A moving replica does not wait for a turn, so it comes first.
              index: each.index - (this.#isReplacement(each.id) ? this.#state.instances.length : 0),
              isReady,
              isDone: isDone && !scripted.has(each.id) || replaced.has(each.id),
            };
          }),
      );
      const why = rollingUpdateWait(id, peers, rule);
      if (why !== undefined) waiting.set(id, why);
    }
    return waiting;
  }

  /**
   * Whether other replicas of the node still run an older generation. `here` lists the outdated local replicas. With
   * `isLikely`, replicas whose hosts have not reported this generation yet also count.
   */
  hasOthersWaiting(id: string, here: ReadonlyMap<string, unknown>, isLikely = false): boolean {
    const self = this.#localInstance(id);
    if (self === undefined) return false;
    const { generation } = this.#state.graph!;
    // Unread statuses look outdated, but no generation precedes the first.
    if (this.#state.onlyHost && generation === 1) return false;
    return this.#replicasOf(self).some((each) => {
      if (each === self) return false;
      if (each.host === this.#context.host) return here.has(each.id);
      const acted = this.#state.observed.get(each.host)?.acted ?? 0;
      return whyOutdated(this.#state, each) !== undefined || isLikely && acted < generation;
    });
  }

  /**
   * Returns the remaining minimum uptime of an updated instance. Returns 0 if the uptime does not matter: no policy
   * requests it, no other replica is waiting, and no rollback is possible.
   */
  uptimeLeftMs(id: string, outdatedHere: ReadonlyMap<string, unknown>): number {
    const rule = this.ruleOf(id);
    if (rule === undefined) return 0;
    const isWatched = rule.isUptimeAsked || this.hasOthersWaiting(id, outdatedHere, true) ||
      this.#isReplacement(id) || this.isSurge(id) || this.isSuccessor(id) ||
      rule.rollback && this.#state.graph!.spec.previous !== undefined;
    return isWatched ? this.#uptimeLeftMs(id, rule) : 0;
  }

  /**
   * Returns the moved and removed instances that keep running until their successors are ready, including their local dependencies.
   * An instance is not kept if it was not serving, or if one of its dependencies cannot be kept. `stopping` has the local instances
   * that this pass stops without removing them.
   */
  stillNeeded(stopping: ReadonlySet<string>): ReadonlyMap<string, WaitReason> {
    const leaving = this.#state.instances.filter((each) =>
      each.want === "absent" && !isRemoved(this.#state, each)
    );
    const serving = leaving.filter((each) => each.handsOver && each.host === this.#context.host);
    const ending = leaving.filter((each) => !each.handsOver && this.#awaitedSuccessor(each));
    // A directory or network that no successor replaces is removed from the host after its last user.
    const { vertexes } = this.#state.graph?.spec.clout ?? {};
    const followers = leaving.filter(({ host, vertex }) => {
      const node = host === this.#context.host && vertexes?.get(vertex);
      return node && followsOf(node) === "host";
    });
    const needed = new Map<string, WaitReason>();
    for (const [id, why] of keptForHandover(this.#state, this.#context.host)) {
      needed.set(id, { code: "WAIT_SUCCESSOR", why });
    }
    for (const predecessor of serving) {
      const next = this.#awaitedSuccessor(predecessor);
      if (next === undefined || !this.#hasServed(predecessor)) continue;
      const isBlocked = !this.#replicas.isReady(next) &&
        awaitsStoppingDependency(this.#state, next, stopping);
      if (isBlocked) continue;
      const used = this.#withUsed(predecessor, [...serving, ...ending, ...followers]);
      if (ending.some((each) => used.has(each))) continue;
      const why = `it keeps running until ${predecessor.id} is ready on host "${next.host}"`;
      for (const { id } of used) needed.set(id, { code: "WAIT_SUCCESSOR", why });
    }
    const canStay = (each: Instance) =>
      !ending.some((other) => this.#withUsed(each, [...serving, ...ending]).has(other));
    return this.#withNeighbours(needed, serving.filter(canStay));
  }

  /** Extends `kept` with those local dependencies of its instances that are about to be stopped or removed. */
  withUsed(kept: ReadonlyMap<string, WaitReason>): ReadonlyMap<string, WaitReason> {
    const here = this.#state.instances.filter(({ host, want }) =>
      host === this.#context.host && want !== "running"
    );
    const users = here.filter(({ id }) => kept.has(id));
    const used = new Map([
      ...users.flatMap((user) =>
        [...this.#withUsed(user, here)].map(({ id }) => [id, kept.get(user.id)!] as const)
      ),
      ...kept,
    ]);
    return this.#withNeighbours(used, here.filter(({ handsOver }) => handsOver));
  }

  /** A network that is leaving a host no longer updates its names there, so its serving members stay until the last can stop. */
  #withNeighbours(
    kept: ReadonlyMap<string, WaitReason>,
    moved: readonly Instance[],
  ): ReadonlyMap<string, WaitReason> {
    const leaving = this.#state.instances.filter((each) =>
      each.host === this.#context.host && each.want === "absent" && !isRemoved(this.#state, each)
    );
    const networks = leaving.filter(({ id, vertex }) =>
      kept.has(id) && resolvesNames(this.#state.graph!.spec.clout.vertexes.get(vertex))
    );
    const neighbours = networks.flatMap((network) =>
      moved.filter((each) => leaving.includes(each) && this.#hasServed(each))
        .map((each) => this.#withUsed(each, leaving)).filter((used) => used.has(network))
        .flatMap((used) => [...used].map(({ id }) => [id, kept.get(network.id)!] as const))
    );
    return new Map([...neighbours, ...kept]);
  }

  /** Returns the successor of a moved instance on another host, if the successor is not ready yet. */
  #awaitedSuccessor(predecessor: Instance): Instance | undefined {
    const next = this.#state.instances.find((each) =>
      each.id === predecessor.id && each.want === "running" && each.epoch > predecessor.epoch
    );
    const isAwaited = next !== undefined && next.host !== predecessor.host &&
      (!this.#replicas.isReady(next) || isOnTrial(this.#state, next));
    return isAwaited ? next : undefined;
  }

  /** Whether an instance was serving in its last status. A data directory always counts, because its users need it. */
  #hasServed(predecessor: Instance): boolean {
    const node = this.#state.graph!.spec.clout.vertexes.get(predecessor.vertex);
    const seen = observedHere(this.#state, predecessor);
    return seen === undefined || isServing(servingPhase(seen)) ||
      node !== undefined && followsOf(node) !== undefined;
  }

  /** Returns `user` and its transitive dependencies among `others`. */
  #withUsed(user: Instance, others: readonly Instance[]): ReadonlySet<Instance> {
    const { vertexes } = this.#state.graph!.spec.clout;
    const found = new Set([user]);
    for (const { vertex } of found) {
      const targets = new Set(vertexes.get(vertex)?.edges.map(({ target }) => target));
      for (const each of others) if (targets.has(each.vertex)) found.add(each);
    }
    return found;
  }

  #localInstance(id: string): Instance | undefined {
    return this.#state.instances.find((each) =>
      each.id === id && each.host === this.#context.host && each.want === "running"
    );
  }

  /** Returns the replicas of a local instance's node, except stranded replicas on other hosts and the surge replica. */
  #replicasOf(self: Instance): Instance[] {
    const node = this.#replicas.nodeOf(self);
    return this.#state.instances.filter((each) =>
      each.want === "running" && each.surge === undefined && this.#replicas.nodeOf(each) === node &&
      (each.host === self.host || !isStranded(this.#state, each))
    );
  }

  /** Whether the instance's predecessor on another host keeps running until this instance is ready. */
  #isReplacement(id: string): boolean {
    return this.#state.instances.some((each) =>
      each.id === id && each.want === "absent" && each.handsOver === true &&
      phaseOf(this.#state, each) !== "absent"
    );
  }

  #uptimeLeftMs(id: string, { minUptimeMs }: UpdateRule): number {
    const nowMs = this.#context.clock.monotonicMs();
    return this.#memory.uptimeChecks.leftMs(id, this.request, minUptimeMs, nowMs);
  }
}
