import assert from "node:assert/strict";
import { smokeTestError } from "../../../scripts/release/executable/try_executable.ts";
import { bundledProgram } from "../../support/system/bundled_program.ts";

Deno.test("the executable's smoke test accepts the real bundle and rejects broken programs", async () => {
  assert.equal(await smokeTestError(bundledProgram), undefined);
  const folder = await Deno.makeTempDir();
  try {
    const other = `${folder}/khutulun`;
    const write = (text: string) => Deno.writeTextFile(other, text, { mode: 0o755 });
    await write("#!/bin/sh\necho no module >&2; exit 3\n");
    assert.match(await smokeTestError([other]) ?? "", /version exited with code 3: no module/);
    // This program answers "version", but cannot run an agent.
    await write('#!/bin/sh\n[ "$1" = version ] || exit 4\n');
    assert.match(await smokeTestError([other]) ?? "", /agent exited with code 4/);
    await write("\u007fELF of another machine");
    assert.match(await smokeTestError([other]) ?? "", /./);
  } finally {
    await Deno.remove(folder, { recursive: true });
  }
});
