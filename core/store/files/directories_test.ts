import { deepEqual, equal } from "node:assert/strict";
import { FileError, type Files } from "../../ports/mod.ts";
import { listNames, readIfThere } from "./directories.ts";

Deno.test("listNames() and readIfThere() retry after a stale file handle", async () => {
  const stale = new FileError("ESTALE", "read", "/state/a");
  const gone = new FileError("ENOENT", "read", "/state/a");
  const after = (...answers: unknown[]) => () => {
    const answer = answers.shift();
    return answer instanceof FileError ? Promise.reject(answer) : Promise.resolve(answer);
  };
  const files = (...answers: unknown[]) => {
    const next = after(...answers);
    return { files: { list: next, readText: next } as unknown as Files };
  };
  deepEqual(await listNames(files(stale, ["b", ".c"]), "/state/a"), ["b"]);
  deepEqual(await listNames(files(stale, gone), "/state/a"), []);
  equal(await readIfThere(files(stale, "text"), "/state/a"), "text");
  equal(await readIfThere(files(stale, stale), "/state/a").catch(({ code }) => code), "ESTALE");
});
