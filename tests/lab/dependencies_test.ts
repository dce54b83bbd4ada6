import assert from "node:assert/strict";
import { fileURLToPath } from "node:url";
import { must } from "./command.ts";

Deno.test("the lab's npm lock files name no registry", async () => {
  const lab = fileURLToPath(new URL(".", import.meta.url));
  const paths = (await must(["find", lab, "-name", "package-lock.json"])).trim().split("\n");
  for (const path of paths) {
    const fix = `Write ${path} with npm's option --omit-lockfile-registry-resolved`;
    assert(!(await Deno.readTextFile(path)).includes('"resolved"'), fix);
  }
});
