import type { ServiceRef } from "../../../base/mod.ts";
import type { StateEvent } from "../../../store/mod.ts";
import type { Progress } from "./progress.ts";
import { Emitter } from "./emitter.ts";
import { RecentSteps } from "./recent_steps.ts";

type ReconcileReason =
  | "certificate"
  | "firewall"
  | "identity"
  | "image"
  | "move"
  | "confinement"
  | "peer-addresses"
  | "plugins"
  | "rolling-update"
  | "run-output"
  | "secret"
  | "sites"
  | "time-zone";

/** An event inside this agent. */
export type Signal =
  /** A service's graph has a new generation, or the service is gone. */
  | { readonly kind: "graph"; readonly ref: ServiceRef }
  /** Another host has written its status of a service. */
  | { readonly kind: "observed"; readonly ref: ServiceRef; readonly host: string }
  /** This host has written a new status of a service. */
  | { readonly kind: "reported"; readonly ref: ServiceRef }
  /** This host has written the status of a service's jobs. */
  | { readonly kind: "jobs"; readonly ref: ServiceRef }
  /** A background command has ended, which the service's last pass did not wait for. */
  | { readonly kind: "ended"; readonly ref: ServiceRef }
  /** A unit on this host has changed. If `unit` is `undefined`, any unit may have changed. */
  | { readonly kind: "unit"; readonly unit: string | undefined }
  /** A run of an operation or workflow was created or has advanced, on any host. */
  | { readonly kind: "run"; readonly ref: ServiceRef; readonly id: string }
  /** The cluster's sites or their replicas have changed. Only a host that runs a front watches for such changes. */
  | { readonly kind: "sites" }
  /** Requests a drift check of this host now, for example because a probe of its packet path has failed. */
  | { readonly kind: "check-drift" }
  /** This host can write again to shared storage or to its disk. Placements have skipped it meanwhile. */
  | { readonly kind: "writable" }
  /** See `requestReconcile`. */
  | { readonly kind: "reconcile"; readonly ref: ServiceRef; readonly reason: ReconcileReason }
  | { readonly kind: "reconcile-all"; readonly reason: ReconcileReason }
  | {
    readonly kind: "progress";
    readonly ref: ServiceRef;
    readonly generation: number;
    readonly progress: Progress;
  }
  | { readonly kind: "event"; readonly event: StateEvent };

/** How many signals a slow listener may be behind before the oldest are dropped. */
const backlogMax = 1_000;

/** In-process event bus. Only recent steps are stored, so a late subscriber must read the state. */
export class Bus {
  readonly #signals = new Emitter<Signal>();
  /** Subscribes to all signals. Returns the function that unsubscribes. */
  readonly listen = this.#signals.subscribe;
  readonly recentSteps = new RecentSteps();

  publish(signal: Signal): void {
    this.#signals.emit(signal);
  }

  /**
   * Requests a pass over a service, or over all services on this host, although no graph has changed. The service's backoff is kept.
   * Only a move interrupts a running pass, because another host is waiting for instances to stop or start.
   */
  requestReconcile(ref: ServiceRef | "all", reason: ReconcileReason): void {
    this.publish(
      ref === "all" ? { kind: "reconcile-all", reason } : { kind: "reconcile", ref, reason },
    );
  }

  /**
   * Yields the signals that `select` accepts until `abort` fires. Buffering starts at this call, not at the first
   * `next`.
   */
  stream<T>(
    select: (signal: Signal) => T | undefined,
    abort: AbortSignal,
  ): AsyncIterableIterator<T> {
    const backlog: T[] = [];
    let wake = () => {};
    const unsubscribe = this.listen((signal) => {
      const selected = select(signal);
      if (selected === undefined) return;
      if (backlog.push(selected) > backlogMax) backlog.shift();
      wake();
    });
    const stop = () => {
      unsubscribe();
      wake();
    };
    abort.addEventListener("abort", stop, { once: true });
    return iterate();

    async function* iterate(): AsyncIterableIterator<T> {
      try {
        while (!abort.aborted) {
          const next = backlog.shift();
          if (next !== undefined) yield next;
          else await new Promise<void>((resolve) => wake = resolve);
        }
      } finally {
        stop();
        abort.removeEventListener("abort", stop);
      }
    }
  }
}
