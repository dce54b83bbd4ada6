import type { StayingDirectory } from "../service/service_plan.ts";
import type { Step } from "./step.ts";

/** The action to take on a directory that a step would delete recursively. */
export type DirectoryDisposal =
  /** Rename the directory to `aside` to keep its data; see `RemoveEffect`. */
  | { readonly aside: string; readonly brought: readonly string[] }
  /** Leave the directory in place, for the given reason. */
  | { readonly stays: string }
  /** Delete the directory. */
  | "removed";

/** Returns the directories that a step deletes recursively, by a `remove` effect or by rm(1). */
export function removedDirectories({ do: effect }: Step): readonly string[] {
  if ("remove" in effect) return effect.remove.recursive ? [effect.remove.path] : [];
  if (!("exec" in effect)) return [];
  const { argv: whole } = effect.exec;
  // Files of rootless containers are deleted through the runtime's `unshare` subcommand.
  const argv = whole[1] === "unshare" ? whole.slice(2) : whole;
  if (argv.length === 0) return [];
  if (argv[0].slice(argv[0].lastIndexOf("/") + 1) !== "rm") return [];
  const end = argv.indexOf("--");
  const words = end < 0 ? argv.slice(1) : argv.slice(1, end);
  const options = words.filter((each) => each.startsWith("-"));
  const isRecursive = options.some((each) =>
    each.startsWith("--") ? "--recursive".startsWith(each) && each.length > 3 : /[rR]/.test(each)
  );
  if (!isRecursive) return [];
  const paths = words.filter((each) => !each.startsWith("-"));
  return [...paths, ...end < 0 ? [] : argv.slice(end + 1)].map(withoutSlash);
}

/**
 * Protects data by rewriting the steps that would delete a directory, so that the directory is set aside or left in
 * place. Directories that are not in `ends` are deleted.
 */
export function keepData(
  steps: readonly Step[],
  ends: ReadonlyMap<string, DirectoryDisposal>,
): { readonly steps: readonly Step[]; readonly stays: readonly StayingDirectory[] } {
  const stays: StayingDirectory[] = [];
  const replaced = new Map<string, readonly string[]>();
  const kept = steps.flatMap((step) => {
    const paths = removedDirectories(step);
    const isKept = paths.some((path) => (ends.get(path) ?? "removed") !== "removed");
    if (!isKept) return [step];
    const instead = paths.flatMap((path, at) => {
      const end = ends.get(path) ?? "removed";
      if (typeof end === "object" && "stays" in end) {
        stays.push({ item: step.item, path, why: end.stays });
        return [];
      }
      return [removal(step, path, end, at)];
    });
    replaced.set(step.key, instead.map(({ key }) => key));
    return instead;
  });
  if (replaced.size === 0) return { steps, stays };
  return {
    steps: kept.map((step) => ({
      ...step,
      needs: step.needs.flatMap((key) => replaced.get(key) ?? [key]),
    })),
    stays,
  };
}

/** Returns the replacement step for one directory of a delete step. The first replacement keeps the original key. */
function removal(
  step: Step,
  path: string,
  end: Exclude<DirectoryDisposal, { readonly stays: string }>,
  at: number,
): Step {
  const key = at === 0 ? step.key : `${step.key} ${path}`;
  if (end === "removed") return { ...step, key, do: { remove: { path, recursive: true } } };
  const { aside, brought } = end;
  return {
    ...step,
    key,
    // A directory with deployed files usually contains little else, so keep the plugin's description.
    why: brought.length > 0 ? step.why : `set aside the directory "${path}"`,
    do: {
      remove: { path, recursive: true, aside, ...(brought.length > 0 && { brought }) },
    },
  };
}

function withoutSlash(path: string): string {
  return path.length > 1 ? path.replace(/\/+$/, "") : path;
}
