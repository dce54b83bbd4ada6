/**
 * The last health check that each local instance has passed, with the port and environment of that time.
 *
 * The graph has only the newest check, which may need the new version or have a typo. If that check decided the health of
 * running instances, one deploy could take all replicas out of service at once. So:
 *
 * 1. An instance that waits for its update keeps its proven check.
 * 2. An instance that an update does not restart keeps its proven check until it passes the new check.
 * 3. An instance that the agent starts has no proven check.
 *
 * Held in memory only, because a check may contain secret values.
 */
import type { CheckResult } from "../../services/items/health.ts";

export type CheckRunner = (signal: AbortSignal) => Promise<CheckResult>;

/** A pass's facts about an instance. */
export interface CheckSubject {
  readonly id: string;
  readonly generation: number;
  /** The graph's check, or `undefined` if the graph has no check for the instance. */
  readonly newest: CheckRunner | undefined;
  /** Whether the instance may have changes that the pass does not apply. */
  readonly isWaiting: boolean;
  /** Whether the instance was ready in the last status, and waits for its update. */
  readonly isReadyAndOutdated: boolean;
}

export interface CheckVerdict {
  /** `undefined` if no check applies. */
  readonly result: CheckResult | undefined;
  /** The failure of a changed check, if the instance still passes its proven check. */
  readonly changedCheckFailure?: string;
}

interface ProvenCheck {
  readonly generation: number;
  /** `undefined` if the instance had no check. */
  readonly run: CheckRunner | undefined;
}

export class ProvenChecks {
  readonly #checks = new Map<string, ProvenCheck>();
  /** The instances that this agent has started. Their last status may still be that of the previous program. */
  readonly #started = new Set<string>();

  async judge(subject: CheckSubject, signal: AbortSignal): Promise<CheckVerdict> {
    const { id, generation, newest } = subject;
    const proven = this.#checks.get(id);
    if (proven && newest && subject.isWaiting) return { result: await proven.run?.(signal) };
    const result = await newest?.(signal);
    if (result === undefined || result.ok) {
      this.#checks.set(id, { generation, run: newest });
      return { result };
    }
    if (!proven) return { result: this.#hasUnknownCheck(subject) ? undefined : result };
    if (proven.generation === generation) return { result };
    const earlier = await proven.run?.(signal);
    if (earlier?.ok === false) return { result };
    return { result: earlier, changedCheckFailure: result.detail };
  }

  /** Whether `judge` would only repeat a check that the instance has passed before. */
  isProven({ id, generation, isWaiting }: CheckSubject): boolean {
    const proven = this.#checks.get(id);
    return proven !== undefined && (isWaiting || proven.generation === generation);
  }

  /** Returns the check to run between passes, or `undefined` if no check applies. */
  runnerOf(subject: CheckSubject, verdict: CheckVerdict | undefined): CheckRunner | undefined {
    const proven = this.#checks.get(subject.id);
    if (!proven) return this.#hasUnknownCheck(subject) ? undefined : subject.newest;
    const isKept = subject.isWaiting || verdict?.changedCheckFailure !== undefined;
    return isKept ? proven.run : subject.newest;
  }

  forget(id: string): void {
    this.#checks.delete(id);
    this.#started.add(id);
  }

  keepOnly(ids: ReadonlySet<string>): void {
    for (const id of this.#checks.keys()) if (!ids.has(id)) this.#checks.delete(id);
    for (const id of this.#started) if (!ids.has(id)) this.#started.delete(id);
  }

  /** After an agent restart the proven check is unknown, and a failed check may belong to the new version. */
  #hasUnknownCheck({ id, isReadyAndOutdated }: CheckSubject): boolean {
    return isReadyAndOutdated && !this.#started.has(id);
  }
}
