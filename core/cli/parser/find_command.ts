import type { RouteMap } from "@stricli/core";
import type { CliContext } from "./command.ts";

/** A command found at the start of a command line. */
export interface FoundCommand {
  /** The number of words in the command's name: 2 for `service show`. */
  readonly words: number;
  /** Usage lines, such as `service show NAME`. */
  readonly usages: readonly string[];
  readonly options: readonly string[];
}

/** Returns the command that the leading words name, or `undefined` if they name none. */
export function findCommand(
  root: RouteMap<CliContext>,
  words: readonly string[],
): FoundCommand | undefined {
  let map = root;
  for (const [at, word] of words.entries()) {
    const target = map.getRoutingTargetForInput(word);
    if (target === undefined) return undefined;
    if ("getRoutingTargetForInput" in target) {
      map = target;
      continue;
    }
    // The `formatUsageLine` that `command()` defines reads only `prefix`.
    const args = { prefix: words.slice(0, at + 1) } as never;
    const usages = target.formatUsageLine(args).split("\n").map((line) => line.trim());
    return { words: at + 1, usages, options: Object.keys(target.parameters.flags ?? {}) };
  }
  return undefined;
}

/** Returns the commands whose last word is `word`, such as `cluster status` for `status`. */
export function commandsEndingIn(map: RouteMap<CliContext>, word: string): string[] {
  return map.getAllEntries().flatMap(({ hidden, name, target }) => {
    if (hidden) return [];
    const own = name["convert-camel-to-kebab"];
    if (!("getRoutingTargetForInput" in target)) return own === word ? [own] : [];
    return commandsEndingIn(target, word).map((rest) => `${own} ${rest}`);
  });
}
