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

/** Ledger entries that pass from a removed item to another item. */
export interface Transfer {
  readonly from: Owned;
  readonly to: Owned;
}

/** Returns the mounts that directory nodes take over from removed nodes with the same path. The removal would otherwise unmount them. */
export function inheritedMounts(
  { attributes, instances, owned }: Pick<ServiceSnapshot, "attributes" | "instances" | "owned">,
  host: string,
): Transfer[] {
  const local = instances.filter((each) => each.host === host);
  return local.filter(({ want }) => want === "absent").flatMap(({ id }) => {
    const resources = owned.get(id) ?? [];
    const { path } = attributes.get(id) ?? {};
    const heir = local.find((each) =>
      each.want !== "absent" && path !== undefined && attributes.get(each.id)?.path === path
    );
    return heir && resources.some(isMountUnit)
      ? [{ from: { item: id, resources }, to: { item: heir.id, resources } }]
      : [];
  });
}

/** Returns the ledger after the transfers of `inheritedMounts`, or `undefined` if there are none. */
export function withInheritedMounts(
  snapshot: Pick<ServiceSnapshot, "attributes" | "instances" | "owned">,
  host: string,
): ServiceSnapshot["owned"] | undefined {
  const transfers = inheritedMounts(snapshot, host);
  if (transfers.length === 0) return undefined;
  const owned = new Map(snapshot.owned);
  for (const { from, to } of transfers) {
    owned.set(to.item, [...new Set([...owned.get(to.item) ?? [], ...to.resources])]);
    owned.set(from.item, []);
  }
  return owned;
}

export function isMountUnit(resource: string): boolean {
  return /^unit:.*\.mount$/.test(resource);
}
