import { equal } from "node:assert/strict";
import { describeFailure } from "./commands.ts";

function describe(stdout: string, stderr: string) {
  return describeFailure(["tool"], { exit: 1, stdout, stderr, truncated: false }, 1_000)
    .replace('"tool" ended with exit code 1: ', "");
}

Deno.test("a failure omits the progress lines before the error", () => {
  equal(describe("", "Trying to pull web...\nError: no such image\n"), "Error: no such image");
});

Deno.test("a failure omits a long shell script, and keeps its arguments", () => {
  const result = { exit: 1, stdout: "", stderr: "", truncated: false };
  const argv = ["sh", "-ec", "true; ".repeat(100), "check", "web:1"];
  equal(describeFailure(argv, result, 1_000), '"sh -ec … check web:1" ended with exit code 1');
});
