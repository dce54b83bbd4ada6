/** Navigation in the tree of commands and groups. */
import type { RoutingTarget } from "./command.ts";

/** Returns the commands of a group that the help lists, or an empty list for a command. */
export function subcommandsOf(target: RoutingTarget): { name: string; target: RoutingTarget }[] {
  if (!("getAllEntries" in target)) return [];
  return target.getAllEntries().filter((each) => !each.hidden).map((each) => ({
    name: each.name["convert-camel-to-kebab"],
    target: each.target,
  }));
}

/** Returns the command or group that the words name, or `undefined` if there is none. */
export function findTarget(
  root: RoutingTarget,
  [first, ...rest]: readonly string[],
): RoutingTarget | undefined {
  if (first === undefined) return root;
  const next = subcommandsOf(root).find(({ name }) => name === first);
  return next && findTarget(next.target, rest);
}
