import assert from "node:assert/strict";
import { resolve } from "node:path";
import { absolute } from "./paths.ts";

Deno.test("absolute() resolves paths like node:path", () => {
  for (const path of ["a", "./a/", "../a", "", ".", "/", "/..", "//a//b/../c", "a/../../b"]) {
    assert.equal(absolute(path), resolve(path), path);
  }
});
