import assert from "node:assert/strict";
import { contractSchema, schemaPath } from "./plugin_schema.ts";

Deno.test("the plugin contract's JSON schema is up to date with core/plugin/contract.ts", async () => {
  const written = await Deno.readTextFile(schemaPath);
  assert.ok(
    written === contractSchema(),
    "The schema is out of date. Run: deno run -A scripts/codegen/plugin_schema.ts",
  );
});
