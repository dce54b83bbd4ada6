import { type Problem, problem, sameJson } from "../../base/mod.ts";
import { formatCycle, topologicalOrder } from "../graph/dependency_order.ts";
import {
  handOverLast,
  type Handovers,
  type Released,
  releaseLast,
  type Replaced,
  replaceLast,
  takeOverFirst,
  tearDownFirst,
} from "./removal_order.ts";
import type { HostPlan, Wait } from "../service/service_plan.ts";
import { isLongRunning, type Step } from "./step.ts";
import { inRounds, type OrderedSteps } from "./step_rounds.ts";

/**
 * Builds a host plan from the steps that plugins returned: merges steps with equal keys and sorts the steps
 * topologically, staying as close as possible to the given order.
 *
 * - A step runs after its `needs`.
 * - A step with the gate `start` runs after the steps of the items that it waits for, except shared steps such as
 *   `daemon-reload`.
 * - A step with the gate `stop` runs after the stop steps of the items that it waits for, but not after their cleanup.
 * - Teardown scripts end before setup scripts begin.
 * - `released` resources are removed after their former users have restarted.
 * - `replaced` programs are stopped after all long downloads have finished.
 * - The serving programs of `handovers` are stopped after their successors have started.
 *
 * A shared step is repeated if merging it would create a cycle. The steps of any other cycle, and their dependents, are
 * omitted and reported as a problem, and their items are listed in `later`.
 */
export function arrangeHostPlan(
  parts: Omit<HostPlan, "steps"> & { readonly steps: readonly Step[] },
  released: Released = { items: new Set(), users: new Set() },
  replaced: Replaced = { going: new Set(), programs: new Set(), coming: new Set() },
  handovers: Pick<Handovers, "serving" | "successors"> = {
    serving: new Set(),
    successors: new Set(),
  },
): HostPlan {
  const sort = (steps: readonly Step[]): SortedSteps =>
    sortSteps({ ...parts, steps }, released, replaced, handovers);
  const first = sort(parts.steps);
  const { cycle, omitted, order, problems } = first.cycle
    ? sort(inRounds(parts.steps, sort))
    : first;
  const unordered = cycle ? [cycleProblem(parts.host, cycle)] : [];
  return {
    ...parts,
    steps: order,
    waits: presentWaits(parts.waits, order),
    later: [
      ...parts.later,
      ...unordered.flatMap(({ code, what: why }) => omitted.map((item) => ({ item, code, why }))),
    ],
    problems: [...parts.problems, ...problems, ...unordered],
  };
}

interface SortedSteps extends OrderedSteps {
  /** The items that have steps outside `order`. */
  readonly omitted: readonly string[];
  readonly problems: readonly Problem[];
}

function sortSteps(
  { host, steps, waits }: Pick<HostPlan, "host" | "steps" | "waits">,
  released: Released,
  replaced: Replaced,
  handovers: Pick<Handovers, "serving" | "successors">,
): SortedSteps {
  const { merged: requested, shared, problems } = mergeSteps(host, steps);
  const before = gateNeeds(requested, waits, shared);
  const needsOf = ({ key, needs }: Step) => [...needs, ...before.get(key) ?? []];
  // Each rule yields to the rules before it, so that no rule creates a cycle.
  let merged = withExtraNeeds(requested, tearDownFirst(requested, needsOf));
  merged = withExtraNeeds(merged, releaseLast(merged, needsOf, released));
  merged = withExtraNeeds(merged, replaceLast(merged, needsOf, shared, replaced));
  merged = withExtraNeeds(merged, handOverLast(merged, needsOf, shared, handovers));
  merged = withExtraNeeds(merged, takeOverFirst(merged, needsOf));
  const byKey = new Map(merged.map((step) => [step.key, step]));
  const stepOf = (key: string): Step => byKey.get(key)!;
  const { order, cycle } = topologicalOrder([...byKey.keys()], (key) => needsOf(stepOf(key)));
  const sorted = new Set(order);
  return {
    order: order.map(stepOf),
    needsOf,
    cycle: cycle?.map(stepOf),
    omitted: [...new Set(steps.filter(({ key }) => !sorted.has(key)).map(({ item }) => item))],
    problems: [...problems, ...merged.flatMap((step) => missingNeeds(host, step, byKey))],
  };
}

/** Adds dependencies to steps. `needs` is keyed by step key. */
function withExtraNeeds(
  steps: readonly Step[],
  needs: ReadonlyMap<string, readonly string[]>,
): readonly Step[] {
  return steps.map((step) => {
    const more = needs.get(step.key);
    return more ? { ...step, needs: union(step.needs, more) } : step;
  });
}

interface Merged {
  readonly merged: readonly Step[];
  /** The keys of steps that several items requested. */
  readonly shared: ReadonlySet<string>;
  readonly problems: readonly Problem[];
}

/**
 * Merges steps with equal keys. The merged step has the position of the first step, and the union of `needs` and
 * `owns`.
 */
function mergeSteps(host: string, steps: readonly Step[]): Merged {
  const merged = new Map<string, Step>();
  const shared = new Set<string>();
  const problems: Problem[] = [];
  for (const step of steps) {
    const known = merged.get(step.key);
    if (known === undefined) {
      merged.set(step.key, step);
      continue;
    }
    if (
      !sameJson(known.do, step.do) || known.gate !== step.gate || known.sole !== step.sole
    ) {
      problems.push(conflictProblem(host, known, step));
      continue;
    }
    if (known.item !== step.item) shared.add(step.key);
    merged.set(step.key, {
      ...known,
      needs: union(known.needs, step.needs),
      owns: union(known.owns, step.owns),
      timeoutMs: Math.max(known.timeoutMs, step.timeoutMs),
      ...((step.sole || isLongRunning(step)) && known.item !== step.item && {
        besides: union(known.besides ?? [], [step.item]),
      }),
    });
  }
  return { merged: [...merged.values()], shared, problems };
}

/** Converts gates to dependencies: returns, for each gated step, the step keys of the items that the step waits for. */
function gateNeeds(
  steps: readonly Step[],
  waits: readonly Wait[],
  shared: ReadonlySet<string>,
): ReadonlyMap<string, readonly string[]> {
  const starting = keysByItem(steps.filter(({ key }) => !shared.has(key)));
  const stopping = keysByItem(steps.filter(({ gate }) => gate === "stop"));
  const awaited = new Map<string, readonly string[]>();
  for (const wait of waits) {
    const at = `${wait.gate} ${wait.item}`;
    awaited.set(at, union(awaited.get(at) ?? [], wait.for));
  }
  const needs = new Map<string, readonly string[]>();
  for (const { key, gate, item } of steps) {
    const items = gate ? awaited.get(`${gate} ${item}`) ?? [] : [];
    const byItem = gate === "stop" ? stopping : starting;
    needs.set(key, items.flatMap((each) => each === item ? [] : byItem.get(each) ?? []));
  }
  return needs;
}

function keysByItem(steps: readonly Step[]): ReadonlyMap<string, readonly string[]> {
  const byItem = new Map<string, string[]>();
  for (const { item, key } of steps) {
    const keys = byItem.get(item);
    if (keys) keys.push(key);
    else byItem.set(item, [key]);
  }
  return byItem;
}

/** Drops the waits of items that have no matching gated step. */
function presentWaits(waits: readonly Wait[], steps: readonly Step[]): Wait[] {
  const gated = new Set(steps.flatMap(({ gate, item }) => gate ? [`${gate} ${item}`] : []));
  return waits.filter(({ gate, item }) => gated.has(`${gate} ${item}`));
}

function missingNeeds(
  host: string,
  step: Step,
  byKey: ReadonlyMap<string, Step>,
): Problem[] {
  return step.needs.filter((need) => !byKey.has(need)).map((need) =>
    problem("PLAN_STEP_CONFLICT", {
      what: `Cannot order step "${step.key}" of "${step.item}"`,
      where: { host, subject: step.item },
      why: `It needs step "${need}", which does not exist`,
      fix: "This is a defect of the plugin that made the step",
    })
  );
}

function conflictProblem(host: string, one: Step, other: Step): Problem {
  return problem("PLAN_STEP_CONFLICT", {
    what: `Cannot merge step "${one.key}" of "${one.item}" and of "${other.item}"`,
    where: { host, subject: other.item },
    why: "Steps with the same key must have the same effect, but these steps differ",
    fix: "This is a defect of the plugin that made the steps",
  });
}

function cycleProblem(host: string, cycle: readonly Step[]): Problem {
  const items = [...new Set(cycle.map(({ item }) => item))];
  return problem("PLAN_STEP_CYCLE", {
    what: `Cannot order the steps of ${items.map((item) => `"${item}"`).join(", ")}`,
    where: { host, ...(items.length === 1 && { subject: items[0] }) },
    why: `The steps have a dependency cycle: ${formatCycle(cycle.map(({ key }) => key))}`,
    fix: "Remove one of the requirements between these nodes",
  });
}

function union<T>(a: readonly T[], b: readonly T[]): readonly T[] {
  return [...new Set([...a, ...b])];
}
