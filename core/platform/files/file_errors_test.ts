import { equal } from "node:assert/strict";
import { toFileError } from "./file_errors.ts";

Deno.test("toFileError() maps errors without a code by their errno", () => {
  const codeOf = (error: unknown) => toFileError(error, "list", "/state").code;
  const unnamed = Object.assign(new Error("UNKNOWN: unknown error, readdir '/state'"), {
    code: "UNKNOWN",
    errno: -116,
  });
  equal(codeOf(unnamed), "ESTALE");
  equal(codeOf(new Error("Stale file handle (os error 116)")), "ESTALE");
  equal(codeOf(new Error("something else")), "EIO");
});

Deno.test("toFileError() reports the files of an exited process as missing", () => {
  const error = new Error("Invalid argument (os error 22)");
  equal(toFileError(error, "readText", "/proc/12/mountinfo").code, "ENOENT");
  equal(toFileError(error, "readText", "/state/12/mountinfo").code, "EIO");
});
