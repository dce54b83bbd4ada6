/** The version of the sources. `deno.json` and `package.json` repeat it. */
export const sourceVersion = "0.3.0-dev";

/** The file beside the bundle's `main.js` that contains the version of the build (`scripts/build/build_version.ts`). */
export const versionFile = "version.txt";
