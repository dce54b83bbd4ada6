import { equal } from "node:assert/strict";
import { describeFailure } from "./commands.ts";

function describe(stdout: string, stderr: string) {
  return describeFailure(["tool"], { exit: 1, stdout, stderr, truncated: false }, 1_000)
    .replace('"tool" ended with exit code 1: ', "");
}

Deno.test("a failure omits the progress lines before the error", () => {
  equal(describe("", "Trying to pull web...\nError: no such image\n"), "Error: no such image");
});

Deno.test("a failure that names only an exit status keeps the output before the error", () => {
  const error = 'Error: building at STEP "RUN make": while running runtime: exit status 2';
  equal(
    describe("STEP 2/2: RUN make\n", `make: no makefile found\n${error}\n`),
    `STEP 2/2: RUN make\nmake: no makefile found\n${error}`,
  );
});
