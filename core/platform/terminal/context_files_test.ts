import assert from "node:assert/strict";
import { UserContexts } from "./context_files.ts";

Deno.test("writeFolder() creates the directory, and replaces files with private permissions", async () => {
  const root = await Deno.makeTempDir();
  try {
    const contexts = new UserContexts(root);
    const folder = `${root}/a/b`;
    for (const text of ["old", "new"]) await contexts.writeFolder(folder, { "key.pem": text });
    assert.deepEqual([...Deno.readDirSync(folder)].map(({ name }) => name), ["key.pem"]);
    assert.equal(await Deno.readTextFile(`${folder}/key.pem`), "new");
    const { mode, uid } = await Deno.stat(`${folder}/key.pem`);
    assert.deepEqual([mode! & 0o777, uid], [0o600, Deno.uid()]);
    if (Deno.uid() === 0) {
      await Deno.chown(folder, 65_534, 65_534);
      await contexts.writeFolder(folder, { "key.pem": "newer" });
      assert.equal((await Deno.stat(`${folder}/key.pem`)).uid, 65_534);
    }
  } finally {
    await Deno.remove(root, { recursive: true });
  }
});
