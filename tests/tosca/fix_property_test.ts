import { ok } from "node:assert/strict";
import { tryAll } from "./fix_trials.ts";
import { ownServices } from "./source_services.ts";
import { testSize } from "../support/test_size.ts";

Deno.test("automatic fixes repair random typos without changing anything else", async () => {
  const typos = testSize({ sample: 250, full: 1_000 });
  const offered = await tryAll(await ownServices(), typos);
  ok(offered > 0.3 * typos, `${offered} fixes offered text`);
});
