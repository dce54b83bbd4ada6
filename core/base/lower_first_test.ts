import assert from "node:assert/strict";
import { lowerFirst } from "./lower_first.ts";

Deno.test("lowerFirst() lowercases a first word but leaves acronyms and quoted names unchanged", () => {
  assert.equal(lowerFirst("It was ended by signal 9"), "it was ended by signal 9");
  assert.equal(lowerFirst("NFS does not answer"), "NFS does not answer");
  assert.equal(lowerFirst('"web-0" is stopped'), '"web-0" is stopped');
});
