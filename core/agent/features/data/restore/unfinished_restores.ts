/**
 * A restore of a shared volume consists of two renames: the volume is set aside, and the copy takes its place. A failure or a crash
 * between the renames leaves the volume without its files. If the restore is then cancelled, the files must return before a start.
 */
import {
  absoluteParentOf,
  type Problem,
  problem,
  type ServiceRef,
  toProblem,
} from "../../../../base/mod.ts";
import type { Instance } from "../../../../plan/mod.ts";
import { FileError, ifMissing } from "../../../../ports/mod.ts";
import { type AsideSpec, changeDocument } from "../../../../store/mod.ts";
import { copyOfKey, isEmptyKey } from "../../../services/data/restore_keys.ts";
import { listSetAside } from "../../../services/data/set_aside.ts";
import type { DataContext } from "../directories/data_context.ts";
import { asidePath, copyName } from "../directories/set_aside_records.ts";
import { volumeId } from "../directories/volume_hosts.ts";

type Copy = Pick<AsideSpec, "aside" | "copy">;

/**
 * Returns the copy that a restore puts in place, if any, and the copy that receives the replaced data. All hosts choose the same names,
 * so a host that is late cannot set the restored data aside.
 */
export function copiesOfRestore(path: string, key: string): { source?: Copy; replaced: Copy } {
  const named = (copy: string): Copy => ({ copy, aside: asidePath(path, copy) });
  return {
    ...(!isEmptyKey(key) && { source: named(copyOfKey(key)) }),
    replaced: named(copyName(path, key)),
  };
}

/** Lists the paths beside a volume. A listing is fresh on NFS, unlike the result of `stat()`, and refreshes the cached names. */
export async function listSiblings({ files }: DataContext, path: string): Promise<string[]> {
  const parent = absoluteParentOf(path);
  return (await files.list(parent)).map((name) => `${parent}/${name}`);
}

/** Replaces the record of the restore `key` that has begun its renames. Does nothing if another restore has begun since. */
export async function clearReplacing(
  { store }: DataContext,
  ref: ServiceRef,
  id: string,
  key: string,
  earlierKey?: string,
): Promise<void> {
  await changeDocument(store.maintenance.backups(ref), (before) => {
    const { [id]: current, ...others } = before?.replacing ?? {};
    const replacing = earlierKey === undefined ? others : { ...others, [id]: earlierKey };
    return before && current === key ? { ...before, replacing } : undefined;
  });
}

/** Describes a failure to undo the first rename. */
export function describeSetAside({ aside }: Copy, error: unknown): string {
  const cause = describeError(error, "move the data back");
  return `The previous data is still set aside in "${aside}": ${cause}`;
}

export function describeError(error: unknown, action: string): string {
  const { what, why } = toProblem(error, action);
  return why === undefined ? what : `${what}: ${why}`;
}

/** Undoes an unfinished restore before a start. Returns a problem unless the program is certain to find the volume's current files. */
export async function prepareVolume(
  context: DataContext,
  ref: ServiceRef,
  volume: Instance,
  path: string,
): Promise<Problem | undefined> {
  const { files, options, setAsideStore, store } = context;
  const id = volumeId(volume);
  const refuse = (why: string): Problem =>
    problem("AGENT_DATA_MISSING", {
      what: `Cannot use the shared volume ${id} on host "${options.hostName}"`,
      where: { host: options.hostName, subject: volume.id },
      why,
      fix: "Correct the error on the share. The agent tries again automatically",
    });
  let siblings: string[];
  try {
    // NFS caches names for a minute, so a program could start on the directory that another host's restore has set aside.
    siblings = await listSiblings(context, path).catch(ifMissing<string[]>([]));
  } catch (error) {
    // A server that squashes root may always deny the listing. Without a set-aside copy, no cached name can be outdated.
    const isHarmless = error instanceof FileError && error.code === "EACCES" &&
      !(await listSetAside(store, ref)).some(({ item }) => item === id);
    return isHarmless ? undefined : refuse(describeError(error, "list the volume's parent"));
  }
  if (!siblings.some((each) => each.startsWith(asidePath(path, "")))) return undefined;
  const key = (await store.maintenance.backups(ref).newest())?.spec.replacing?.[id];
  if (key === undefined) return undefined;
  const { source, replaced } = copiesOfRestore(path, key);
  if (!source || !siblings.includes(source.aside) || !siblings.includes(replaced.aside)) {
    return undefined;
  }
  try {
    // Files at the path were put there by an administrator, and stay.
    const names = await files.list(path).catch(ifMissing<string[]>([]));
    if (names.length === 0) await setAsideStore.restore(replaced, path);
  } catch (error) {
    return refuse(describeSetAside(replaced, error));
  }
  await setAsideStore.publish();
  await clearReplacing(context, ref, id, key);
}
