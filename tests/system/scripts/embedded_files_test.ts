import { deepEqual, ok } from "node:assert/strict";
import { embeddedFiles } from "../../../scripts/build/embedded_files.ts";

const root = new URL("../../..", import.meta.url).pathname;

Deno.test("embeddedFiles() includes every committed file of the profiles and examples", async () => {
  const folders = ["examples", "library", "profiles"];
  const git = new Deno.Command("git", { args: ["ls-files", ...folders], cwd: root });
  const { success, stdout, stderr } = await git.output();
  ok(success, new TextDecoder().decode(stderr));
  const embedded = new Set(embeddedFiles(root, folders));
  const committed = new TextDecoder().decode(stdout).trimEnd().split("\n");
  deepEqual(committed.filter((path) => !embedded.has(path)), []);
});
