/**
 * Repeats the setup of a target's other relationships after a `remove_source`. No plan can know what a script touches: two sources may
 * share a login, or one source may have taken over the former login of another source.
 *
 * 1. The runner of the teardown flags the script folders of the other relationships, so a crash cannot lose a repetition.
 * 2. The repetitions follow the teardown in the same plan. They are steps of the teardown's item, so they need no turn of their own.
 * 3. A relationship that is outdated is not repeated, because its own turn runs its setup. It is flagged even if it has a new target,
 *    because a rollback can cancel that turn.
 */
import type { Step } from "../../../plan/mod.ts";
import type { Item } from "../../../plugin/mod.ts";
import type { BuiltItem } from "../../services/items/built_item.ts";
import { isRepeatedSetup, sideOfScripts } from "../../services/state/edge_scripts.ts";

/**
 * @param planned The items whose steps are complete. Any other item may be outdated.
 * @param planRepetitions Returns the steps that would repeat the setup of the items.
 */
export async function withRepeatedSetups(
  steps: readonly Step[],
  items: readonly BuiltItem[],
  planned: ReadonlySet<string>,
  planRepetitions: (items: readonly BuiltItem[]) => Promise<readonly Step[]>,
): Promise<readonly Step[]> {
  const scripts = Map.groupBy(steps.filter((step) => targetOfStep(step)), targetOfStep);
  const changing = new Set(steps.map(({ item }) => item));
  const replaced = new Map<Step, readonly Step[]>();
  for (const [target, all] of scripts) {
    const teardowns = all.filter(isTeardown);
    if (teardowns.length === 0) continue;
    const related = items.filter(({ item }) =>
      item.want === "running" && targetOfItem(item) === target
    );
    const keys = teardowns.map(({ key }) => key);
    const afterTeardowns = (step: Step): Step => ({
      ...step,
      needs: [...new Set([...step.needs, ...keys])],
    });
    const scripted = new Set(all.map(({ item }) => item));
    const outdated = items.filter(({ item: { id } }) =>
      sideOfScripts(id) === "target" && (scripted.has(id) || !planned.has(id))
    );
    const flagged = new Set([...related, ...outdated]);
    for (const step of all) {
      replaced.set(step, [isTeardown(step) ? flagging(step, [...flagged]) : afterTeardowns(step)]);
    }
    // If the target changes too, the next round finds the flags, and waits for the target.
    const isTargetSteady = !changing.has(target!) &&
      items.some(({ item }) => item.id === target && item.want === "running");
    const unchanged = related.filter(({ item, problem, waitsFor }) =>
      !scripted.has(item.id) && problem === undefined && waitsFor === undefined
    );
    if (!isTargetSteady || unchanged.length === 0) continue;
    const last = teardowns.at(-1)!;
    const repetitions = (await planRepetitions(unchanged)).filter(isRepeatedSetup)
      .map((step) => ({ ...step, item: last.item, gate: last.gate, needs: keys, owns: [] }));
    replaced.set(last, [...replaced.get(last)!, ...repetitions]);
  }
  return replaced.size === 0 ? steps : steps.flatMap((step) => replaced.get(step) ?? step);
}

/** Returns the target instance of a step that runs a relationship's script on the target's host. */
function targetOfStep({ item, do: effect }: Step): string | undefined {
  return "exec" in effect && sideOfScripts(item) === "target" ? effect.exec.env?.TARGET : undefined;
}

/** Returns the target instance of an item whose scripts run on the target's host. */
export function targetOfItem({ id, operations = {} }: Item): unknown {
  return sideOfScripts(id) === "target" ? Object.values(operations)[0]?.inputs.TARGET : undefined;
}

function isTeardown({ do: effect }: Step): boolean {
  return "exec" in effect && effect.exec.argv[1] === "remove_source";
}

/** Adds the script folders of the other relationships to the arguments of a teardown's runner. */
function flagging(step: Step, related: readonly BuiltItem[]): Step {
  if (!("exec" in step.do)) return step;
  const flags = related.flatMap(({ item }) => item.id === step.item ? [] : `repeat:${item.name}`);
  return { ...step, do: { exec: { ...step.do.exec, argv: [...step.do.exec.argv, ...flags] } } };
}
