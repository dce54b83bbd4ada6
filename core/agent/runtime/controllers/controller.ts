/** A controller is the agent's unit of background work: a `reconcile` function, and the conditions under which it runs. */

import type { Bus } from "../context/bus.ts";
import type { Membership } from "../members/membership.ts";
import type { Delay, WorkQueue } from "./work_queue.ts";

/** Subscribes to a source of events, and calls `enqueue` for each event. Returns the function that unsubscribes. */
export type ControllerTrigger<Key = void> = (enqueue: (key: Key) => void) => () => void;

export interface Controller<Key = void> {
  /** The value of the `controller` label in metrics. */
  readonly name: string;
  /** Completes "Cannot …" in the log if `reconcile` throws an unexpected error. */
  readonly action: string;
  readonly triggers?: readonly ControllerTrigger<Key>[];
  /** Needed if the controller has keys, or if its own code requests runs. */
  readonly queue?: WorkQueue<Key>;
  /** Makes a controller without keys periodic: it runs at the start, and after this delay if `reconcile` returns no other. */
  readonly interval?: Delay;
  /** The delay before the first run of a controller without keys. */
  readonly initialDelay?: Delay;
  /** The delay after `reconcile` has thrown. The default is `interval`, or else exponential backoff with jitter. */
  readonly retryDelay?: Delay;
  /** The maximum number of keys that run at the same time. The default is 1. */
  readonly concurrency?: number;
  /** By default, a controller is paused while the host is isolated from shared storage. */
  readonly runsWhileIsolated?: boolean;
  /** The shutdown does not wait for a run in progress. */
  readonly isDetached?: boolean;
  /** Returns the delay before the key's next run, if one is needed. The signal is aborted at shutdown. */
  reconcile(key: Key, signal: AbortSignal): Promise<Delay | void>;
  /** Called at shutdown, after the last run. */
  stop?(): Promise<unknown>;
}

// deno-lint-ignore no-explicit-any
export type AnyController = Controller<any>;

/** Converts an optional number of milliseconds to a delay. */
export function afterMs(ms: number | undefined): Delay | undefined {
  return ms === undefined || ms === Infinity ? undefined : { ms };
}

export const onStart: ControllerTrigger = (enqueue) => {
  enqueue();
  return () => {};
};

/** Fires at every `count`th heartbeat, even if the heartbeat's write has failed. */
export function onHeartbeat(
  heartbeat: { onBeat(listener: () => void): () => void },
  count: number,
): ControllerTrigger {
  let beats = 0;
  return (enqueue) => heartbeat.onBeat(() => ++beats % count === 0 && enqueue());
}

/** Fires if the host's time zone changes. */
export function onTimeZone(bus: Pick<Bus, "listen">): ControllerTrigger {
  return (enqueue) =>
    bus.listen((signal) => {
      if (signal.kind === "reconcile-all" && signal.reason === "time-zone") enqueue();
    });
}

/** Fires if the liveness of a host changes. */
export function onMembership(membership: Pick<Membership, "onChange">): ControllerTrigger {
  return (enqueue) => membership.onChange(() => enqueue());
}
