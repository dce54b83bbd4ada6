/** Decides who owns a directory that has no `owner`, from the programs that use the directory. */
import { hasType } from "../../../clout/mod.ts";
import { isWorkload } from "../../../plan/mod.ts";
import { hasTrait, type Item } from "../../../plugin/mod.ts";
import { runAsOf } from "./run_as.ts";

export interface DirectoryUse {
  readonly directory: Item;
  readonly path: string;
  /** The programs on this host that use the directory. */
  readonly programs: readonly Item[];
  /** The programs that do not use the directory read-only. */
  readonly writers: readonly Item[];
  /** The programs whose user should own the directory. Empty if the template or an image determines the owner. */
  readonly owners: readonly Item[];
  /** Whether a program runs as a different user, which needs the permissions of "others". */
  readonly hasOtherUsers: boolean;
}

export function directoryUses(items: readonly Item[]): DirectoryUse[] {
  const wanted = items.filter(({ kind, want }) => kind === "instance" && want !== "absent");
  return wanted.filter((item) => hasType(item, "org.khutulun:1.0::Directory")).flatMap(
    (directory) => {
      const { path = directory.properties.path } = directory.attributes;
      if (typeof path !== "string") return [];
      const usesOf = ({ relations }: Item) =>
        relations.filter(({ side, other }) => side === "source" && other.id === directory.id);
      const programs = wanted.filter((item) => isWorkload(item) && usesOf(item).length > 0);
      const writers = programs.filter((item) =>
        usesOf(item).some(({ properties }) => properties.read_only !== true)
      );
      const candidates = (writers.length > 0 ? writers : programs).filter((each) => !isRoot(each));
      const [user, ...others] = new Set(candidates.map(managedUserOf));
      const isOwned = user !== undefined && others.length === 0 && !directory.properties.owner;
      const hasOtherUsers = programs.some((each) => !isRoot(each) && managedUserOf(each) !== user);
      return [{
        directory,
        path,
        programs,
        writers,
        owners: isOwned ? candidates : [],
        hasOtherUsers,
      }];
    },
  );
}

/** Returns the user of a 1.1 program that gets its directories. */
function managedUserOf(item: Item): string | undefined {
  const runAs = runAsOf(item);
  if (runAs === "mapped") return `range ${item.properties.root_id}`;
  return runAs === "service" || runAs === "named" ? String(item.properties.user) : undefined;
}

/** Root can use a directory of any owner. */
function isRoot(item: Item): boolean {
  return !hasTrait(item, "foreignUsers") &&
    ["root", "0"].includes(String(item.properties.user ?? 0));
}

/** Whether Khutulun created the directory. Any other directory, such as `/var/www`, keeps its owner. */
export function isManaged({ directory: { owned, properties }, path }: DirectoryUse): boolean {
  return properties.path === undefined || owned.includes(`directory:${path}`) ||
    owned.includes(`other:kept-directory:${path}`);
}
