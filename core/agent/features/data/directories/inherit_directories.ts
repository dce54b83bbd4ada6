import type { Owned } from "../../../../store/mod.ts";
import type { ServiceSnapshot } from "../../../services/items/built_item.ts";
import { keptPrefix } from "./kept_store.ts";

/**
 * Returns the ledger entries by which a directory node takes over the directory of a removed node with the same path, as after a
 * rename. The directory would otherwise count as pre-existing, so no purge would remove it, and no change of its mode would apply.
 */
export function inheritedDirectories(
  { attributes, instances, owned }: Pick<ServiceSnapshot, "attributes" | "instances" | "owned">,
  host: string,
): Owned[] {
  const local = instances.filter((each) => each.host === host);
  const released = local.filter(({ want }) => want === "absent")
    .flatMap(({ id }) => owned.get(id) ?? []);
  return local.filter(({ want }) => want !== "absent").flatMap(({ id: item }) => {
    const path = attributes.get(item)?.path;
    const names = typeof path === "string" ? [`directory:${path}`, `${keptPrefix}${path}`] : [];
    const resources = names.filter((each) => released.includes(each));
    const isOwner = names.some((each) => owned.get(item)?.includes(each));
    return resources.length > 0 && !isOwner ? [{ item, resources }] : [];
  });
}
