import { fail, formatServiceRef, type ServiceRef } from "../../../../base/mod.ts";
import type { Clock, Random } from "../../../../ports/mod.ts";
import type { Bus } from "../../../runtime/context/bus.ts";
import type { Controller } from "../../../runtime/controllers/controller.ts";
import { type Delay, WorkQueue } from "../../../runtime/controllers/work_queue.ts";

/** A host that copies and is silent for so long has given up, or cannot be reached: what was stopped for it starts again. */
const silenceMs = 60_000;

/** Which instance another host wants to take over, and by which move. */
export interface MoveRef {
  readonly ref: ServiceRef;
  readonly instance: string;
  readonly move: string;
}

/** What is stopped for a move, and since when without a pause. */
export interface Hold {
  /** Another one each time that they may have run meanwhile. */
  readonly id: string;
  readonly move: string;
  readonly instances: readonly string[];
  /** Monotonic. */
  untilMs: number;
  /** Whether a pass that knew of it has come to its end: what was observed before tells nothing. */
  isSeen: boolean;
  isFinishing: boolean;
}

/** What a pass over a service has to leave stopped. */
export interface HeldInstances {
  readonly ids: ReadonlySet<string>;
  /** To be called when the pass has seen to it, and has written what it observed. */
  seen(): void;
}

const idBytes = 6;

/**
 * The instances here that are stopped while another host copies the last of their data. It is kept in mind alone: an agent that
 * starts anew starts them too, and the copy is not complete then.
 */
export class OutgoingMoves {
  readonly #clock: Clock;
  readonly #bus: Pick<Bus, "requestReconcile">;
  readonly #random: Random;
  readonly #expiries: WorkQueue<Pick<MoveRef, "ref" | "instance">>;
  readonly #holds = new Map<string, Hold>();

  constructor(clock: Clock, bus: Pick<Bus, "requestReconcile">, random: Random) {
    this.#clock = clock;
    this.#bus = bus;
    this.#random = random;
    this.#expiries = new WorkQueue(clock, ({ ref, instance }) => keyOf(ref, instance));
  }

  /** Has instances stopped for a move, or goes on with that. Returns what names the time since when they are. */
  hold({ ref, instance, move }: MoveRef, instances: readonly string[]): string {
    const key = keyOf(ref, instance);
    const untilMs = this.#clock.monotonicMs() + silenceMs;
    const known = this.#holds.get(key);
    if (known?.move === move) {
      known.untilMs = Math.max(known.untilMs, untilMs);
      return known.id;
    }
    const id = this.#random.bytes(idBytes).toHex();
    const hold = { id, move, instances, untilMs, isSeen: false, isFinishing: false };
    this.#holds.set(key, hold);
    this.#bus.requestReconcile(ref, "move");
    this.#expiries.addAfter({ ref, instance }, { ms: silenceMs });
    return id;
  }

  /** Whether what this host observes of them now was observed since they are to be stopped. */
  isSeen({ ref, instance, move }: MoveRef): boolean {
    const hold = this.#holds.get(keyOf(ref, instance));
    return hold?.move === move && hold.isSeen;
  }

  /** Lets them start again, unless they are being handed over at this moment. */
  release({ ref, instance, move }: MoveRef): void {
    const key = keyOf(ref, instance);
    const hold = this.#holds.get(key);
    if (hold?.move !== move || hold.isFinishing) return;
    this.#holds.delete(key);
    this.#bus.requestReconcile(ref, "move");
  }

  /** Returns which instances of a service are to be stopped now. */
  stopped(ref: ServiceRef): HeldInstances {
    const prefix = keyOf(ref, "");
    const holds = [...this.#holds].filter(([key]) => key.startsWith(prefix)).map(([, hold]) =>
      hold
    );
    return {
      ids: new Set(holds.flatMap(({ instances }) => instances)),
      seen: () => holds.forEach((hold) => hold.isSeen = true),
    };
  }

  /**
   * Does the last step of a move. They stay stopped meanwhile, and start again where it fails and nobody asks any more. `id` is
   * what `hold()` returned before the last difference was copied: fails where they may have run since.
   */
  async finish<T>({ ref, instance }: MoveRef, id: string, work: () => Promise<T>): Promise<T> {
    const key = keyOf(ref, instance);
    const hold = this.#holds.get(key);
    if (hold?.id !== id) {
      fail("AGENT_MOVE_LOST", {
        what: `Cannot move ${instance} yet`,
        where: { subject: instance },
        why: "It was restarted after its data was copied",
        fix: "Nothing to do: the other host copies the changes, and tries again automatically",
      });
    }
    hold.untilMs = Infinity;
    hold.isFinishing = true;
    try {
      const done = await work();
      this.#holds.delete(key);
      this.#bus.requestReconcile(ref, "move");
      return done;
    } finally {
      hold.isFinishing = false;
      hold.untilMs = this.#clock.monotonicMs() + silenceMs;
    }
  }

  /** Releases the holds that the copying host has not renewed. */
  controller(): Controller<Pick<MoveRef, "ref" | "instance">> {
    return {
      name: "outgoing-moves",
      action: "start the instances that were stopped for a move",
      queue: this.#expiries,
      runsWhileIsolated: true,
      reconcile: ({ ref, instance }) => Promise.resolve(this.#expire(ref, keyOf(ref, instance))),
    };
  }

  #expire(ref: ServiceRef, key: string): Delay | undefined {
    const hold = this.#holds.get(key);
    if (hold === undefined) return;
    const leftMs = hold.untilMs - this.#clock.monotonicMs();
    if (leftMs > 0) return { ms: Math.min(leftMs, silenceMs) };
    this.#holds.delete(key);
    this.#bus.requestReconcile(ref, "move");
  }
}

function keyOf(ref: ServiceRef, instance: string): string {
  return `${formatServiceRef(ref)} ${instance}`;
}
