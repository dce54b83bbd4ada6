import assert from "node:assert/strict";
import { kitTypes } from "./kit_types.ts";

const root = new URL("../..", import.meta.url);

/** Normalises whitespace and commas, which each language's formatter may change. */
const words = (text: string) => text.replace(/[\s,]+/g, " ");

Deno.test("the generated types in the kits match the plugin contract", async () => {
  for (const [path, text] of Object.entries(await kitTypes())) {
    const written = await Deno.readTextFile(new URL(path, root));
    assert.ok(words(written) === words(text), "Run: deno run -A scripts/codegen/kit_types.ts");
  }
});
