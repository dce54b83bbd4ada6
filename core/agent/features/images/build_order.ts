import type { Step } from "../../../plan/mod.ts";
import { hasTrait } from "../../../plugin/mod.ts";
import { isFolderBuild } from "../../engine/execute/build_output.ts";
import type { BuiltItem } from "../../services/items/built_item.ts";

/**
 * Makes the build of a folder wait for the packages of its items. A start gate would also wait for the other dependencies, such as a
 * migration that needs the same build.
 */
export function withBuildsAfterPackages(
  steps: readonly Step[],
  items: readonly BuiltItem[],
): readonly Step[] {
  if (!steps.some(isFolderBuild)) return steps;
  const packages = new Set(
    items.filter(({ item }) => hasTrait(item, "preparesHost")).map(({ item }) => item.id),
  );
  return steps.map((step) => {
    if (!isFolderBuild(step)) return step;
    const needed = packages.intersection(
      new Set(items.find(({ item }) => item.id === step.item)?.needs),
    );
    const keys = steps.filter(({ item }) => needed.has(item)).map(({ key }) => key);
    return { ...step, needs: [...new Set([...step.needs, ...keys])] };
  });
}
