import assert from "node:assert/strict";
import { newFiles } from "../../../scripts/checks/new_files.ts";
import { must } from "../../lab/command.ts";

Deno.test("newFiles() lists added and untracked files, and omits changed, renamed, deleted and ignored files", async () => {
  const root = await Deno.makeTempDir();
  const settings = ["user.name=Test", "user.email=test@example.com", "commit.gpgSign=false"];
  const git = (...args: string[]) =>
    must(["git", "-C", root, ...settings.flatMap((each) => ["-c", each]), ...args]);
  const write = (path: string, text = `${path}\n`) =>
    Deno.writeTextFileSync(`${root}/${path}`, text);
  const commit = async () => {
    await git("add", "--all");
    await git("commit", "--message", "test");
  };
  try {
    await git("init");
    write(".gitignore", "ignored.sh\n");
    for (const path of ["changed.sh", "old_name.sh"]) write(path);
    await commit();
    const base = (await git("rev-parse", "HEAD")).trim();
    assert.deepEqual(newFiles(root, base, "shell"), []);

    write("changed.sh", "true\n");
    await git("mv", "old_name.sh", "new_name.sh");
    for (const path of ["added é.sh", "deleted.sh", "added.py"]) write(path);
    await commit();
    Deno.removeSync(`${root}/deleted.sh`);
    Deno.symlinkSync("missing", `${root}/link.sh`);
    write("ignored.sh");
    write("untracked", "#!/usr/bin/env bash\n");
    assert.deepEqual(newFiles(root, base, "shell"), ["added é.sh", "untracked"]);
    assert.deepEqual(newFiles(root, base, "python"), ["added.py"]);

    assert.throws(() => newFiles(root, "0123abcd", "shell"), /git fetch --unshallow/);
  } finally {
    await Deno.remove(root, { recursive: true });
  }
});
