import { equal } from "node:assert/strict";
import { describeFailure } from "./commands.ts";

function describe(stdout: string, stderr: string) {
  return describeFailure(["tool"], { exit: 1, stdout, stderr, truncated: false }, 1_000)
    .replace('"tool" ended with exit code 1: ', "");
}

Deno.test("a failure omits the progress lines before the error", () => {
  equal(describe("", "Trying to pull web...\nError: no such image\n"), "Error: no such image");
});
