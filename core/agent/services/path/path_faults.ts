/**
 * Faults of this host's packet path that the agent cannot repair. They are recorded in the failures document, from which the status
 * of the affected services is computed. No instance's phase changes, so a fault causes no restart, rollback or failover.
 */
import { formatServiceRef, Mutex, sameJson, type ServiceRef } from "../../../base/mod.ts";
import { changeDocument, type FailureSpec } from "../../../store/mod.ts";
import { type AgentContext, formatRfc3339 } from "../../runtime/context/agent_context.ts";

export interface PathFault {
  /** Identifies the fault among those of its source. */
  readonly id: string;
  /** Names the host. Like `why` and `fix`, it names no service, because callers of all namespaces may read it. */
  readonly title: string;
  readonly why: string;
  readonly fix?: string;
  /** The services that clients cannot use because of the fault. */
  readonly services: readonly ServiceRef[];
  /** See `FailureSpec` for these three fields. */
  readonly details?: string;
  readonly isSymptom?: true;
  readonly peer?: string;
}

/** While a fault lasts, its record is compared again after this time, because the document may have been lost. */
const resyncMs = 240_000;

export class PathFaults {
  /** The current faults by source, even if they could not be recorded. */
  readonly #found = new Map<string, readonly PathFault[]>();
  readonly #recorded = new Map<
    string,
    { readonly found: readonly PathFault[]; readonly atMs: number }
  >();
  readonly #writing = new Mutex();

  constructor(private readonly context: Pick<AgentContext, "clock" | "host" | "store">) {}

  /** Returns the current faults of all sources, or of one source. */
  list(source?: string): PathFault[] {
    return [...this.#found].flatMap(([each, faults]) => (source ?? each) === each ? faults : [])
      .sort(symptomsLast);
  }

  /** Replaces the faults of a source, such as `probe`. Most reports without a change do not access shared storage. */
  async report(source: string, faults: readonly PathFault[]): Promise<void> {
    const found = faults.map((each) => ({ ...each, services: uniqueRefs(each.services) }));
    this.#found.set(source, found);
    await this.#writing.run(async () => {
      const [last, atMs] = [this.#recorded.get(source), this.context.clock.monotonicMs()];
      const isCurrent = last && (found.length === 0 || atMs - last.atMs < resyncMs);
      if (isCurrent && sameJson(found, last.found)) return;
      this.#recorded.delete(source);
      await this.#record(`path ${this.context.host} ${source} `, found);
      this.#recorded.set(source, { found, atMs });
    });
  }

  /** Records all faults again, and removes the faults that a restore of the state has brought back. */
  async republish(): Promise<void> {
    this.#recorded.clear();
    for (const [source, faults] of this.#found) await this.report(source, faults);
  }

  async #record(prefix: string, faults: readonly PathFault[]): Promise<void> {
    const { clock, host, store } = this.context;
    await changeDocument(store.maintenance.failures(), (before) => {
      const known = before?.failures ?? {};
      const failures: Record<string, FailureSpec> = Object.fromEntries(
        Object.entries(known).filter(([key]) => !key.startsWith(prefix)),
      );
      for (const { id, fix, ...fault } of faults) {
        const since = known[prefix + id]?.since ?? formatRfc3339(clock.nowMs());
        failures[prefix + id] = { kind: "path", host, ...fault, ...(fix && { fix }), since };
      }
      return sameJson(failures, known) ? undefined : { failures };
    });
  }
}

/** Puts the known causes first. Omits a symptom if a known cause at either end of its path affects all of its services. */
export function withoutExplained(
  failures: readonly [key: string, FailureSpec][],
): [key: string, FailureSpec][] {
  const keyOf = (host: string | undefined, ref: ServiceRef): string =>
    `${host} ${formatServiceRef(ref)}`;
  const known = new Set(
    failures.flatMap(([, { host, isSymptom, services = [] }]) =>
      isSymptom ? [] : services.map((ref) => keyOf(host, ref))
    ),
  );
  return failures.filter(([, { host, isSymptom, peer = host, services = [] }]) =>
    !isSymptom ||
    !services.every((ref) => known.has(keyOf(host, ref)) || known.has(keyOf(peer, ref)))
  ).sort(([, a], [, b]) => symptomsLast(a, b));
}

function symptomsLast(...[a, b]: Pick<PathFault, "isSymptom">[]): number {
  return Number(a.isSymptom ?? false) - Number(b.isSymptom ?? false);
}

function uniqueRefs(refs: readonly ServiceRef[]): ServiceRef[] {
  const byName = new Map(refs.map((each) => [formatServiceRef(each), each]));
  return [...byName.keys()].sort().map((name) => {
    const { namespace, service } = byName.get(name)!;
    return { namespace, service };
  });
}
