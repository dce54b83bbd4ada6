import type { Instance } from "../plan/mod.ts";

/** A replica must be unhealthy for this long before it loses traffic, so that a brief failure causes no reload. */
const removeAfterMs = 1_000;

/** A recovered replica must be healthy for this long before it gets traffic again. */
const restoreAfterMs = 5_000;

/** A replica that was removed this many times within `flapWindowMs` must then stay healthy for `flapWindowMs`. */
const lossesMax = 3;
const flapWindowMs = 60_000;

interface ReplicaState {
  /** Whether the replica gets traffic. */
  isServing: boolean;
  /** The monotonic time since which the replica's readiness has differed from `isServing`. */
  sinceMs?: number;
  /** The most recent times at which the replica was removed from traffic. */
  losses: readonly number[];
}

/** Identifies a replica on its current host. A replica that moved has a new epoch and counts as new. */
type Placed = Pick<Instance, "id" | "epoch">;

/**
 * Flap damping: delays the effect of readiness changes on traffic. Without damping, a crash-looping replica would make
 * all load balancers reload on every crash.
 */
export class FlapDamper {
  readonly #known = new Map<string, ReplicaState>();

  /**
   * Records the current readiness of a service's instances and forgets all other instances. Returns the delay until the
   * next pending transition, or `undefined` if no transition is pending.
   */
  record<T extends Placed>(
    instances: readonly T[],
    isReady: (instance: T) => boolean,
    nowMs: number,
  ): number | undefined {
    const keys = new Set(instances.map(keyOf));
    for (const key of this.#known.keys()) if (!keys.has(key)) this.#known.delete(key);
    const waits = instances.flatMap((each) =>
      this.#recordOne(keyOf(each), isReady(each), nowMs) ?? []
    );
    return waits.length > 0 ? Math.min(...waits) : undefined;
  }

  /** Whether a replica gets new traffic, after damping. */
  isServing(instance: Placed): boolean {
    return this.#known.get(keyOf(instance))?.isServing ?? false;
  }

  #recordOne(key: string, isReady: boolean, nowMs: number): number | undefined {
    const known = this.#known.get(key);
    if (known === undefined) {
      this.#known.set(key, { isServing: isReady, losses: [] });
      return undefined;
    }
    if (known.isServing === isReady) {
      known.sinceMs = undefined;
      return undefined;
    }
    known.sinceMs ??= nowMs;
    const leftMs = known.sinceMs + waitMs(known) - nowMs;
    if (leftMs > 0) return leftMs;
    known.isServing = isReady;
    known.sinceMs = undefined;
    if (!isReady) known.losses = [...known.losses, nowMs].slice(-lossesMax);
    return undefined;
  }
}

function keyOf({ id, epoch }: Placed): string {
  return `${id} ${epoch}`;
}

/** Returns the damping delay of the next transition. A new replica gets traffic as soon as it is ready. */
function waitMs({ isServing, losses }: ReplicaState): number {
  if (isServing) return removeAfterMs;
  if (losses.length === 0) return 0;
  const isFlapping = losses.length === lossesMax && losses.at(-1)! - losses[0] < flapWindowMs;
  return isFlapping ? flapWindowMs : restoreAfterMs;
}
