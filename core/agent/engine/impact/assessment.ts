/**
 * The impact check, through which every change of a service passes.
 *
 * 1. `Assessment.of` collects the facts of the engine and of the features, and computes the impact.
 * 2. `Assessment.write` stores the next graph, unless the change is refused. No other code of a deploy writes a graph.
 */
import {
  assert,
  coversNamespace,
  type Grant,
  hasErrors,
  type Problem,
  ProblemError,
} from "../../../base/mod.ts";
import {
  computeImpact,
  type FactsChange,
  type ImpactEntry,
  type Rollout,
} from "../../../plan/mod.ts";
import type { GraphSpec } from "../../../store/mod.ts";
import { isBeingDeleted } from "../../services/state/being_deleted.ts";
import type { AssessedChange } from "../deploy_hooks.ts";
import type { EngineContext } from "../engine_context.ts";
import { clientFacts } from "./client_facts.ts";
import { pluginFacts } from "./plugin_facts.ts";
import { programFacts } from "./program_facts.ts";

/**
 * How a change treats harms:
 *
 * - `refuse`: they are errors.
 * - `allow`: a user has confirmed them, or only previews the change.
 * - `warn`: the change takes no confirmation, as a stop or a failover, so they are warnings.
 */
export type HarmPolicy = "refuse" | "allow" | "warn";

export interface Viewed {
  /** The caller. Without one, nobody reads the result, and it names only services of the changed service's namespace. */
  readonly viewer?: Pick<Grant, "namespaces">;
}

export interface AssessOptions extends Viewed {
  readonly harms: HarmPolicy;
  readonly rollout?: Rollout;
}

export class Assessment {
  readonly entries: readonly ImpactEntry[];
  /** The harms: errors if the change is refused, and otherwise warnings. */
  readonly problems: readonly Problem[];
  readonly #change: AssessedChange;
  readonly #facts: readonly FactsChange[];

  static async of(
    context: EngineContext,
    planned: Omit<AssessedChange, "before" | "isUnattended" | "restarting">,
    options: AssessOptions,
  ): Promise<Assessment> {
    const { state, state: { graph, instances } } = planned;
    const isLive = graph !== undefined && !await isBeingDeleted(context.store, state);
    const change: AssessedChange = {
      ...planned,
      ...(isLive && { before: { clout: graph.spec.clout, instances } }),
      restarting: options.rollout?.restarting,
      isUnattended: options.viewer === undefined && options.harms === "warn",
    };
    const sources = [
      () => Promise.resolve(programFacts(change)),
      () => clientFacts(context, change),
      () => pluginFacts(context, change),
      ...context.deployHooks.all.flatMap((hooks) => hooks.facts?.bind(hooks, change) ?? []),
    ];
    const facts = await Promise.all(
      sources.map((read) => options.harms === "refuse" ? read() : read().catch(asUnknown)),
    );
    return new Assessment(change, facts.flat(), options);
  }

  private constructor(
    change: AssessedChange,
    facts: readonly FactsChange[],
    { harms, rollout, viewer }: AssessOptions,
  ) {
    [this.#change, this.#facts] = [change, facts];
    const { ref } = change.state;
    const sees = (namespace: string): boolean =>
      namespace === ref.namespace || viewer !== undefined && coversNamespace(viewer, namespace);
    const { entries, problems } = computeImpact({ ref, sees, facts, rollout });
    this.entries = harms === "warn"
      ? entries.map((each) => ({ ...each, level: "warning" }))
      : entries;
    this.problems = problems.map(({ fix, ...each }): Problem => ({
      ...each,
      ...(harms !== "warn" && { fix }),
      ...(harms === "refuse" && { severity: "error" }),
    }));
  }

  /** Lists the harms for an event, which everyone who may see the service's namespace can read. */
  describeHarms(): string | undefined {
    if (this.problems.length === 0) return undefined;
    const { ref } = this.#change.state;
    const sees = (namespace: string): boolean => namespace === ref.namespace;
    return computeImpact({ ref, sees, facts: this.#facts }).entries
      .filter(({ level }) => level === "harm").map(({ message }) => message).join(". ");
  }

  /** Writes the graph that follows the assessed state, and returns its generation. */
  async write(
    { store }: EngineContext,
    spec: GraphSpec,
    options: { readonly isPart?: true } = {},
  ): Promise<number> {
    assert(!hasErrors(this.problems), "a refused change is not written");
    const { graph, ref } = this.#change.state;
    const written = await store.graph(ref).write(spec, graph?.generation ?? 0, {
      ...options,
      read: graph,
    });
    return written.generation;
  }
}

/** A check that fails must not block a recovery, or a change that is confirmed. */
function asUnknown(error: unknown): FactsChange {
  if (!(error instanceof ProblemError)) throw error;
  return { unknown: [`The impact is incomplete, because of the error ${error.problem.code}`] };
}
