/** Decides who owns a directory that has no `owner`, from the programs that use the directory. */
import { type Clout, hasType, valueToJson } from "../../../clout/mod.ts";
import { isSharedVolume, isWorkload } from "../../../plan/mod.ts";
import { hasTrait, type Item } from "../../../plugin/mod.ts";
import { hasServiceIds, runAsOf, withRunAs } from "./run_as.ts";
import { serviceUserIds, serviceUserOf } from "./service_user.ts";
import { shareOfOwnVolume } from "./share_folders.ts";

type Program = Pick<Item, "types" | "properties">;

interface Users<T extends Program> {
  readonly programs: readonly T[];
  readonly writers: readonly T[];
}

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
  /** Whether the directory is a shared volume in the service's own folder. Its users on all hosts then determine its owner. */
  readonly isInOwnFolder: boolean;
  /** Whether this host may change the owner. A directory that Khutulun did not create, such as `/var/www`, keeps its owner. */
  readonly isManaged: boolean;
}

export function directoryUses(items: readonly Item[], clout: Clout): DirectoryUse[] {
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
      const { owned, properties } = directory;
      const isInOwnFolder = properties.shared_volume === true &&
        shareOfOwnVolume(directory, path) !== undefined;
      const all = isInOwnFolder ? usersOnAllHosts(clout, path, programs) : { programs, writers };
      const [user, ...others] = new Set(candidatesOf(all).map(managedUserOf));
      const isOwned = user !== undefined && others.length === 0 && !properties.owner;
      const owners = isOwned
        ? candidatesOf({ programs, writers }).filter((each) => managedUserOf(each) === user)
        : [];
      return [{
        directory,
        path,
        programs,
        writers,
        owners,
        hasOtherUsers: all.programs.some((each) => !isRoot(each) && managedUserOf(each) !== user),
        isInOwnFolder,
        // Only one host has a shared volume in its ledger, and that host may be gone.
        isManaged: isInOwnFolder
          ? owners.length > 0 || !all.programs.some(hasServiceIds)
          : properties.path === undefined || owned.includes(`directory:${path}`) ||
            owned.includes(`other:kept-directory:${path}`),
      }];
    },
  );
}

function candidatesOf<T extends Program>({ programs, writers }: Users<T>): T[] {
  return (writers.length > 0 ? writers : programs).filter((each) => !isRoot(each));
}

/** Returns the nodes that use a shared volume, with the properties that determine their users. */
function usersOnAllHosts(
  { vertexes }: Clout,
  path: string,
  local: readonly Item[],
): Users<Program> {
  // The id is only compared with the ids of local programs, so any id serves if none of them has one.
  const id = local.find(hasServiceIds)?.properties.user_id ?? serviceUserIds.min;
  const isVolume = (target: string): boolean => {
    const vertex = vertexes.get(target);
    return vertex !== undefined && isSharedVolume(vertex) && vertex.properties.get("path") === path;
  };
  const users = [...vertexes.values()].filter(isWorkload).flatMap((vertex) => {
    const uses = vertex.edges.filter(({ target }) => isVolume(target));
    if (uses.length === 0) return [];
    const declared = [...vertex.properties]
      .filter(([name]) => ["user", "service_user", "user_namespace"].includes(name))
      .map(([name, value]) => [name, valueToJson(value)]);
    return [{
      types: vertex.types,
      properties: withRunAs(vertex, Object.fromEntries(declared), serviceUserOf(Number(id))),
      isWriter: uses.some(({ properties }) => properties.get("read_only") !== true),
    }];
  });
  return { programs: users, writers: users.filter(({ isWriter }) => isWriter) };
}

/** Returns the user of a 1.1 program that gets its directories. */
function managedUserOf(item: Program): string | undefined {
  const runAs = runAsOf(item);
  if (runAs === "mapped") return `range ${item.properties.root_id}`;
  return runAs === "service" || runAs === "named" ? String(item.properties.user) : undefined;
}

/** Root can use a directory of any owner. */
function isRoot(item: Program): boolean {
  return !hasTrait(item, "foreignUsers") &&
    ["root", "0"].includes(String(item.properties.user ?? 0));
}
