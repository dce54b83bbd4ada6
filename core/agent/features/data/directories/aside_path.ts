import { sha256 } from "../../../../store/mod.ts";

/** How many characters of a digest name a copy: enough for all that a host will ever set aside. */
const copyCharacters = 10;

/** Returns what names a directory among all that a host sets aside: the same for the same parts. */
export function copyName(...parts: readonly (string | number)[]): string {
  return sha256(parts.join("\n")).slice("sha256:".length).slice(0, copyCharacters);
}

/** Returns where a directory is once it is set aside. */
export function asidePath(path: string, copy: string): string {
  return `${path}.aside-${copy}`;
}
