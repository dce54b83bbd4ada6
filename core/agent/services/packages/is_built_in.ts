import type { CurrentPackage } from "../../../store/mod.ts";

/** The packages of the first release, which did not record who had registered a package. */
const firstPackages: ReadonlySet<string> = new Set([
  "profile org.khutulun:1.0",
  "plugin directory",
  "plugin process",
  "plugin systemd",
  "plugin tcp",
]);

/** Whether an agent has registered a package, and not a user. */
export function isBuiltIn({ by, isFirst, kind, name }: CurrentPackage): boolean {
  return by === "agent" || (by === undefined && isFirst && firstPackages.has(`${kind} ${name}`));
}
