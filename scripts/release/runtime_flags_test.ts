import assert from "node:assert/strict";

/** The files that start the bundle. They are in three languages, so they cannot share one list of flags. */
const launchers: Readonly<Record<string, RegExp>> = {
  "scripts/release/executable/stub.sh": /^exec "\$home\/deno" run .*/m,
  "scripts/release/executable/deno_compile.ts": /"compile",[^]*?"--target"/,
  "scripts/khutulun.cjs": /const flags = [^]*?main, /,
  "tests/support/system/bundled_program.ts": /const bundledProgram[^]*?main\.js/,
};

/** Flags that affect only how modules are found or compiled, and not the running program. */
const loaderFlags = [
  "--cached-only",
  "--no-remote",
  "--no-npm",
  "--no-check",
  "--no-code-cache",
  "--target",
];

/** Without `--expose-gc`, `releaseMemory()` silently skips the garbage collection. */
const runtimeFlags = [
  "-A",
  "--quiet",
  "--unstable-net",
  "--no-config",
  "--no-lock",
  "--v8-flags=--expose-gc",
];

Deno.test("every launcher of the bundle passes the same runtime flags", () => {
  for (const [path, command] of Object.entries(launchers)) {
    const [text] = command.exec(Deno.readTextFileSync(new URL(`../../${path}`, import.meta.url)))!;
    // With -A there is nothing to prompt for.
    const flags = text.match(/(?<=[ "])-[\w=-]+/g)!
      .filter((flag) => !loaderFlags.includes(flag) && flag !== "--no-prompt");
    assert.deepEqual(flags.sort(), runtimeFlags.toSorted(), path);
  }
});
