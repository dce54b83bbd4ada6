import { equal, rejects } from "node:assert/strict";
import type { ProblemError } from "../../base/mod.ts";
import { userFiles } from "./user_files.ts";

Deno.test("stat() reports a path that cannot be checked, instead of calling it missing", async () => {
  const folder = await Deno.makeTempDir();
  try {
    equal(await userFiles.stat(`${folder}/.env`), undefined);
    // Unlike a missing permission, a loop of links also stops root.
    await Deno.symlink(".env", `${folder}/.env`);
    await rejects(
      userFiles.stat(`${folder}/.env`),
      ({ problem }: ProblemError) => problem.code === "CLI_FILE" && problem.what.includes(".env"),
    );
  } finally {
    await Deno.remove(folder, { recursive: true });
  }
});

Deno.test("begin() writes through a link, and does not replace a pipe", async () => {
  const folder = await Deno.makeTempDir();
  try {
    await Deno.writeTextFile(`${folder}/file`, "old");
    await Deno.symlink("file", `${folder}/link`);
    await new Deno.Command("mkfifo", { args: [`${folder}/pipe`] }).output();
    const reader = await Deno.open(`${folder}/pipe`, { read: true, write: true });
    for (const name of ["link", "pipe"]) {
      const file = await userFiles.begin(`${folder}/${name}`);
      await file.write(new TextEncoder().encode("new"));
      await file.finish();
    }
    reader.close();
    equal(await Deno.readTextFile(`${folder}/file`), "new");
    equal((await Deno.stat(`${folder}/pipe`)).isFifo, true);
  } finally {
    await Deno.remove(folder, { recursive: true });
  }
});
