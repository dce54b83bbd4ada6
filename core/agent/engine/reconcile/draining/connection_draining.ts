/**
 * Connection draining: delays stopping a replica until its clients, in this service and in others, have switched to other replicas.
 *
 * 1. The replica's host lists the replica as draining in its status file (`ObservedSpec.ending`).
 * 2. Each client's host removes the replica from the client's configuration and acknowledges (`ObservedSpec.letGo`). A container
 *    network counts as a client, whose configuration is its DNS names.
 * 3. After the last acknowledgement, the replica's host waits for open connections to close, then stops the replica.
 *
 * A site's last serving replica is drained from the fronts too if it restarts and has a health check, because the new process must get
 * no request before it has passed the check. The site is down meanwhile, so this drain begins only when the restart is due, and does not
 * wait for open connections.
 *
 * Hosts coordinate only through shared storage, and skip hosts that are down. After `drain_timeout` the replica is stopped anyway.
 * A drain is postponed while a client waits for its turn in a rolling update that advances (`client_turns.ts`).
 * `ConnectionDrainer` implements steps 1 and 3, and `drainAcknowledgements` implements step 2.
 */

import {
  awaitedNames,
  formatDurationMs,
  formatServiceRef,
  problem,
  ProblemError,
  type ServiceRef,
  type WaitReason,
} from "../../../../base/mod.ts";
import {
  durationMs,
  hasSites,
  type Instance,
  partsOfInstanceId,
  type Step,
} from "../../../../plan/mod.ts";
import type { ObservedSpec } from "../../../../store/mod.ts";
import type { ServiceSnapshot } from "../../../services/items/built_item.ts";
import { readHealthChecks } from "../../../services/items/health.ts";
import { networksListing, resolvesNames } from "../../../services/items/network_members.ts";
import {
  clientsOfReplica,
  hasOthersServing,
  hasReplicaClients,
  placedServiceOf,
  qualifiedName,
  rereadsFiles,
  stopsProgram,
} from "../../../services/items/replica_clients.ts";
import { podOf } from "../../../services/state/pods.ts";
import { isRemoved, type ServiceState } from "../../../services/state/service_state.ts";
import type { EngineContext } from "../../engine_context.ts";
import { abortedProblem } from "../../execute/execute.ts";
import { awaitedStages, type Postponement, postponementFor } from "./client_turns.ts";
import {
  drainAcknowledgements,
  frontAcknowledgements,
  type LocalClients,
} from "./drain_acknowledgements.ts";
import { type Client, quietPeriodMs, waitForConnectionsToClose } from "./idle_ports.ts";
import { replicaPorts } from "./replica_ports.ts";
import {
  type DrainingFronts,
  frontAcknowledgement,
  frontName,
  frontsOfReplica,
} from "../../../services/items/draining_fronts.ts";

const defaultDrainTimeoutMs = 10_000;

/** Poll for drain acknowledgements, because the gossip notification can be lost. */
const ackPollIntervalMs = 1_000;

/** The notification of a drain can be lost too, and a client's host may have no other reason for a pass. */
const reminderIntervalMs = 2_000;

/** Limits how long a pass waits for connections to close, because the pass blocks all other work on the service. */
const connectionWaitMaxMs = 10_000;
const connectionRetryMs = 5_000;

interface Drain {
  /** The replica's entry in `ObservedSpec.ending`. */
  readonly entry: string;
  readonly sinceMs: number;
  remindedMs?: number;
  /** While the drain is postponed, the status omits the entry, so that all clients use the replica. */
  readonly postponement?: Postponement;
}

/** The connection draining state that lasts from one pass to the next. */
export interface DrainMemory {
  /** This host's draining replicas by id. */
  readonly draining: Map<string, Drain>;
  /** This host's drain acknowledgements (`ObservedSpec.letGo`). */
  acknowledgements: readonly string[];
  /** The statuses that lack an acknowledgement for a local replica. See `statusKey`. */
  readonly awaitedStatuses: Set<string>;
  /** Items whose programs have not yet loaded their latest rendered files. */
  readonly pendingReload: Set<string>;
}

type Related = Pick<ServiceSnapshot, "consumers" | "remote" | "drainingFronts" | "front">;

export class ConnectionDrainer {
  readonly #context: EngineContext;
  readonly #state: ServiceState;
  readonly #memory: DrainMemory;
  /** Draining replicas that this pass leaves running. */
  readonly #waiting = new Set<string>();
  /** Replicas whose drain all clients have acknowledged. This pass stops them after their connections close. */
  readonly #acknowledged = new Set<string>();
  readonly #idleWaits = new Map<string, Promise<boolean>>();
  readonly #related: Related;
  /** The other services that connect to this service. They are read only if a replica is about to stop. */
  #consumers: readonly ServiceState[] = [];
  #fronts: DrainingFronts = { fronts: [], former: new Set() };
  #hasNewDrains = false;

  constructor(
    context: EngineContext,
    state: ServiceState,
    memory: DrainMemory,
    related: Related = {},
  ) {
    this.#related = related;
    this.#context = context;
    this.#state = state;
    this.#memory = memory;
    memory.awaitedStatuses.clear();
  }

  /** Whether another replica has started draining since the previous call. */
  hasNewDrains(): boolean {
    const hasNewDrains = this.#hasNewDrains;
    this.#hasNewDrains = false;
    return hasNewDrains;
  }

  /** Lists a local replica as draining. */
  begin(id: string): void {
    const { draining } = this.#memory;
    if (draining.has(id)) return;
    const sinceMs = this.#context.clock.monotonicMs();
    draining.set(id, drainOf(id, sinceMs));
    this.#hasNewDrains = true;
  }

  /** The status file entries of this host's draining replicas. */
  get entries(): readonly string[] {
    return [...this.#memory.draining.values()].filter(({ postponement }) =>
      postponement?.current === undefined
    ).map(({ entry }) => entry);
  }

  /** The service state, updated with the replicas that are currently draining on this host. */
  get currentState(): ServiceState {
    const { host } = this.#context;
    const before = this.#state.observed.get(host) ?? { acted: 0, items: [], removed: [] };
    const { entries } = this;
    if (entries.length === 0 && before.ending === undefined) return this.#state;
    const observed = new Map([...this.#state.observed, [host, { ...before, ending: entries }]]);
    return { ...this.#state, observed };
  }

  /**
   * Returns the replicas that `steps` would stop although clients still use them, each with its wait reason. `isDue` means that the steps
   * wait for nothing else.
   */
  async stillUsed(
    steps: readonly Step[],
    isReady: (id: string) => boolean,
    isDue = false,
  ): Promise<ReadonlyMap<string, WaitReason>> {
    const found = new Map<string, WaitReason>();
    const stopping = new Set(steps.filter(stopsProgram).map(({ item }) => item));
    if (stopping.size === 0) return found;
    this.#consumers = await this.#related.consumers?.() ?? [];
    this.#fronts = await this.#related.drainingFronts?.() ?? this.#fronts;
    const hasOtherClients = this.#consumers.length > 0 || this.#fronts.fronts.length > 0;
    const { clout } = this.#state.graph!.spec;
    const hasOwnClients = hasReplicaClients(clout) || clout.vertexes.values().some(resolvesNames) ||
      this.#state.instances.some(({ handsOver }) => handsOver);
    if (!hasOtherClients && !hasOwnClients) return found;
    for (const id of stopping) {
      const replica = this.#localInstance(id);
      if (replica === undefined || replica.want === "running" && !isReady(id)) continue;
      if (!isDue && !this.#memory.draining.has(id) && this.isLastOfSite(id)) continue;
      const why = this.#waitReason(replica);
      if (why !== undefined) found.set(id, why);
    }
    return found;
  }

  /** Whether a local replica has a health check, and is the only one that serves its sites. */
  isLastOfSite(id: string): boolean {
    const replica = this.#localInstance(id);
    if (replica?.want !== "running") return false;
    const { clout } = this.#state.graph!.spec;
    const server = podOf(placedServiceOf(this.#state), replica) ?? replica;
    const vertex = clout.vertexes.get(server.vertex);
    if (vertex === undefined || !hasSites(clout, vertex)) return false;
    const checks = readHealthChecks(clout);
    return [replica, server].some((each) => checks.has(partsOfInstanceId(each.id).node)) &&
      !hasOthersServing(this.currentState, replica);
  }

  /** The delay until the draining replicas are checked again. */
  get requeueAfterMs(): number {
    const left = [...this.#waiting].map((id) => this.#leftMs(this.#localInstance(id)!));
    return Math.min(ackPollIntervalMs, ...left);
  }

  /**
   * Before a step that stops a drained replica, waits for its connections to close. If that takes too long, throws so
   * that a later pass stops the replica.
   */
  async awaitIdle(step: Step, signal: AbortSignal): Promise<void> {
    const replica = this.#acknowledged.has(step.item) ? this.#localInstance(step.item) : undefined;
    if (replica === undefined || !stopsProgram(step) || this.isLastOfSite(replica.id)) return;
    const withinMs = Math.min(this.#leftMs(replica), connectionWaitMaxMs);
    const idle = this.#idleWaits.get(replica.id) ??
      waitForConnectionsToClose(
        replicaPorts(this.#state, podOf(placedServiceOf(this.#state), replica) ?? replica),
        this.#context,
        withinMs,
        signal,
        quietPeriodMs(replica, this.#clientsOf(replica)),
      );
    this.#idleWaits.set(replica.id, idle);
    try {
      if (await idle || this.#leftMs(replica) <= 0) return;
    } catch (error) {
      if (!signal.aborted) throw error;
      throw new ProblemError(abortedProblem({ host: this.#context.options.hostName }, step));
    }
    this.#waiting.add(replica.id);
    const limit = formatDurationMs(this.#drainMs(replica));
    throw new ProblemError(problem("AGENT_STEP_LASTS", {
      severity: "warning",
      what: `It keeps running until its open connections are closed, for at most ${limit}`,
      where: { host: this.#context.options.hostName, subject: replica.id },
    }));
  }

  /**
   * Excludes the stops of drained replicas from batching if they belong to several nodes. A batch waits for the
   * connections of all its replicas, and one of them may be the client that keeps another busy.
   */
  withSeparateStops(steps: readonly Step[]): readonly Step[] {
    const nodes = new Set([...this.#acknowledged].map((id) => partsOfInstanceId(id).node));
    if (nodes.size < 2) return steps;
    return steps.map((step) =>
      this.#acknowledged.has(step.item) && stopsProgram(step) && "exec" in step.do
        ? { ...step, do: { exec: { ...step.do.exec, joinable: undefined } } }
        : step
    );
  }

  /** Tracks whether an item's program has loaded its rendered files, after a step that writes or reloads them. */
  recordStep(step: Step, isRendered: boolean): void {
    if (isRendered) this.#memory.pendingReload.add(step.item);
    else if (rereadsFiles(step)) this.#memory.pendingReload.delete(step.item);
  }

  /** Returns the draining part of this host's status, and how soon a replica that no client uses any more may be stopped. */
  settle(
    clients: LocalClients,
    isHeld: (replica: string) => boolean = () => false,
  ): Pick<ObservedSpec, "ending" | "letGo"> & { readonly requeueAfterMs?: number } {
    const memory = this.#memory;
    for (const id of memory.draining.keys()) {
      // A drained replica that waits for another draining replica must get no new traffic.
      const isKept = this.#acknowledged.has(id) && isHeld(id);
      if (!this.#waiting.has(id) && !isKept) memory.draining.delete(id);
    }
    const { currentState } = this;
    const remote = this.#related.remote?.services.map(({ state }) => state) ?? [];
    const { host } = this.#context.planner;
    memory.acknowledgements = [
      ...drainAcknowledgements(currentState, remote, host, clients),
      ...frontAcknowledgements(currentState, this.#related.front?.found, host, clients),
    ];
    const { entries } = this;
    const acknowledged = [...memory.draining.keys()].map((id) => this.#localInstance(id)!)
      .filter((replica) => this.#unacknowledgedClients(replica).length === 0)
      .filter(({ id }) => this.#waiting.has(id));
    return {
      ...(entries.length > 0 && { ending: entries }),
      ...(memory.acknowledgements.length > 0 && { letGo: memory.acknowledgements }),
      ...(acknowledged.length > 0 &&
        { requeueAfterMs: Math.min(...acknowledged.map((replica) => this.#stopDelayMs(replica))) }),
    };
  }

  #waitReason(replica: Instance): WaitReason | undefined {
    const users = this.#clientsOf(replica);
    const drainMs = this.#drainMs(replica);
    const isReplaceable = hasOthersServing(this.currentState, replica) ||
      users.some(({ isFront }) => isFront);
    if (users.length === 0 || drainMs === 0 || !isReplaceable) return undefined;
    this.begin(replica.id);
    const turns = this.#postponeForTurns(replica);
    if (turns !== undefined) return turns;
    const using = this.#unacknowledgedClients(replica);
    if (using.length === 0) {
      this.#acknowledged.add(replica.id);
      return undefined;
    }
    const { ref } = this.#state;
    const ids = using.map((each) =>
      each.isFront
        ? frontName(each, ref)
        : each.isNetwork
        ? `the DNS of ${each.instance.id}`
        : qualifiedName(each.instance.id, each.service.ref, ref)
    );
    const names = awaitedNames(ids).join(", ");
    if (this.#leftMs(replica) <= 0) {
      const hosts = [...new Set(using.map(({ instance }) => instance.host))].join(", ");
      this.#context.logger.log(
        "warning",
        `Stopping ${replica.id}: the drain timeout expired, and ${names} may still use it`,
        { hosts },
      );
      return undefined;
    }
    this.#waiting.add(replica.id);
    if (using.some(({ isFront }) => !isFront)) this.#remind(replica);
    for (const { instance, service } of using) {
      if (service !== this.#state || instance.host !== this.#context.host) {
        this.#memory.awaitedStatuses.add(statusKey(service.ref, instance.host));
      }
    }
    const [verb, limit] = [using.length === 1 ? "uses" : "use", formatDurationMs(drainMs)];
    const why = `it keeps running until ${names} no longer ${verb} it, for at most ${limit}`;
    return { code: "WAIT_USED", why };
  }

  /** Postpones a drain while clients wait for their turn, and starts it again afterwards. */
  #postponeForTurns(replica: Instance): WaitReason | undefined {
    const { clock, planner } = this.#context;
    const { draining } = this.#memory;
    const drain = draining.get(replica.id)!;
    const nowMs = clock.monotonicMs();
    const clients = this.#unacknowledgedClients(replica);
    const stages = awaitedStages(replica, this.#state, clients, planner.host);
    const postponement = postponementFor(stages, drain.postponement, nowMs, this.#drainMs(replica));
    const isResumed = drain.postponement?.current !== undefined && !postponement.current;
    draining.set(replica.id, { ...isResumed ? drainOf(replica.id, nowMs) : drain, postponement });
    if (isResumed) this.#hasNewDrains = true;
    if (postponement.current) this.#waiting.add(replica.id);
    return postponement.current?.reason;
  }

  #remind({ id }: Instance): void {
    const { clock, host, membership } = this.#context;
    const drain = this.#memory.draining.get(id)!;
    if (clock.monotonicMs() - (drain.remindedMs ?? drain.sinceMs) < reminderIntervalMs) return;
    drain.remindedMs = clock.monotonicMs();
    const { graph, ref } = this.#state;
    membership.hint({ ref, generation: graph!.generation, observer: host });
  }

  /** Returns the delay before stopping a drained replica: 0, unless this pass timed out waiting for its connections. */
  #stopDelayMs(replica: Instance): number {
    return this.#acknowledged.has(replica.id)
      ? Math.max(0, Math.min(this.#leftMs(replica), connectionRetryMs))
      : 0;
  }

  /** Returns the clients of a draining replica whose hosts have not acknowledged the drain. */
  #unacknowledgedClients(replica: Instance): Client[] {
    const { entry } = this.#memory.draining.get(replica.id)!;
    return this.#clientsOf(replica).filter(({ instance: { host }, service, isFront }) => {
      if (isFront) {
        return !service.observed.get(host)?.letGo?.includes(
          frontAcknowledgement(this.#state.ref, entry),
        );
      }
      const letGo = service === this.#state && host === this.#context.host
        ? this.#memory.acknowledgements
        : service.observed.get(host)?.letGo;
      return !letGo?.includes(qualifiedName(entry, this.#state.ref, service.ref));
    });
  }

  #clientsOf(replica: Instance): Client[] {
    const owner = placedServiceOf(this.#state);
    const hasOthers = hasOthersServing(this.currentState, replica);
    const isLast = this.isLastOfSite(replica.id);
    const fronts = frontsOfReplica(
      podOf(owner, replica) ?? replica,
      owner,
      this.#fronts,
      hasOthers || isLast,
    ).map((front) => ({ ...front, isFront: true }));
    // Other clients keep the last replica.
    if (isLast) return fronts;
    const networks = hasOthers ? networksListing(this.#state, replica) : [];
    const connected = [this.#state, ...this.#consumers].flatMap((service) =>
      clientsOfReplica(replica, owner, placedServiceOf(service), this.#context.planner.host)
        .filter((each) => !service.away.has(each.host) && !isRemoved(service, each))
        .map((instance) => ({ instance, service }))
    );
    return [
      ...connected,
      ...fronts,
      ...networks.map((instance) => ({ instance, service: this.#state, isNetwork: true })),
    ];
  }

  #leftMs(replica: Instance): number {
    const { postponement, sinceMs } = this.#memory.draining.get(replica.id)!;
    const untilMs = postponement?.current?.untilMs ?? sinceMs + this.#drainMs(replica);
    return untilMs - this.#context.clock.monotonicMs();
  }

  #drainMs({ vertex }: Instance): number {
    const node = this.#state.graph!.spec.clout.vertexes.get(vertex);
    const drainMs = durationMs(node?.properties.get("drain_timeout")) ?? defaultDrainTimeoutMs;
    return drainMs > 0 ? drainMs + (this.#fronts.reloadMs ?? 0) : 0;
  }

  #localInstance(id: string): Instance | undefined {
    return this.#state.instances.find((each) => each.id === id && each.host === this.#context.host);
  }
}

/** Makes the drains follow an exchange of ids, in the same way as the readers of the status translate the entries. */
export function renameDrains({ draining }: DrainMemory, rename: (id: string) => string): void {
  const before = [...draining];
  draining.clear();
  for (const [id, drain] of before) {
    draining.set(rename(id), { ...drain, entry: drainOf(rename(id), drain.sinceMs).entry });
  }
}

function drainOf(id: string, sinceMs: number): Drain {
  return { entry: `${id}@${Math.floor(sinceMs)}`, sinceMs };
}

export function statusKey(ref: ServiceRef, host: string): string {
  return `${formatServiceRef(ref)} ${host}`;
}
