import { deepEqual, equal } from "node:assert/strict";
import { Haste } from "./haste.ts";

Deno.test("delayMs() lets some passes follow at once, and pauses before all further ones", () => {
  const haste = new Haste();
  const delays = Array.from({ length: 30 }, () => haste.delayMs(0));
  deepEqual([delays[0], delays[19], delays[20], delays[29]], [0, 0, 1_000, 1_000]);
  haste.forget();
  equal(haste.delayMs(0), 0);
  equal(haste.delayMs(250), 250);
  equal(haste.delayMs(-5), 0);
});
