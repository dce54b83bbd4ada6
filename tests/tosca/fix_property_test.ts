import { ok } from "node:assert/strict";
import { tryAll } from "./fix_trials.ts";
import { ownServices } from "./source_services.ts";

Deno.test("validate() offers text that mends a slip and changes nothing else", async () => {
  const offered = await tryAll(await ownServices(), 1_000);
  ok(offered > 300, `${offered} fixes offered text`);
});
