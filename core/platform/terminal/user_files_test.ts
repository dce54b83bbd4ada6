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
