/**
 * Repeats a relationship's setup after the teardown on the target's former host. That teardown follows the setup on this host, and may
 * undo it if both hosts use one resource, such as an account in a remote database.
 *
 * 1. The agent sets the property `awaits_teardown` until the target's old replicas are removed.
 * 2. Meanwhile, a file in the script folder records the pending repetition.
 * 3. When the property is gone, the flag that requests a repetition replaces that file.
 */
import { Item, Step } from "../../plugin-pdk/assemblyscript/mod";
import { OperationsFolder } from "./folder";
import { repeatFlag } from "./once";

const pendingFile = "repeat_later.new";

function awaitsTeardown(item: Item): bool {
  return item.kind == "edge" && item.properties.booleanOr("awaits_teardown", false);
}

export function isRepetitionDue(item: Item, folder: OperationsFolder): bool {
  return folder.has(pendingFile) && !awaitsTeardown(item);
}

/** Appends the steps that record a pending repetition, or that request a due repetition. Returns their keys. */
export function trackRepetition(item: Item, folder: OperationsFolder): string[] {
  if (awaitsTeardown(item) && !folder.has(pendingFile)) {
    const why =
      `record that the setup of ${item.id} must be repeated after the old target's teardown`;
    return [folder.write(pendingFile, "0644", "", why)];
  }
  if (!isRepetitionDue(item, folder)) return [];
  const flag = folder.write(repeatFlag, "0644", "", `request the repeated setup of ${item.id}`);
  const path = `${folder.path}/${pendingFile}`;
  new Step(`remove ${path}`, item.id, `clear the pending repetition of ${item.id}`)
    .needingAll([flag]).remove(path);
  return [`remove ${path}`];
}
