import { ok } from "node:assert/strict";
import { bugSeeds } from "./bug_seeds.ts";

Deno.test("every directed test in the table of bug seeds exists", async () => {
  for (const { seeds, guard } of bugSeeds) {
    if (typeof guard === "string") continue;
    const source = await Deno.readTextFile(new URL(`../../${guard.file}`, import.meta.url));
    ok(
      source.includes(`Deno.test(${JSON.stringify(guard.name)},`),
      `${guard.file} has no test "${guard.name}", which guards seed ${seeds.join(", ")}`,
    );
  }
});
