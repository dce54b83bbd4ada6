import { compoundPartOverheadBytes } from "./codec/mod.ts";

/** A queued broadcast message. */
interface Broadcast {
  /** A newer message with the same key replaces this message. */
  readonly key: string | undefined;
  readonly message: Uint8Array;
  /** A sequence number that breaks ties: the newest message is sent first. */
  readonly order: number;
  transmits: number;
}

/**
 * Returns how often each member retransmits a message, so that only one message in `missedOnceIn` misses any member. If
 * all n members send c copies to random members, a given member is missed with probability e⁻ᶜ, and any member with
 * n·e⁻ᶜ (SWIM, section 4.1).
 */
export function retransmitLimit(missedOnceIn: number, members: number): number {
  return Math.max(1, Math.ceil(Math.log(missedOnceIn * members)));
}

/**
 * A transmit-limited queue of broadcasts. Messages with the fewest transmissions go first. Ties go to the longest
 * message that fits, so that packets are full, and then to the newest message.
 */
export class BroadcastQueue {
  /** Sorted in sending order. */
  readonly #waiting: Broadcast[] = [];
  readonly #byKey = new Map<string, Broadcast>();
  readonly #max: number;
  #orders = 0;

  /** If `max` messages are queued, a new message evicts the message with the most transmissions. */
  constructor(max: number) {
    this.#max = max;
  }

  get size(): number {
    return this.#waiting.length;
  }

  /** Whether a message with this key is queued. */
  has(key: string): boolean {
    return this.#byKey.has(key);
  }

  queue(message: Uint8Array, key?: string): void {
    const older = key === undefined ? undefined : this.#byKey.get(key);
    if (older) this.#remove(older);
    if (this.#waiting.length >= this.#max) this.#remove(this.#waiting[this.#waiting.length - 1]);
    this.#insert({ key, message, order: this.#orders++, transmits: 0 });
  }

  /** Returns the packet space that the queued messages need, capped at `limitBytes`. */
  waitingBytes(limitBytes: number): number {
    let bytes = 0;
    for (const { message } of this.#waiting) {
      bytes += message.length + compoundPartOverheadBytes;
      if (bytes >= limitBytes) return limitBytes;
    }
    return bytes;
  }

  /**
   * Selects at most `countMax` messages that fit into `spaceBytes`, and counts a transmission for each. A message is
   * dropped after `limit` transmissions.
   */
  take(spaceBytes: number, countMax: number, limit: number): Uint8Array[] {
    const taken: Broadcast[] = [];
    let left = spaceBytes;
    for (const broadcast of this.#waiting) {
      if (left < shortestBytes || taken.length >= countMax) break;
      const size = broadcast.message.length + compoundPartOverheadBytes;
      if (size > left) continue;
      left -= size;
      taken.push(broadcast);
    }
    for (const broadcast of taken) {
      this.#remove(broadcast);
      if (++broadcast.transmits < limit) this.#insert(broadcast);
    }
    return taken.map(({ message }) => message);
  }

  #insert(broadcast: Broadcast): void {
    if (broadcast.key !== undefined) this.#byKey.set(broadcast.key, broadcast);
    this.#waiting.splice(this.#indexOf(broadcast), 0, broadcast);
  }

  #remove(broadcast: Broadcast): void {
    if (broadcast.key !== undefined) this.#byKey.delete(broadcast.key);
    this.#waiting.splice(this.#indexOf(broadcast), 1);
  }

  /** Binary search for a message's position in the queue. */
  #indexOf(broadcast: Broadcast): number {
    let [low, high] = [0, this.#waiting.length];
    while (low < high) {
      const middle = (low + high) >>> 1;
      if (compare(this.#waiting[middle], broadcast) < 0) low = middle + 1;
      else high = middle;
    }
    return low;
  }
}

/** The size of the shortest protocol message inside a compound message. */
const shortestBytes = 3 + compoundPartOverheadBytes;

function compare(one: Broadcast, other: Broadcast): number {
  return one.transmits - other.transmits || other.message.length - one.message.length ||
    other.order - one.order;
}
