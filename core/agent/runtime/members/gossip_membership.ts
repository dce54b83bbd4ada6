import { formatEndpoint, parseEndpoint, ProblemError, sameJson } from "../../../base/mod.ts";
import {
  Gossip,
  gossipProfiles,
  type Liveness,
  type MemberView,
  type Notification,
  type Refusal,
} from "../../../gossip/mod.ts";
import type { Endpoint } from "../../../ports/mod.ts";
import type { Store } from "../../../store/mod.ts";
import { Backoff } from "../controllers/backoff.ts";
import { type Controller, onStart } from "../controllers/controller.ts";
import { bootOfProcess } from "./boot_id.ts";
import { decodeMeta, encodeMeta } from "./member_meta.ts";
import { SuspectHostMonitor } from "./suspect_host_monitor.ts";
import { decodeHint, encodeHint } from "./hint_text.ts";
import { decideLiveness, isAway } from "./liveness.ts";
import type { Hint, MemberFacts, Membership, StateFacts } from "./membership.ts";
import { Emitter } from "../context/emitter.ts";
import type { AgentPorts } from "../context/agent_ports.ts";

/** This host's gossip identity and settings. */
interface GossipMembershipOptions {
  /** The host's id, which is its member name. */
  readonly host: string;
  /** Unique for each agent process. */
  readonly processId: string;
  readonly cluster: string;
  readonly version: string;
  readonly listen: Endpoint;
  /** The previous agent process's port. Preferred if any port is allowed, because other hosts know it. */
  readonly portBefore?: number;
  readonly keys?: readonly Uint8Array[];
}

type MembershipPorts = Pick<AgentPorts, "clock" | "random" | "transports" | "logger">;

/** The delay between attempts to join the hosts that are in the state but not in the gossip. */
const seedBackoff = new Backoff(5_000, 60_000);
/** The maximum number of seeds per join attempt. Gossip discovers the remaining hosts. */
const seedsAtOnceMax = 4;

/** The size of the cache that deduplicates hints. */
const seenMax = 4_096;

const leaveMsMax = 5_000;

/** Implements `Membership` with gossip, and with heartbeats for hosts that gossip does not report as alive. */
export class GossipMembership implements Membership {
  readonly #gossipLiveness = new Map<string, Liveness>();
  /** Hosts known from the state or from gossip that gossip does not report as alive. */
  readonly #suspects: SuspectHostMonitor;
  readonly #notified = new Map<string, { readonly liveness: Liveness; readonly boot?: string }>();
  readonly #boots = new Map<string, string>();
  readonly #apis = new Map<string, Endpoint>();
  /** The decoded metadata of the other gossip members. */
  readonly #facts = new Map<string, Pick<MemberFacts, "api" | "version">>();
  readonly #changes = new Emitter<readonly string[]>();
  readonly #moves = new Emitter<string>();
  readonly #receivedHints = new Emitter<Hint>();
  readonly #refusals = new Emitter<Refusal>();
  readonly #stateChanges = new Emitter<string>();
  readonly stateFacts = new Map<string, StateFacts>();
  readonly onStateFacts = this.#stateChanges.subscribe;
  readonly onChange = this.#changes.subscribe;
  readonly onMoved = this.#moves.subscribe;
  readonly onHint = this.#receivedHints.subscribe;
  /** Subscribes to rejected gossip. Earlier rejections are only logged. */
  readonly onRefusal = this.#refusals.subscribe;
  readonly #seen = new Set<string>();
  readonly #abort = new AbortController();
  #hosts: readonly string[] = [];
  #gossip!: Gossip;
  #keys: readonly Uint8Array[];
  #hintCount = 0;
  #api: Endpoint | undefined;
  #departed: (() => void) | undefined;

  private constructor(
    private readonly ports: MembershipPorts,
    private readonly store: Store,
    private readonly options: GossipMembershipOptions,
  ) {
    this.#keys = options.keys ?? [];
    this.#suspects = new SuspectHostMonitor(ports.clock, store, (host) => this.#isSlow(host));
  }

  /** Starts listening for gossip. The `controllers` join the other hosts. */
  static async start(
    ports: MembershipPorts,
    store: Store,
    options: GossipMembershipOptions,
  ): Promise<GossipMembership> {
    const membership = new GossipMembership(ports, store, options);
    const start = (port: number) =>
      Gossip.start(ports, {
        name: options.host,
        listen: { host: options.listen.host, port },
        settings: {
          ...gossipProfiles.lan,
          label: options.cluster.slice(0, 16),
          // A returning host may use another port. The host lock and the certificate guarantee that its name is unique.
          reclaimMs: 1,
        },
        meta: membership.#meta(),
        keys: options.keys,
        onNotification: (each) => membership.#onNotification(each),
        onRefusal: (each) => membership.#refusals.emit(each),
      });
    const { listen: { port }, portBefore } = options;
    membership.#gossip = port === 0 && portBefore !== undefined
      ? await start(portBefore).catch(() => start(0))
      : await start(port);
    return membership;
  }

  /** The local endpoint that gossip listens on. */
  get local(): Endpoint {
    return this.#gossip.local;
  }

  /** The controllers that join the other hosts, and that watch the heartbeats of suspect hosts. */
  controllers(): Controller[] {
    return [
      this.#seedController(),
      this.#suspects.controller(() => this.#notifyChanges(this.#suspects.hosts)),
    ];
  }

  liveness(host: string): Liveness {
    if (host === this.options.host) return "alive";
    const stillMs = this.#suspects.stillMs(host);
    return decideLiveness(
      this.#gossipLiveness.get(host),
      stillMs,
      this.#suspects.hasAnnouncedRestart(host),
    );
  }

  isRestarting(host: string): boolean {
    return this.#suspects.hasAnnouncedRestart(host) && this.liveness(host) === "suspect";
  }

  list(): readonly MemberFacts[] {
    const { host, version } = this.options;
    const own = { gossip: "alive", ...(this.#api && { api: this.#api }), version } as const;
    const ids = new Set([...this.#hosts, ...this.#gossipLiveness.keys(), host]);
    return [...ids].sort().map((id) => {
      const gossip = this.#gossipLiveness.get(id);
      const facts = id === host ? own : this.#facts.get(id);
      return { id, liveness: this.liveness(id), ...(gossip && { gossip }), ...facts };
    });
  }

  api(host: string): Endpoint | undefined {
    return host === this.options.host ? this.#api : this.#apis.get(host);
  }

  boot(host: string): string | undefined {
    if (host === this.options.host) return bootOfProcess(this.options.processId);
    // A host may have rebooted behind a partition, so only its heartbeat is current then.
    return this.#isUnconfirmed(host) ? this.#suspects.bootOf(host) : this.#boots.get(host);
  }

  away(): readonly string[] {
    return [...this.#suspects.hosts].filter((host) => isAway(this.liveness(host)));
  }

  stillMs(host: string): number {
    return this.#suspects.stillMs(host) ?? 0;
  }

  async look(host: string): Promise<void> {
    if (this.#suspects.hosts.has(host)) await this.#suspects.read(host);
  }

  hint(hint: Hint): void {
    if (this.#gossipLiveness.size === 0 || this.#abort.signal.aborted) return;
    const { host, processId } = this.options;
    this.#broadcast(`${host}.${processId}.${++this.#hintCount}`, hint, { isOwn: true });
  }

  async leave(): Promise<void> {
    if ([...this.#gossipLiveness.values()].every((each) => each !== "alive")) return;
    const departed = new Promise<void>((resolve) => this.#departed = resolve);
    this.#gossip.leave();
    await Promise.race([
      departed,
      this.ports.clock.sleep(leaveMsMax, this.#abort.signal).catch(() => {}),
    ]);
  }

  /** Gossips this host's API endpoint. */
  announce(api: Endpoint): void {
    this.#api = api;
    this.#gossip.update(this.#meta());
  }

  announceState(change: StateFacts): void {
    const before = this.stateFacts.get(this.options.host) ?? {};
    const facts = JSON.parse(JSON.stringify({ ...before, ...change }));
    if (sameJson(facts, before)) return;
    this.stateFacts.set(this.options.host, facts);
    this.#gossip.update(this.#meta());
  }

  setKeys(keys: readonly Uint8Array[]): void {
    for (const key of keys) if (!includesKey(this.#keys, key)) this.#gossip.changeKey("add", key);
    if (keys.length > 0) this.#gossip.changeKey("use", keys[0]);
    for (const key of this.#keys) {
      if (!includesKey(keys, key)) this.#gossip.changeKey("remove", key);
    }
    this.#keys = keys;
  }

  /** Stops gossip without a leave message, because a restarting agent stays in the cluster. */
  async stop(): Promise<void> {
    this.#abort.abort();
    await this.#gossip.stop();
  }

  #meta(): Uint8Array {
    const { host, version } = this.options;
    const state = this.stateFacts.get(host);
    return encodeMeta({ version, boot: this.boot(host), api: this.#api, state });
  }

  #onNotification(notification: Notification): void {
    switch (notification.kind) {
      case "message":
        return this.#receiveHint(notification.payload);
      case "departed":
        return this.#departed?.();
      case "reached":
      case "announced":
      case "userState":
        return;
      case "unreached":
        return this.ports.logger.log("debug", notification.problem.what, {
          why: notification.problem.why,
        });
      default:
        this.#updateMember(notification.kind, notification.member);
    }
  }

  #updateMember(kind: string, member: MemberView): void {
    const { name, liveness } = member;
    if (name === this.options.host) return;
    // Expiry of a gossip entry does not change the host's liveness.
    if (kind === "forgotten") this.#facts.delete(name);
    else {
      const { boot, state, ...facts } = decodeMeta(member.meta);
      if (boot === undefined) this.#boots.delete(name);
      else this.#boots.set(name, boot);
      this.#facts.set(name, facts);
      // A host with an outdated state follows no placement, so only its heartbeat can show that it is back.
      this.#gossipLiveness.set(name, state?.isOutdated && liveness !== "left" ? "dead" : liveness);
      // A new agent has announced no facts yet. Its start has needed a write to shared storage.
      const before = this.stateFacts.get(name);
      const { unwrittenSince: _, ...lasting } = before ?? {};
      if ((state ?? before) && !sameJson(state ?? lasting, before)) {
        this.stateFacts.set(name, state ?? lasting);
        this.#stateChanges.emit(name);
      }
      this.#recordApi(name, facts.api);
    }
    this.#updateMonitoring(name);
    if (kind !== "updated" && kind !== "forgotten") {
      this.ports.logger.log("info", `Gossip: host "${name}" is ${liveness}`);
    }
    this.#notifyChanges([name]);
    // Only suspect hosts are monitored.
    if (this.#suspects.hosts.has(name)) this.#suspects.wake();
  }

  /** Records a host's API endpoint. A newly started agent has not announced one yet. */
  #recordApi(host: string, api: Endpoint | undefined): void {
    const before = this.#apis.get(host);
    if (api === undefined) return;
    this.#apis.set(host, api);
    if (before && formatEndpoint(before) !== formatEndpoint(api)) this.#moves.emit(host);
  }

  /** Starts or stops monitoring a host, according to its gossip state. */
  #updateMonitoring(host: string): void {
    if (this.#isUnconfirmed(host)) this.#suspects.add(host);
    else this.#suspects.remove(host);
  }

  #isUnconfirmed(host: string): boolean {
    return host !== this.options.host && this.#gossipLiveness.get(host) !== "alive";
  }

  #receiveHint(payload: Uint8Array): void {
    const sent = decodeHint(payload);
    if (sent === undefined || this.#seen.has(sent.id)) return;
    this.#broadcast(sent.id, sent.hint, { isOwn: false });
    this.#receivedHints.emit(sent.hint);
  }

  /** Only the first sender skips the wait for a round, so that relayed hints still share packets. */
  #broadcast(id: string, hint: Hint, { isOwn }: { readonly isOwn: boolean }): void {
    if (this.#seen.size >= seenMax) this.#seen.delete(this.#seen.keys().next().value!);
    this.#seen.add(id);
    const { ref: { namespace, service }, observer = "" } = hint;
    // A broadcast replaces an earlier one with the same key.
    const key = `${namespace}/${service}/${observer}${hint.generation === 0 ? "/0" : ""}`;
    this.#gossip.broadcast(encodeHint({ id, hint }), key, isOwn);
  }

  #seedController(): Controller {
    let waitMs = seedBackoff.minMs;
    return {
      name: "gossip-seeds",
      action: "join the other hosts",
      triggers: [onStart],
      runsWhileIsolated: true,
      reconcile: async () => {
        try {
          const missing = await this.#findSeeds();
          if (missing.length > 0) this.#gossip.join(missing);
          waitMs = missing.length > 0 ? seedBackoff.nextMs(waitMs) : seedBackoff.maxMs;
        } catch (error) {
          if (!(error instanceof ProblemError)) throw error;
          this.ports.logger.log("debug", error.problem.what, { why: error.problem.why });
        }
        return { ms: waitMs };
      },
    };
  }

  async #findSeeds(): Promise<Endpoint[]> {
    const before = this.#hosts.join();
    this.#hosts = await this.store.hosts();
    const known = new Set(this.#hosts);
    this.#forgetAllBut(known);
    for (const host of known) this.#updateMonitoring(host);
    if (this.#hosts.join() !== before) this.#suspects.wake();
    const absent = this.#hosts.filter((id) => this.#isUnconfirmed(id));
    const first = Math.floor(this.ports.random.next() * absent.length);
    const missing: Endpoint[] = [];
    for (const id of [...absent.slice(first), ...absent.slice(0, first)]) {
      if (missing.length >= seedsAtOnceMax) break;
      const spec = await this.store.host(id).read();
      const endpoint = parseEndpoint(spec?.gossip ?? "");
      if (endpoint) missing.push(endpoint);
    }
    return missing;
  }

  /** Forgets removed hosts, which are neither in the state nor in gossip. */
  #forgetAllBut(known: ReadonlySet<string>): void {
    const members = new Set(this.#gossip.members().map(({ name }) => name));
    for (const host of new Set([...this.#gossipLiveness.keys(), ...this.#suspects.hosts])) {
      if (known.has(host) || members.has(host)) continue;
      this.#gossipLiveness.delete(host);
      this.#notified.delete(host);
      this.#apis.delete(host);
      this.#boots.delete(host);
      this.stateFacts.delete(host);
      this.#suspects.remove(host);
    }
  }

  /** Whether slow polling is enough: the host is dead, has left, or is unknown to gossip. */
  #isSlow(host: string): boolean {
    return this.#gossipLiveness.get(host) === undefined || isAway(this.liveness(host));
  }

  /** Notifies subscribers of the hosts whose liveness or boot has changed since the last notification. */
  #notifyChanges(hosts: Iterable<string>): void {
    const changed: string[] = [];
    for (const id of hosts) {
      const before = this.#notified.get(id);
      const [liveness, boot = before?.boot] = [this.liveness(id), this.boot(id)];
      this.#notified.set(id, { liveness, boot });
      if (before?.liveness !== liveness || (before.boot ?? boot) !== boot) changed.push(id);
    }
    if (changed.length > 0) this.#changes.emit(changed);
  }
}

function includesKey(keys: readonly Uint8Array[], key: Uint8Array): boolean {
  return keys.some((each) => each.toHex() === key.toHex());
}
