/** Converts between package references and the pins that a request stores. */
import type { PackagePins, PackageRef } from "../../../store/mod.ts";

export function pinsOf(refs: readonly PackageRef[]): PackagePins {
  return Object.fromEntries(refs.map((ref) => [`${ref.namespace}/${ref.name}`, ref.digest]));
}

export function pinnedRefs(kind: PackageRef["kind"], pins: PackagePins = {}): PackageRef[] {
  return Object.entries(pins).map(([key, digest]) => {
    const [namespace, name] = key.split("/");
    return { namespace, kind, name, digest };
  });
}
