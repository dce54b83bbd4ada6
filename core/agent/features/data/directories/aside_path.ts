import { sha256 } from "../../../../store/mod.ts";

/** The length of a set-aside id, which is long enough to be unique on one host. */
const copyCharacters = 10;

/** Returns the id of a set-aside directory. Equal parts give equal ids. */
export function copyName(...parts: readonly (string | number)[]): string {
  return sha256(parts.join("\n")).slice("sha256:".length).slice(0, copyCharacters);
}

export function asidePath(path: string, copy: string): string {
  return `${path}.aside-${copy}`;
}
