import { type Problem, slotToEvict } from "../base/mod.ts";
import type {
  Clock,
  Connection,
  Endpoint,
  Logger,
  Random,
  Transport,
  Transports,
} from "../ports/mod.ts";
import { addressOf } from "./address.ts";
import { checkBound, StreamReader } from "./codec/mod.ts";
import type { StreamMessage } from "./codec/mod.ts";
import type { Input, Timer } from "./input.ts";
import type { MemberView } from "./member.ts";
import type { Dial, Notification, Outputs } from "./output.ts";
import { type Refusal, RefusalTally } from "./refusals.ts";
import type { GossipSettings } from "./settings.ts";
import { step } from "./step.ts";
import { brokenStream, ConnectionClosed, unreachableProblem } from "./stream_failure.ts";
import { Swim, type SwimOptions } from "./swim.ts";

/** The local member's identity, address and settings. */
export interface GossipOptions {
  readonly name: string;
  /** The bind address. Port 0 selects a free port. */
  readonly listen: Endpoint;
  /** The address that other members use, if it differs from the bind address (`0.0.0.0`, NAT). */
  readonly advertise?: Endpoint;
  readonly settings: GossipSettings;
  readonly meta: Uint8Array;
  readonly keys?: readonly Uint8Array[];
  readonly vetoes?: SwimOptions["vetoes"];
  /** Receives notifications in the order in which they occurred. Must not throw. */
  readonly onNotification: (notification: Notification) => void;
  /** The total bytes that may be buffered for incomplete messages on incoming connections; 128 MiB by default. */
  readonly servedBytesMax?: number;
  /** Receives rate-limited reports of rejected gossip. Must not throw. */
  readonly onRefusal?: (refusal: Refusal) => void;
}

/**
 * The maximum number of concurrent incoming connections, as in memberlist. At the limit, the peer with the most
 * connections loses one.
 */
const incomingConnectionsMax = 127;
const servedBytesMaxDefault = 128 * 1_048_576;
/**
 * At most this many problems are logged per `reportWindowMs`. The rest are only counted, so that hostile packets cannot
 * flood the log.
 */
const reportsMax = 20;
const reportWindowMs = 10_000;

/** A timer that fires more than `lateMsMin` late is delayed by that lateness again, up to `lateMsMax`. */
const lateMsMin = 50;
const lateMsMax = 500;

/** The abort reason for a finished probe's timers. One shared error is enough, because no code inspects it. */
const probeEnded = new Error("the probe is over");

/**
 * Runs the SWIM state machine over a transport: passes packets, connections and timers to `step()`, and performs its
 * outputs in order.
 */
export class Gossip {
  readonly #clock: Clock;
  readonly #logger: Logger;
  readonly #options: GossipOptions;
  readonly #abort = new AbortController();
  readonly #streams = new Map<number, Connection>();
  readonly #pending: Input[] = [];
  /** The current probe's sequence number, and the controller that cancels its timers. */
  #probe = { seqNo: 0, over: new AbortController() };
  #swim!: Swim;
  #transport!: Transport;
  #isStepping = false;
  /** Bytes buffered for incomplete messages on incoming connections. */
  #bufferedBytes = 0;
  #streamCount = 0;
  readonly #refusals = new RefusalTally();
  #isFlushingRefusals = false;
  #reports = { sinceMs: -Infinity, logged: 0, dropped: 0 };

  private constructor(clock: Clock, logger: Logger, options: GossipOptions) {
    this.#clock = clock;
    this.#logger = logger;
    this.#options = options;
  }

  /** Opens the transport and announces the local member. Rejects with a `ProblemError` if the port is in use. */
  static async start(
    ports: { clock: Clock; random: Random; transports: Transports; logger: Logger },
    options: GossipOptions,
  ): Promise<Gossip> {
    const gossip = new Gossip(ports.clock, ports.logger, options);
    gossip.#transport = await ports.transports.listen(options.listen, {
      packet: (from, bytes) => gossip.#dispatch({ kind: "packet", from, bytes }),
      connection: (connection) => gossip.#serve(connection),
    });
    const { name, settings, keys, vetoes, advertise } = options;
    const { local } = gossip.#transport;
    const address = addressOf(advertise ?? local);
    gossip.#swim = new Swim({ name, address, settings, random: ports.random, keys, vetoes });
    gossip.#dispatch({ kind: "start", meta: options.meta });
    return gossip;
  }

  /** The bound address. */
  get local(): Endpoint {
    return this.#transport.local;
  }

  /**
   * All known members, including the local member. The entries are mutated in place, so copy any entry that you keep.
   */
  members(): readonly MemberView[] {
    return this.#swim.members.all();
  }

  /** The Lifeguard health score; 0 is healthy. */
  get awareness(): number {
    return this.#swim.awareness.score;
  }

  /** The number of rejected gossip messages since the start, by problem code. */
  get refused(): ReadonlyMap<Problem["code"], number> {
    return this.#refusals.totals;
  }

  /** Joins the cluster through any of the seeds. The results arrive as `reached` and `unreached` notifications. */
  join(seeds: readonly Endpoint[]): void {
    this.#dispatch({ kind: "join", seeds });
  }

  /**
   * Leaves the cluster gracefully. A `departed` notification follows when the leave message has been fully broadcast.
   */
  leave(): void {
    this.#dispatch({ kind: "leave" });
  }

  update(meta: Uint8Array): void {
    this.#dispatch({ kind: "update", meta });
  }

  /** Broadcasts a payload, replacing any queued payload with the same key. An urgent payload does not wait for the next round. */
  broadcast(payload: Uint8Array, key?: string, isUrgent = false): void {
    this.#dispatch({ kind: "broadcast", payload, key, isUrgent });
  }

  /** Sends a payload to one member: over TCP if `isReliable` is set, or else in one datagram. */
  send(to: string, payload: Uint8Array, options: { isReliable: boolean }): void {
    this.#dispatch({ kind: "message", to, payload, ...options });
  }

  setUserState(state: Uint8Array): void {
    this.#dispatch({ kind: "userState", state });
  }

  changeKey(action: "add" | "use" | "remove", key: Uint8Array): void {
    this.#dispatch({ kind: "key", action, key });
  }

  /** Shuts down without announcing a leave. */
  async stop(): Promise<void> {
    this.#abort.abort();
    this.#probe.over.abort();
    for (const connection of this.#streams.values()) connection.close();
    await this.#transport.close();
  }

  /**
   * Processes inputs one at a time. An input from a notification callback is queued until the current outputs are
   * performed.
   */
  #dispatch(input: Input): void {
    if (this.#abort.signal.aborted) return;
    this.#pending.push(input);
    if (this.#isStepping) return;
    this.#isStepping = true;
    try {
      for (let next = this.#pending.shift(); next; next = this.#pending.shift()) {
        this.#perform(step(this.#swim, next, this.#clock.monotonicMs()));
        if (this.#swim.probe === undefined) this.#cancelProbeTimers();
      }
    } finally {
      this.#isStepping = false;
    }
  }

  #perform({ sends, dials, replies, schedules, notifies, reports }: Outputs): void {
    for (const { to, packet } of sends) this.#transport.sendPacket(to, packet);
    for (const dial of dials) void this.#exchange(dial);
    for (const { stream, bytes } of replies) void this.#reply(stream, bytes);
    for (const { timer, atMs } of schedules) void this.#runTimer(timer, atMs);
    for (const notification of notifies) this.#options.onNotification(notification);
    for (const report of reports) {
      this.#report(report);
      const refusal = this.#refusals.record(report, this.#clock.monotonicMs());
      if (refusal) this.#options.onRefusal?.(refusal);
      else if (!this.#isFlushingRefusals) void this.#flushRefusals();
    }
  }

  /**
   * Returns the signal that cancels a timer. A probe's timers are cancelled when it is acked, so that they do not wake
   * the agent.
   */
  #timerSignal(timer: Timer): AbortSignal {
    if (timer.kind !== "probeTimeout" && timer.kind !== "probeDeadline") return this.#abort.signal;
    if (timer.seqNo !== this.#probe.seqNo) {
      this.#cancelProbeTimers();
      this.#probe = { seqNo: timer.seqNo, over: new AbortController() };
    }
    return this.#probe.over.signal;
  }

  /**
   * Checks `aborted` first, because this runs for every packet, and `abort()` captures a stack trace even if it has no
   * effect.
   */
  #cancelProbeTimers(): void {
    const { over } = this.#probe;
    if (!over.signal.aborted) over.abort(probeEnded);
  }

  async #runTimer(timer: Timer, atMs: number): Promise<void> {
    const signal = this.#timerSignal(timer);
    try {
      // Sleep in a loop: a sleep can end a fraction of a millisecond early, and `step()` ignores a timer that is early.
      for (
        let waitMs = atMs - this.#clock.monotonicMs();
        waitMs > 0;
        waitMs = atMs - this.#clock.monotonicMs()
      ) await this.#clock.sleep(Math.ceil(waitMs), signal);
      // If the process was paused, read the packets that arrived meanwhile before acting on the timeout.
      const lateMs = this.#clock.monotonicMs() - atMs;
      if (lateMs > lateMsMin) {
        await this.#clock.sleep(Math.min(lateMs, lateMsMax), signal);
      }
    } catch {
      return; // gossip was stopped, or the probe has ended
    }
    this.#dispatch({ kind: "timer", timer });
  }

  /** Dials, writes the request and reads the reply if one is expected. Always reports the outcome to `step()`. */
  async #exchange({ exchange, to, bytes, wantsAnswer, timeoutMs }: Dial): Promise<void> {
    const startMs = this.#clock.monotonicMs();
    let answer: StreamMessage | undefined;
    let failure: Problem | undefined;
    try {
      const connection = await this.#transport.dial(to, timeoutMs);
      const leftMs = Math.max(1, timeoutMs - (this.#clock.monotonicMs() - startMs));
      const deadline = this.#closeAfter(connection, leftMs);
      try {
        await connection.write(bytes);
        if (wantsAnswer) answer = await this.#readMessage(connection, "dialler");
      } finally {
        deadline.abort();
        connection.close();
      }
    } catch (error) {
      failure = unreachableProblem(to, error);
    }
    if (answer) this.#dispatch({ kind: "answer", exchange, message: answer });
    else this.#dispatch({ kind: "ended", exchange, problem: failure });
  }

  /** Reads the first message of an incoming connection. */
  async #serve(connection: Connection): Promise<void> {
    if (this.#abort.signal.aborted || !this.#makeRoom(connection.peer)) return connection.close();
    const stream = ++this.#streamCount;
    const from = connection.peer;
    this.#streams.set(stream, connection);
    const deadline = this.#closeAfter(connection, this.#options.settings.streamTimeoutMs);
    const { servedBytesMax = servedBytesMaxDefault } = this.#options;
    let held = 0;
    const hold = (bytes: number) => {
      held += bytes;
      this.#bufferedBytes += bytes;
      checkBound(
        this.#bufferedBytes,
        servedBytesMax,
        "the total size buffered for incoming connections",
      );
    };
    try {
      const message = await this.#readMessage(connection, "acceptor", hold);
      this.#dispatch({ kind: "stream", stream, from, message });
    } catch (error) {
      this.#dispatch({ kind: "unreadable", stream, from, problem: brokenStream(error) });
    } finally {
      this.#bufferedBytes -= held;
      deadline.abort();
    }
  }

  /**
   * Returns whether a connection from this peer can be accepted. At the limit, may close another connection to free a
   * slot.
   */
  #makeRoom({ host }: Endpoint): boolean {
    if (this.#streams.size < incomingConnectionsMax) return true;
    const held = [...this.#streams].map(([stream, { peer }]) => [stream, peer.host] as const);
    const stream = slotToEvict(held, host);
    if (stream === undefined) return false;
    this.#streams.get(stream)?.close();
    return this.#streams.delete(stream);
  }

  async #readMessage(
    connection: Connection,
    role: "dialler" | "acceptor",
    hold: (bytes: number) => void = () => {},
  ): Promise<StreamMessage> {
    const { label, keyring, settings: { skipLabelCheck, acceptPlain } } = this.#swim;
    const reader = new StreamReader({ label, keyring, skipLabelCheck, acceptPlain, role });
    for (;;) {
      const chunk = await connection.read();
      if (!chunk) {
        throw new ConnectionClosed(
          "The peer closed the connection before its message was complete",
        );
      }
      hold(chunk.length);
      const message = reader.push(chunk);
      if (message) return message;
    }
  }

  async #reply(stream: number, bytes: Uint8Array): Promise<void> {
    const connection = this.#streams.get(stream);
    if (!connection) return;
    const deadline = this.#closeAfter(connection, this.#options.settings.streamTimeoutMs);
    try {
      if (bytes.length > 0) await connection.write(bytes);
    } catch {
      // The peer disconnected and will retry.
    } finally {
      deadline.abort();
      connection.close();
      this.#streams.delete(stream);
    }
  }

  /** Closes a connection after a timeout, which aborts its pending read or write. */
  #closeAfter(connection: Connection, timeoutMs: number): AbortController {
    const done = new AbortController();
    const signal = AbortSignal.any([done.signal, this.#abort.signal]);
    this.#clock.sleep(timeoutMs, signal).then(() => connection.close(), () => {});
    return done;
  }

  /**
   * Reports the suppressed rejections when their rate-limit window ends, so that the end of a flood is reported too.
   */
  async #flushRefusals(): Promise<void> {
    this.#isFlushingRefusals = true;
    try {
      for (let due = this.#refusals.dueMs; due !== undefined; due = this.#refusals.dueMs) {
        const waitMs = due - this.#clock.monotonicMs();
        if (waitMs > 0) await this.#clock.sleep(Math.ceil(waitMs), this.#abort.signal);
        for (const refusal of this.#refusals.take(this.#clock.monotonicMs())) {
          this.#options.onRefusal?.(refusal);
        }
      }
    } catch {
      // Gossip was stopped.
    } finally {
      this.#isFlushingRefusals = false;
    }
  }

  #report(report: Problem): void {
    const nowMs = this.#clock.monotonicMs();
    if (nowMs - this.#reports.sinceMs > reportWindowMs) {
      const { dropped } = this.#reports;
      if (dropped > 0) {
        this.#logger.log("warning", "More gossip messages were rejected than could be logged", {
          count: dropped,
        });
      }
      this.#reports = { sinceMs: nowMs, logged: 0, dropped: 0 };
    }
    if (this.#reports.logged >= reportsMax) {
      this.#reports.dropped++;
      return;
    }
    this.#reports.logged++;
    const { code, what, why, where } = report;
    this.#logger.log("warning", what, { code, why, peer: where?.host });
  }
}
