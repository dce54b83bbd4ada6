/**
 * The bundled program, for tests that run it. It starts several times faster than the sources.
 *
 * Importing this module rebuilds the bundle if it is stale, and keeps other processes from replacing it until this process exits.
 */
import { fileURLToPath } from "node:url";
import { ensureBuilt, pinBundle } from "../../../scripts/build/build.ts";

await ensureBuilt();
const pin = await pinBundle();
addEventListener("unload", () => pin[Symbol.dispose]());

/** The command line that runs the bundle, with the options that the executable uses. */
export const bundledProgram: readonly string[] = [
  ...[Deno.execPath(), "run", "--quiet", "-A", "--unstable-net", "--no-config", "--no-lock"],
  ...["--cached-only", "--no-remote", "--no-npm", "--no-prompt", "--v8-flags=--expose-gc"],
  fileURLToPath(new URL("../../../build/bundle/main.js", import.meta.url)),
];

/** A shell script that runs the bundle, for tests that need a `khutulun` command in PATH. */
export const launcherScript = `#!/bin/sh\nexec '${bundledProgram.join("' '")}' "$@"\n`;
