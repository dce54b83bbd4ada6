import { partsOfInstanceId } from "../../../plan/mod.ts";
import type { BuiltItem } from "../../services/items/built_item.ts";
import {
  type CheckResult,
  type HealthCheck,
  readHealthChecks,
  runCheck,
} from "../../services/items/health.ts";
import type { EngineContext } from "../engine_context.ts";
import { enterInstances } from "../host_plan/enter_instances.ts";
import type { ItemRecords } from "./item_records.ts";
import { isAnotherProcess } from "./observations.ts";
import type { PassMemory, PassSubject } from "./pass_types.ts";
import type { CheckRunner, CheckSubject, CheckVerdict } from "./proven_checks.ts";

/** Runs the health checks of a service's local instances during a pass. */
export class ItemHealth {
  readonly #checks: ReadonlyMap<string, HealthCheck>;
  readonly #verdicts = new Map<string, CheckVerdict>();
  /** The items that a step of this pass has changed. */
  readonly #changed = new Set<string>();

  constructor(
    private readonly context: EngineContext,
    private readonly subject: PassSubject,
    private readonly memory: PassMemory,
    private readonly records: ItemRecords,
    private readonly itemOf: (id: string) => BuiltItem | undefined,
  ) {
    this.#checks = readHealthChecks(subject.state.graph!.spec.clout);
  }

  /** Discards an item's results, because a step has changed the item. */
  forget(item: string): void {
    this.#verdicts.delete(item);
    this.#changed.add(item);
  }

  /** Returns the health check of an instance. Relationships have no health checks. */
  checkOf(item: string): HealthCheck | undefined {
    if (this.itemOf(item)?.item.kind !== "instance") return undefined;
    const owner = this.ownerOfCheck(item);
    const check = this.#checks.get(partsOfInstanceId(owner).node);
    // The restart of an unhealthy pod restarts its members.
    return owner === item || !check ? check : { ...check, restartAfter: undefined };
  }

  /** Returns the instance whose check applies to an item: the item itself, or the pod of a member that has no check. */
  ownerOfCheck(item: string): string {
    const pod = this.itemOf(item)?.pod;
    return pod?.sharesCheck && !this.#checks.has(partsOfInstanceId(item).node) ? pod.id : item;
  }

  /** Runs an item's check. Returns `undefined` if the item has no check. */
  async check(item: string, signal: AbortSignal): Promise<CheckResult | undefined> {
    const [built, { checkHistory, provenChecks }] = [this.itemOf(item), this.memory];
    if (built?.item.kind !== "instance") return undefined;
    // The proven check may predate the confinement, which now forbids commands in the instance.
    if (built.confinement?.violation !== undefined) provenChecks.forget(item);
    const subject = this.#checkSubject(item);
    const verdict = await provenChecks.judge(subject, signal);
    // An interrupted check says nothing about the instance.
    if (!signal.aborted) this.#verdicts.set(item, verdict);
    // Only the periodic checks count failures, so that frequent passes cause no early restart.
    if (verdict.result?.ok) {
      checkHistory.record(item, subject.generation, true, this.context.clock.monotonicMs());
    }
    return verdict.result;
  }

  /** Like `check`, but reuses this pass's result. Also returns `undefined` if a healthy instance's check is not due. */
  async checkResult(item: string, signal: AbortSignal): Promise<CheckResult | undefined> {
    const verdict = this.#verdicts.get(item);
    if (verdict) return verdict.result;
    return this.#isKnownHealthy(item) ? undefined : await this.check(item, signal);
  }

  /** Returns the output of an item's check, if this pass has run the check. */
  detailOf(item: string): string | undefined {
    return this.#verdicts.get(item)?.result?.detail;
  }

  /** Returns why an item fails a changed health check, if the item still passes its previous check. */
  changedCheckFailure(item: string): string | undefined {
    return this.#verdicts.get(item)?.changedCheckFailure;
  }

  /** Returns a function that runs the item's health check, or `undefined` if the item has no check. */
  checkRunner(item: string): CheckRunner | undefined {
    return this.memory.provenChecks.runnerOf(this.#checkSubject(item), this.#verdicts.get(item));
  }

  /** Whether the same process has passed the same check within the check interval, and has no pending minimum-uptime check. */
  #isKnownHealthy(id: string): boolean {
    const { checkHistory, provenChecks } = this.memory;
    const check = this.checkOf(id);
    if (!check || this.#changed.has(id) || this.itemOf(id)?.confinement?.violation) return false;
    const previous = this.subject.previousStatus?.items.find((each) => each.id === id);
    const subject = this.#checkSubject(id);
    const nowMs = this.context.clock.monotonicMs();
    return previous?.phase === "ready" && previous.trial === undefined &&
      !isAnotherProcess(previous.attributes, this.records.of(id).observation?.attributes ?? {}) &&
      provenChecks.isProven(subject) &&
      checkHistory.hasRecentSuccess(id, subject.generation, check.intervalMs, nowMs);
  }

  #checkSubject(id: string): CheckSubject {
    const { previousStatus, state } = this.subject;
    const has = (key: "outdated" | "held" | "waiting" | "hasBegun") => this.records.has(id, key);
    return {
      id,
      generation: state.graph!.generation,
      newest: this.#newestCheck(id),
      isWaiting: has("outdated") || has("held") || has("waiting"),
      isReadyAndOutdated: has("outdated") && !has("hasBegun") &&
        previousStatus?.items.find((each) => each.id === id)?.phase === "ready",
    };
  }

  #newestCheck(item: string): CheckRunner | undefined {
    const [check, built] = [this.checkOf(item), this.itemOf(this.ownerOfCheck(item))];
    if (check === undefined || built === undefined) return undefined;
    const { containerChecks, files, pauses, planner, probes, redactors } = this.context;
    const { ref, resolver } = this.subject.snapshot;
    const ports = { containerChecks, files, probes, enter: enterInstances(planner, resolver) };
    return (signal) =>
      pauses.check(
        ref,
        () => runCheck(check, built, { ...ports, redactor: redactors.of(ref) }, signal),
      );
  }
}
