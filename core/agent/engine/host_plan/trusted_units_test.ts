import { equal } from "node:assert/strict";
import { PluginResults } from "./plugin_results.ts";

const ref = { namespace: "default", service: "shop" };

async function queriesAgain(unitCount, meanwhile) {
  let nowMs = 0, queries = 0;
  const watch = { isSubscribed: true };
  const cache = new PluginResults({ monotonicMs: () => nowMs }, watch);
  const argv = ["systemctl", "show", "--", ...Array(unitCount).fill("unit")];
  const query = (commands) =>
    commands.resultOf({ argv }, {}, () => ({ exit: 0, stdout: `${++queries}` }));
  await query(cache.observationCommands(ref, 100));
  nowMs += 60_000;
  meanwhile?.(cache, watch);
  await query(cache.draftCommands(ref));
  return queries === 2;
}

Deno.test("a deploy trusts the states of many units only while the subscription is unbroken and silent", async () => {
  equal(await queriesAgain(100), false);
  equal(await queriesAgain(3), true);
  equal(await queriesAgain(100, (cache) => cache.invalidate("unit", "all")), true);
  equal(await queriesAgain(100, (_, watch) => watch.isSubscribed = false), true);
});
