import type { Problem } from "../../base/mod.ts";
import {
  addressOf,
  type Dial,
  type GossipSettings,
  type Input,
  type Notification,
  type Outputs,
  step,
  type StreamMessage,
  streamProblem,
  StreamReader,
  Swim,
} from "../../gossip/mod.ts";
import type { Endpoint } from "../../ports/mod.ts";
import { SeededRandom } from "../seeded_random.ts";
import { EventQueue } from "../event_queue.ts";
import { calmNetwork, type Cut, type NetworkFaults } from "./network_faults.ts";

/** Options of a gossip simulation. Equal options produce an identical run, packet for packet. */
export interface GossipSimulatorOptions {
  readonly seed: number | string;
  readonly settings: GossipSettings;
  readonly faults?: Partial<NetworkFaults>;
  readonly keys?: readonly Uint8Array[];
  /** Replaces `step()`, so that mutation tests can break the protocol. */
  readonly step?: typeof step;
  /** Hook for checkers, called after a member has processed an input. */
  readonly onStep?: (member: SimulatedMember, nowMs: number) => void;
}

/** Counters of the datagrams and connections that one member has sent. */
export interface Traffic {
  packets: number;
  packetBytes: number;
  streams: number;
  streamBytes: number;
}

/** A simulated gossip member: a host and the process that currently runs on it. */
export interface SimulatedMember {
  readonly name: string;
  readonly endpoint: Endpoint;
  swim: Swim;
  /** Incremented at each crash and restart, so that inputs for an earlier process do not reach a later process. */
  generation: number;
  isRunning: boolean;
  /** The process is frozen until this time. Inputs that arrive earlier are delayed. */
  frozenUntilMs: number;
  /** Extra delay added to every input of this member. */
  slowMs: number;
  readonly traffic: Traffic;
  readonly notifications: { readonly atMs: number; readonly it: Notification }[];
  readonly reports: Problem[];
}

/** Maximum number of notifications and reports retained per member. The oldest are dropped. */
const historyMax = 2_000;

/**
 * Deterministic simulator of many gossip members in virtual time. Packets pass through the real codec and a network
 * with configurable faults.
 */
export class GossipSimulator {
  readonly members = new Map<string, SimulatedMember>();
  readonly faults: NetworkFaults;
  readonly #options: GossipSimulatorOptions;
  readonly #random: SeededRandom;
  readonly #network: SeededRandom;
  readonly #events = new EventQueue<() => void>();
  readonly #byEndpoint = new Map<string, SimulatedMember>();
  readonly #cuts = new Set<Cut>();
  #nowMs = 0;
  #streams = 0;
  /** The callback that sends the reply on each accepted stream, by stream number. */
  readonly #answers = new Map<number, (bytes: Uint8Array) => void>();
  /** Hash of all traffic so far. Two runs with the same seed must produce the same value. */
  #fingerprint = 0;

  constructor(options: GossipSimulatorOptions) {
    this.#options = options;
    this.faults = { ...calmNetwork, ...options.faults };
    this.#random = new SeededRandom(options.seed);
    this.#network = this.#random.stream("network");
  }

  get nowMs(): number {
    return this.#nowMs;
  }

  get fingerprint(): number {
    return this.#fingerprint;
  }

  /** Starts a member on a new host with the same name. */
  add(name: string, options: { readonly meta?: Uint8Array } = {}): SimulatedMember {
    const number = this.members.size + 1;
    const host = `10.${number >> 16}.${(number >> 8) & 255}.${number & 255}`;
    const endpoint = { host, port: 7946 };
    const member: SimulatedMember = {
      name,
      endpoint,
      swim: this.#newSwim(name, endpoint, 0),
      generation: 0,
      isRunning: true,
      frozenUntilMs: 0,
      slowMs: 0,
      traffic: { packets: 0, packetBytes: 0, streams: 0, streamBytes: 0 },
      notifications: [],
      reports: [],
    };
    this.members.set(name, member);
    this.#byEndpoint.set(keyOf(endpoint), member);
    this.input(name, { kind: "start", meta: options.meta ?? new Uint8Array(0) });
    return member;
  }

  get(name: string): SimulatedMember {
    const member = this.members.get(name);
    if (!member) throw new RangeError(`No member "${name}"`);
    return member;
  }

  /** Makes a member join the cluster through the `seed` member. */
  join(name: string, seed: string): void {
    this.input(name, { kind: "join", seeds: [this.get(seed).endpoint] });
  }

  /**
   * Adds every running member to every other member's list without sending messages. This is a shortcut: simulating a
   * thousand simultaneous joins takes a minute.
   */
  acquaint(): void {
    const running = [...this.members.values()].filter(({ isRunning }) => isRunning);
    for (const { swim } of running) {
      for (const other of running) {
        if (!swim.members.get(other.name)) swim.members.add({ ...other.swim.self()! });
      }
    }
  }

  /** Delivers an input to a member immediately. */
  input(name: string, input: Input): void {
    this.#step(this.get(name), input);
  }

  /** Kills the member's process. Its host then refuses connections. */
  crash(name: string): void {
    const member = this.get(name);
    member.isRunning = false;
    member.generation++;
  }

  /** Restarts the member's process with empty state. */
  restart(name: string, seeds: readonly string[], meta: Uint8Array = new Uint8Array(0)): void {
    const member = this.get(name);
    member.generation++;
    member.isRunning = true;
    member.swim = this.#newSwim(name, member.endpoint, member.generation);
    this.input(name, { kind: "start", meta });
    this.input(name, { kind: "join", seeds: seeds.map((seed) => this.get(seed).endpoint) });
  }

  /** Freezes the member's process for a period, like a paused virtual machine. */
  freeze(name: string, durationMs: number): void {
    this.get(name).frozenUntilMs = this.#nowMs + durationMs;
  }

  /** Applies a network cut. Returns a function that removes the cut. */
  cut(cut: Cut): () => void {
    this.#cuts.add(cut);
    return () => this.#cuts.delete(cut);
  }

  /** Schedules a callback at a virtual time. */
  at(atMs: number, act: () => void): void {
    this.#events.put(atMs, act);
  }

  /** Advances virtual time by `durationMs`. */
  run(durationMs: number): void {
    const untilMs = this.#nowMs + durationMs;
    for (let next = this.#events.nextMs; next !== undefined && next <= untilMs;) {
      this.#nowMs = Math.max(this.#nowMs, next);
      this.#events.take()!();
      next = this.#events.nextMs;
    }
    this.#nowMs = untilMs;
  }

  /**
   * Advances virtual time until the condition holds. Returns the elapsed time, or `undefined` if `limitMs` expires
   * first.
   */
  runUntil(isTrue: () => boolean, limitMs: number, stepMs = 20): number | undefined {
    const startMs = this.#nowMs;
    while (!isTrue()) {
      if (this.#nowMs - startMs >= limitMs) return undefined;
      this.run(stepMs);
    }
    return this.#nowMs - startMs;
  }

  #newSwim(name: string, endpoint: Endpoint, life: number): Swim {
    const { settings, keys } = this.#options;
    const random = this.#random.stream("member", `${name}/${life}`);
    return new Swim({ name, address: addressOf(endpoint), settings, random, keys });
  }

  /** Schedules an input for a member, delayed if its process is slow or frozen. */
  #deliver(member: SimulatedMember, life: number, input: Input, atMs: number): void {
    this.#events.put(atMs + member.slowMs, () => {
      if (!member.isRunning || member.generation !== life) return;
      if (member.frozenUntilMs > this.#nowMs) {
        // After a freeze, an event loop runs its timers before it reads from the network.
        const readMs = input.kind === "timer" ? 0 : 1 + this.#network.next() * 20;
        this.#deliver(member, life, input, member.frozenUntilMs + readMs);
      } else this.#step(member, input);
    });
  }

  #step(member: SimulatedMember, input: Input): void {
    const take = this.#options.step ?? step;
    const outputs = take(member.swim, input, this.#nowMs);
    this.#perform(member, outputs);
    this.#options.onStep?.(member, this.#nowMs);
  }

  #perform(member: SimulatedMember, outputs: Outputs): void {
    const { sends, dials, replies, schedules, notifies, reports } = outputs;
    for (const { to, packet } of sends) this.#send(member, to, packet);
    for (const dial of dials) this.#dial(member, dial);
    for (const { stream, bytes } of replies) {
      member.traffic.streamBytes += bytes.length;
      this.#answers.get(stream)?.(bytes);
      this.#answers.delete(stream);
    }
    for (const { timer, atMs } of schedules) {
      this.#deliver(
        member,
        member.generation,
        { kind: "timer", timer },
        Math.max(atMs, this.#nowMs),
      );
    }
    for (const it of notifies) keep(member.notifications, { atMs: this.#nowMs, it });
    for (const report of reports) keep(member.reports, report);
  }

  #send(member: SimulatedMember, to: Endpoint, packet: Uint8Array): void {
    member.traffic.packets++;
    member.traffic.packetBytes += packet.length;
    this.#fold(packet.length);
    const target = this.#byEndpoint.get(keyOf(to));
    if (!target || this.#isCut(member.name, target.name, "datagrams")) return;
    if (this.#network.chance(this.faults.loss)) return;
    const copies = this.#network.chance(this.faults.duplication) ? 2 : 1;
    for (let copy = 0; copy < copies; copy++) {
      let delayMs = this.#delayMs();
      if (this.#network.chance(this.faults.reordering)) {
        delayMs += this.#network.next() * this.faults.reorderMs;
      }
      const input = { kind: "packet", from: member.endpoint, bytes: packet } as const;
      this.#events.put(this.#nowMs + delayMs, () => {
        if (target.isRunning) this.#deliver(target, target.generation, input, this.#nowMs);
      });
    }
  }

  /** Simulates a TCP exchange as a request and a reply, each of which arrives completely or not at all. */
  #dial(member: SimulatedMember, dial: Dial): void {
    member.traffic.streams++;
    member.traffic.streamBytes += dial.bytes.length;
    this.#fold(dial.bytes.length);
    const { generation: life } = member;
    const startMs = this.#nowMs;
    let isOver = false;
    const end = (input: Input, atMs: number) => {
      if (isOver) return;
      isOver = true;
      this.#deliver(member, life, input, atMs);
    };
    const fails = (why: string, atMs: number) =>
      end({ kind: "ended", exchange: dial.exchange, problem: broken(dial.to, why) }, atMs);
    const target = this.#byEndpoint.get(keyOf(dial.to));
    const isBroken = this.#network.chance(this.faults.brokenStreams);
    const breaksBefore = isBroken && this.#network.chance(0.5);
    this.#events.put(startMs + dial.timeoutMs, () => fails("timed out", this.#nowMs));
    if (!target || breaksBefore || this.#isCutBothWays(member, target)) return;

    this.#events.put(startMs + 2 * this.#delayMs(), () => {
      if (!target.isRunning) return fails("connection refused", this.#nowMs + this.#delayMs());
      const stream = ++this.#streams;
      this.#answers.set(stream, (bytes) => {
        if (isBroken || this.#isCutBothWays(member, target)) return;
        this.#events.put(this.#nowMs + this.#delayMs(), () => {
          if (!dial.wantsAnswer) {
            return end({ kind: "ended", exchange: dial.exchange }, this.#nowMs);
          }
          const message = read(member.swim, "dialler", bytes);
          if ("code" in message) return fails(message.why ?? message.what, this.#nowMs);
          end({ kind: "answer", exchange: dial.exchange, message }, this.#nowMs);
        });
      });
      const message = read(target.swim, "acceptor", dial.bytes);
      const from = member.endpoint;
      this.#deliver(
        target,
        target.generation,
        "code" in message
          ? { kind: "unreadable", stream, from, problem: message }
          : { kind: "stream", stream, from, message },
        this.#nowMs,
      );
    });
  }

  /** Whether either direction is cut. A TCP connection needs both directions. */
  #isCutBothWays(one: SimulatedMember, other: SimulatedMember): boolean {
    return this.#isCut(one.name, other.name, "all") || this.#isCut(other.name, one.name, "all");
  }

  #isCut(from: string, to: string, what: Cut["what"]): boolean {
    for (const cut of this.#cuts) {
      if ((cut.what === "all" || what === "datagrams") && cut.stops(from, to)) return true;
    }
    return false;
  }

  #delayMs(): number {
    const { delayMinMs, delayMaxMs } = this.faults;
    return delayMinMs + this.#network.next() * (delayMaxMs - delayMinMs);
  }

  #fold(value: number): void {
    this.#fingerprint = Math.imul(this.#fingerprint ^ value ^ (this.#nowMs * 1_000), 0x01000193);
  }
}

function keyOf({ host, port }: Endpoint): string {
  return `${host} ${port}`;
}

function keep<T>(list: T[], item: T): void {
  list.push(item);
  if (list.length > historyMax) list.shift();
}

function read(
  swim: Swim,
  role: "dialler" | "acceptor",
  bytes: Uint8Array,
): StreamMessage | Problem {
  const { label, keyring, settings: { acceptPlain } } = swim;
  try {
    const message = new StreamReader({ label, keyring, acceptPlain, role }).push(bytes);
    return message ?? broken({ host: "", port: 0 }, "it ended before its message did");
  } catch (error) {
    return streamProblem(error);
  }
}

function broken({ host, port }: Endpoint, why: string): Problem {
  return {
    code: "GOSSIP_UNREACHABLE",
    severity: "error",
    what: `Cannot exchange members with ${host}:${port}`,
    why,
  };
}
