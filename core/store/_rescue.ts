import { type StoreContext, uniqueName } from "./_context.ts";
import { isFileError } from "./_file_problems.ts";
import type { Layout } from "./layout.ts";

/** A plugin creates this marker file in an item's shared folder while the folder must not be lost. */
const keepMark = ".keep";

/**
 * Moves marked item folders to `rescued/`, which is never cleaned up. The marker remains if the item's host is lost or
 * the item was ejected.
 *
 * @param names The items to check. Defaults to all items in the folder `kept`.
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
