/** The version of the sources. `deno.json` and `package.json` repeat it. */
export const sourceVersion = "0.2.0-dev";

/** The file beside the bundle's `main.js` that contains the version of the build (`scripts/build/build_version.ts`). */
export const versionFile = "version.txt";

/** The version of the running program, such as `0.2.0-dev+668a9da2.3fa1c29b`. */
export const version: string = readVersion();

function readVersion(): string {
  if (import.meta.url.endsWith(".ts")) return `${sourceVersion}+checkout`;
  return Deno.readTextFileSync(new URL(versionFile, Deno.mainModule)).trim();
}
