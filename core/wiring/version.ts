import { sourceVersion, versionFile } from "../base/mod.ts";

/** The version of the running program, such as `0.3.0-dev+1a2b3c4d.5e6f7a8b`. */
export const version: string = readVersion();

function readVersion(): string {
  if (import.meta.url.endsWith(".ts")) return `${sourceVersion}+checkout`;
  return Deno.readTextFileSync(new URL(versionFile, Deno.mainModule)).trim();
}
