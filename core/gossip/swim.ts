import { assert, type Problem, problem } from "../base/mod.ts";
import type { Endpoint, Random } from "../ports/mod.ts";
import type { MemberAddress } from "./address.ts";
import { Awareness } from "./awareness.ts";
import { BroadcastQueue } from "./broadcasts.ts";
import { bounds, Keyring, labelBytes, noBytes } from "./codec/mod.ts";
import type { Timer } from "./input.ts";
import type { Member, MemberView } from "./member.ts";
import { MemberTable } from "./members.ts";
import { noOutputs, type Notification, type Outputs } from "./output.ts";
import { checkSettings, type GossipSettings } from "./settings.ts";
import type { Echo, Exchange, LostMember, Probe, Relay, Round, Seed } from "./state.ts";
import type { Suspicion } from "./suspicion.ts";
import { versionBytes } from "./versions.ts";
import { ProbeBackoff } from "./probe_backoff.ts";

/** The local member's identity and settings. */
export interface SwimOptions {
  readonly name: string;
  /** The advertised address, for both UDP and TCP. */
  readonly address: MemberAddress;
  readonly settings: GossipSettings;
  readonly random: Random;
  /** The encryption keys, primary key first. Without keys, gossip is unencrypted. */
  readonly keys?: readonly Uint8Array[];
  /**
   * Admission check, called for each `alive` message about another member. Returns the reason to reject the member, or
   * `undefined` to accept it.
   */
  readonly vetoes?: (announcement: Pick<MemberView, "name" | "address" | "meta">) =>
    | string
    | undefined;
}

/**
 * The protocol state of the local member. Only `step()` changes it. It is mutated in place, because copying a thousand
 * members for each packet would cost more than the protocol itself.
 */
export class Swim {
  readonly name: string;
  readonly address: MemberAddress;
  readonly settings: GossipSettings;
  readonly random: Random;
  readonly vetoes: NonNullable<SwimOptions["vetoes"]>;
  readonly label: Uint8Array;
  readonly versions: Uint8Array;
  /** `undefined` if gossip is unencrypted. */
  readonly keyring: Keyring | undefined;

  readonly members: MemberTable;
  readonly awareness: Awareness;
  /** Queued membership broadcasts, at most one per member. */
  readonly queue: BroadcastQueue;
  /** Queued application broadcasts. */
  readonly userQueue: BroadcastQueue;
  readonly suspicions = new Map<string, Suspicion>();
  probe: Probe | undefined;
  /** Set if the probe timer fired while a probe was still running. */
  isProbeDue = false;
  readonly relays = new Map<number, Relay>();
  readonly exchanges = new Map<number, Exchange>();
  readonly seeds = new Map<string, Seed>();
  readonly lost = new Map<string, LostMember>();

  meta: Uint8Array = noBytes;
  userState: Uint8Array = noBytes;
  incarnation = 0;
  isLeaving = false;
  /** The notification to send once the local member's own broadcast has left the queue. */
  pendingNotification: "announced" | "departed" | undefined;
  isGossipScheduled = false;
  readonly probeBackoff = new ProbeBackoff();
  /** When each paused round would have been due next. */
  readonly pausedRounds = new Map<Round, number>();
  readonly echo: Echo = { isScheduled: false, isPending: false, tries: 0, newcomers: 0 };

  #seqNo = 0;
  #exchange = 0;
  #outputs: Outputs = noOutputs();

  constructor(options: SwimOptions) {
    checkSettings(options.settings);
    assert(options.name.length > 0, "a member has a name");
    this.name = options.name;
    this.address = options.address;
    this.settings = options.settings;
    this.random = options.random;
    this.vetoes = options.vetoes ?? (() => undefined);
    this.label = labelBytes(options.settings.label);
    this.versions = versionBytes(options.settings.applicationVersions);
    this.keyring = options.keys?.length ? new Keyring(options.keys) : undefined;
    this.members = new MemberTable(options.random);
    this.awareness = new Awareness(options.settings.awarenessMax);
    this.queue = new BroadcastQueue(options.settings.membersMax + 1);
    this.userQueue = new BroadcastQueue(options.settings.broadcastsMax);
  }

  /** The outputs that the current step has collected so far. */
  get outputs(): Outputs {
    return this.#outputs;
  }

  /** Returns the current step's outputs, and resets them for the next step. */
  takeOutputs(): Outputs {
    const outputs = this.#outputs;
    this.#outputs = noOutputs();
    return outputs;
  }

  nextSeqNo(): number {
    return this.#seqNo = (this.#seqNo + 1) >>> 0;
  }

  nextExchange(): number {
    return ++this.#exchange;
  }

  /** Returns the local member's entry in the member table. */
  self(): Member | undefined {
    return this.members.get(this.name);
  }

  /** Returns the number of alive members, excluding the local member. */
  aliveOthers(): number {
    return this.members.alive - (this.self()?.liveness === "alive" ? 1 : 0);
  }

  schedule(timer: Timer, atMs: number): void {
    this.#outputs.schedules.push({ timer, atMs });
  }

  notify(notification: Notification): void {
    this.#outputs.notifies.push(notification);
  }

  /** Reports a problem. Reports are capped per step, because one push/pull can contain thousands of invalid entries. */
  report(report: Problem): void {
    if (this.#outputs.reports.length < reportsMax) this.#outputs.reports.push(report);
  }

  /** Reports a warning about a peer or its message. */
  reportPeer(code: Problem["code"], what: string, why: string, from?: Endpoint): void {
    const where = from && { host: `${from.host}:${from.port}` };
    this.report(problem(code, { what, why, where, severity: "warning" }));
  }
}

/** The maximum number of reports per step. */
const reportsMax = 64;

/** The maximum number of concurrent indirect pings, because peers can request any number of them. */
export const relaysMax = bounds.compoundPartsMax * 4;
