/** How long a refuted suspicion counts. */
const windowMs = 120_000;

/** A few members that restart or have a bad link say nothing about the cluster. */
const toleratedMembers = 4;

/** The extra time reaches its maximum at this share of the members. */
const fullShare = 0.2;
const extraMaxMs = 10_000;

/**
 * Gives probes more time after many members were wrongly suspected. In an overloaded cluster, each late ack causes indirect pings and
 * broadcasts, which delay further acks. Lifeguard does not end that cycle, because every successful probe lowers its score again.
 */
export class ProbeBackoff {
  /** The time of each member's last refutation. */
  readonly #refutedMs = new Map<string, number>();

  recordRefutation(member: string, nowMs: number): void {
    this.#refutedMs.set(member, nowMs);
  }

  extraMs(members: number, nowMs: number): number {
    for (const [name, atMs] of this.#refutedMs) {
      if (nowMs - atMs > windowMs) this.#refutedMs.delete(name);
    }
    const share = Math.max(0, this.#refutedMs.size - toleratedMembers) / members;
    return Math.min(share / fullShare, 1) * extraMaxMs;
  }
}
