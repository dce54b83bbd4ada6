import type { Problem } from "../base/mod.ts";

/**
 * A report of gossip that was rejected with one problem code. The first rejection is reported immediately, and later
 * rejections at most once per window.
 */
export interface Refusal {
  readonly code: Problem["code"];
  /** The reason for the first rejection in this report. */
  readonly why: string;
  /** The number of rejections since the last report. */
  readonly count: number;
  /** The addresses of the first `peersMax` senders. UDP source addresses can be spoofed. */
  readonly peers: readonly string[];
}

/** The minimum interval between two reports of the same code. */
const windowMs = 60_000;
const peersMax = 8;

/** The codes that indicate a misconfigured or hostile peer, as opposed to an unreachable peer. */
const refusalCodes: readonly Problem["code"][] = [
  "GOSSIP_MALFORMED",
  "GOSSIP_REFUSED",
  "GOSSIP_OTHER_CLUSTER",
  "GOSSIP_LIMIT",
  "GOSSIP_NAME_TAKEN",
  "GOSSIP_MERGE_REFUSED",
];

interface RefusalWindow {
  /** Until this time, rejections are counted but not reported. */
  untilMs: number;
  why: string;
  count: number;
  readonly peers: Set<string>;
}

/**
 * Counts rejected gossip by problem code, and rate-limits the reports. Its memory use is bounded regardless of the
 * traffic.
 */
export class RefusalTally {
  readonly #windows = new Map<Problem["code"], RefusalWindow>();
  readonly #totals = new Map<Problem["code"], number>();

  /** The number of rejections since the start, by problem code. */
  get totals(): ReadonlyMap<Problem["code"], number> {
    return this.#totals;
  }

  /** Counts a problem. Returns a report if the problem's code has not been reported during the last window. */
  record({ code, why = "", where }: Problem, nowMs: number): Refusal | undefined {
    if (!refusalCodes.includes(code)) return undefined;
    this.#totals.set(code, (this.#totals.get(code) ?? 0) + 1);
    const running = this.#windows.get(code) ??
      { untilMs: -Infinity, why, count: 0, peers: new Set() };
    this.#windows.set(code, running);
    if (running.count++ === 0) running.why = why;
    if (where?.host && running.peers.size < peersMax) running.peers.add(hostOf(where.host));
    return nowMs < running.untilMs ? undefined : this.#report(code, running, nowMs);
  }

  /** When the next report of suppressed rejections is due, or `undefined` if no rejections are suppressed. */
  get dueMs(): number | undefined {
    const due = [...this.#windows.values()].filter(({ count }) => count > 0);
    return due.length === 0 ? undefined : Math.min(...due.map(({ untilMs }) => untilMs));
  }

  /** Returns the reports that are due. */
  take(nowMs: number): Refusal[] {
    return [...this.#windows]
      .filter(([, { count, untilMs }]) => count > 0 && untilMs <= nowMs)
      .map(([code, running]) => this.#report(code, running, nowMs));
  }

  #report(code: Problem["code"], running: RefusalWindow, nowMs: number): Refusal {
    const { why, count, peers } = running;
    const refusal = { code, why, count, peers: [...peers] };
    running.untilMs = nowMs + windowMs;
    running.count = 0;
    peers.clear();
    return refusal;
  }
}

/** Strips the port from `host:port`, because source ports do not identify a peer. */
function hostOf(endpoint: string): string {
  const at = endpoint.lastIndexOf(":");
  return at < 0 ? endpoint : endpoint.slice(0, at);
}
