import { deepEqual } from "node:assert/strict";
import { scanYaml } from "./lazy.ts";
import { parseYaml } from "./mod.ts";

Deno.test("scanYaml() returns the same tree as parseYaml()", async () => {
  const texts = [
    "",
    "a: [b]\n",
    "\uFEFFa: b\r\n",
    "a: b\rc: d",
    "a: &x b\nc: *x\n",
    "a: [",
    "a: \0",
  ];
  for (const text of texts) {
    deepEqual(
      await scanYaml(new TextEncoder().encode(text), "a.yaml"),
      parseYaml(text, "a.yaml").value,
    );
  }
});
