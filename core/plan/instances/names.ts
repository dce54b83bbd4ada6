import { createHash } from "node:crypto";
import { compareStrings, defaultNamespace, type ServiceRef } from "../../base/mod.ts";

/**
 * The maximum length of a resource name, so that it fits a file name (255 bytes) with a suffix such as `.service.d`.
 */
const stemBytesMax = 200;

/** Returns an instance id such as `web-0`. The index follows the last dash, so ids are unique within a service. */
export function instanceId(node: string, index: number): string {
  return `${node}-${index}`;
}

/** Splits an instance id into its node name and index. */
export function partsOfInstanceId(id: string): { readonly node: string; readonly index: number } {
  const at = id.lastIndexOf("-");
  return { node: id.slice(0, at), index: Number(id.slice(at + 1)) };
}

/** Compares instance ids in natural order: `web-2` before `web-10`. */
export function compareInstanceIds(a: string, b: string): number {
  const [one, other] = [partsOfInstanceId(a), partsOfInstanceId(b)];
  return compareStrings(one.node, other.node) || one.index - other.index;
}

/**
 * Returns a unique name for the host resources of an item (an instance, or an edge such as `client-0.server.0`). The
 * name is safe in file names and unit names.
 *
 *     khutulun.shop.web-0           service "shop" in the default namespace
 *     khutulun.team-a.shop.web-0    in namespace "team-a"
 *
 * Namespaces and services contain no dots. Dots and other special characters in the item are escaped as in systemd
 * (`\x2e`), so the separators are unambiguous.
 */
export function resourceName({ namespace, service }: ServiceRef, item: string): string {
  const parts = ["khutulun", ...(namespace === defaultNamespace ? [] : [namespace]), service];
  const stem = `${parts.join(".")}.${escapeName(item)}`;
  return stem.length <= stemBytesMax ? stem : shortened(stem);
}

/**
 * Returns the systemd slice of a confined namespace. It is below `system.slice`, where the agent's unit has priority. A dash in a
 * slice's name would nest the slice of `shop-test` inside the slice of `shop`.
 */
export function sliceOf(namespace: string): string {
  return `system-khutulun.${namespace.replaceAll("-", "_")}.slice`;
}

/** Escapes every byte that is not a letter, a digit, `_` or `-` as systemd does: `\x2e`. */
export function escapeName(text: string): string {
  return text.replaceAll(/[^A-Za-z0-9_-]/gu, (character) =>
    Array.from(
      new TextEncoder().encode(character),
      (byte) => `\\x${byte.toString(16).padStart(2, "0")}`,
    ).join(""));
}

/**
 * Truncates a name and appends a digest. Items contain no unescaped dots, so the result cannot collide with a full
 * name.
 */
function shortened(stem: string): string {
  const digest = createHash("sha256").update(stem).digest("hex").slice(0, 32);
  const start = stem.slice(0, stemBytesMax - digest.length - 1).replace(/\\x?.?$/, "");
  return `${start}.${digest}`;
}

/** Returns the service and the instance in an instance's name on its host, unless the name was escaped or shortened. */
export function parseItemName(
  name: string,
): { readonly ref: ServiceRef; readonly id: string } | undefined {
  const [, namespace = defaultNamespace, service, id] =
    /^khutulun\.(?:([a-z0-9-]+)\.)?([a-z0-9-]+)\.(?!aside-)([\w-]+-\d{1,6})$/.exec(name) ?? [];
  return id === undefined ? undefined : { ref: { namespace, service }, id };
}
