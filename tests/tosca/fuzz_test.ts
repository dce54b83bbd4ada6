import { equal } from "node:assert/strict";
import { testSize } from "../support/test_size.ts";
import { fuzz } from "./fuzz.ts";

const runs = testSize({ sample: 400, full: 10_000 });

Deno.test(`compile(), validate() and openArchive() neither crash nor hang on ${runs} mutated templates`, async () => {
  equal((await fuzz({ runs, seed: 2 })).runs, runs);
});
