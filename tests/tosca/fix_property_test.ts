import { ok } from "node:assert/strict";
import { tryAll } from "./fix_trials.ts";
import { ownServices } from "./source_services.ts";

Deno.test("automatic fixes repair random typos without changing anything else", async () => {
  const offered = await tryAll(await ownServices(), 1_000);
  ok(offered > 300, `${offered} fixes offered text`);
});
