import { type StoreContext, uniqueName } from "./_context.ts";
import { isFileError } from "./_file_problems.ts";
import type { Layout } from "./layout.ts";

/** A plugin has this file among what an item keeps for as long as that must not be lost. */
const keepMark = ".keep";

/**
 * Moves what items keep to a place that nothing deletes, where it is marked: their hosts are gone for good, or were told to leave
 * all as it is.
 *
 * @param names Of the items; all of the folder `kept` unless given.
 */
export async function rescueKept(
  context: StoreContext,
  layout: Layout,
  kept: string,
  names?: readonly string[],
): Promise<void> {
  const { files } = context;
  const unlessGone = (error: unknown) => isFileError(error, "ENOENT") ? [] : Promise.reject(error);
  for (const name of names ?? await files.list(kept).catch(unlessGone)) {
    const isFolder = (await files.stat(`${kept}/${name}`))?.kind === "directory";
    if (!isFolder || await files.stat(`${kept}/${name}/${keepMark}`) === undefined) continue;
    await files.makeDirectory(layout.rescued, { parents: true });
    const to = `${layout.rescued}/${name}~${uniqueName(context)}`;
    await files.rename(`${kept}/${name}`, to).catch(unlessGone);
    await files.syncDirectory(layout.rescued);
  }
}
