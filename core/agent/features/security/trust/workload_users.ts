/** Finds the users of a host that workloads run as. */
import { isWorkload } from "../../../../plan/mod.ts";
import { hasTrait, type Item } from "../../../../plugin/mod.ts";
import { FileError, type Files, type Processes } from "../../../../ports/mod.ts";
import { findUser } from "../../../runtime/context/find_user.ts";

/** User ids other than root, or `any` if an id cannot be known in advance. */
export type HostUsers = readonly number[] | "any";

export type UserItem = Pick<Item, "types" | "properties" | "operations" | "want">;

interface UserPorts {
  readonly files: Pick<Files, "list" | "readText">;
  readonly processes: Pick<Processes, "run">;
}

/** The ids of login users (`UID_MIN` and `UID_MAX` in login.defs(5)). Above them are `nobody` and Debian's `libvirt-qemu`. */
const loginUids = { min: 1_000, max: 60_000 };

/**
 * Returns the users that the items of one service run as.
 *
 * A program that starts as root may switch to another user, as the workers of nginx do. Such a service gets all system accounts, the
 * owners of its directories, and the accounts that its commands name.
 */
export async function usersOfService(
  ports: UserPorts,
  items: readonly UserItem[],
): Promise<HostUsers> {
  const wanted = items.filter(({ want }) => want !== "absent");
  const programs = wanted.filter((item) => isWorkload(item) && !hasTrait(item, "isolated"));
  if (programs.some(hasDynamicUser)) return "any";
  const names = programs.flatMap((item) => userOf(item) ?? []);
  const uids: number[] = [];
  const asRoot = programs.filter((item) => userOf(item) === undefined);
  if (asRoot.length > 0 || wanted.some(({ operations = {} }) => Object.keys(operations).length)) {
    names.push(...wanted.flatMap(ownerOf));
    const words = wordsOf(asRoot);
    for (const [name, uid] of await localAccounts(ports)) {
      if (uid < loginUids.min || uid > loginUids.max || words.has(name)) uids.push(uid);
    }
  }
  for (const name of new Set(names)) {
    // An account that a package or script has yet to create is found before the start.
    const uid = /^\d+$/.test(name) ? Number(name) : (await findUser(ports.processes, name))?.uid;
    if (uid !== undefined) uids.push(uid);
  }
  return [...new Set(uids)].filter((uid) => uid !== 0);
}

/** Returns the users of the processes that run in units of services. They include users that no template names. */
export async function runningUsers({ files }: UserPorts): Promise<number[]> {
  const uids = new Set<number>();
  const names = await files.list("/proc").catch(ifFileError<string[]>([]));
  for (const pid of names.filter((name) => /^\d+$/.test(name))) {
    const read = (name: string): Promise<string> =>
      files.readText(`/proc/${pid}/${name}`).catch(ifFileError(""));
    // The processes of a container are in a child group of its unit.
    if (!/\/khutulun\.[^/\n]+\.service$/m.test(await read("cgroup"))) continue;
    const uid = Number(/^Uid:\s+\d+\s+(\d+)/m.exec(await read("status"))?.[1] ?? 0);
    if (uid !== 0) uids.add(uid);
  }
  return [...uids];
}

/** Returns the user that an item names, unless that is root. */
export function userOf({ properties: { user } }: Pick<Item, "properties">): string | undefined {
  return typeof user === "string" && !["", "root", "0"].includes(user) ? user : undefined;
}

function ownerOf({ types, properties: { owner } }: UserItem): string[] {
  const isDirectory = types.includes("org.khutulun:1.0::Directory");
  return isDirectory && typeof owner === "string" ? [owner.split(":")[0]] : [];
}

function wordsOf(items: readonly UserItem[]): Set<string> {
  // Replicas repeat the same arguments.
  const distinct = new Set<string>();
  for (const { properties: { command } } of items) {
    if (Array.isArray(command)) { for (const each of command) distinct.add(String(each)); }
  }
  return new Set([...distinct].join(" ").split(/[\s"'=:;]+/));
}

export function hasDynamicUser({ properties: { settings } }: Pick<Item, "properties">): boolean {
  const { DynamicUser } = (settings ?? {}) as Readonly<Record<string, unknown>>;
  return /^(1|y|yes|t|true|on)$/i.test(String(DynamicUser));
}

async function localAccounts({ files }: UserPorts): Promise<(readonly [string, number])[]> {
  const text = await files.readText("/etc/passwd").catch(ifFileError(""));
  return [...text.matchAll(/^([^:\n]+):[^:\n]*:(\d+):/gm)].map(([, name, uid]) => [name, +uid]);
}

function ifFileError<T>(value: T): (error: unknown) => T {
  return (error) => {
    if (error instanceof FileError) return value;
    throw error;
  };
}
