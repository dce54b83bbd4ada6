import assert from "node:assert/strict";
import type { Laboratory } from "./laboratory.ts";
import { loadScripts, playInLanes, type Result } from "./scenarios.ts";

Deno.test("playInLanes() counts every scenario, also those whose turn it was not", async () => {
  const scripts = (await loadScripts([])).slice(0, 3);
  const scenarios = scripts.map((script) => ({ ...script, debian: "13" as const }));
  const shared = await Deno.makeTempDir();
  const told: Result[] = [];
  try {
    // There is time for one. Without a root file system it fails before any host is made.
    const limit = { leftMs: () => 100_000, turnOf: () => ({ at: 0, ms: 50_000 }) };
    const options = { roots: new Map(), keep: false, limit };
    const lanes = [{ shared } as Laboratory];
    const results = await playInLanes(scenarios, lanes, options, (each) => told.push(each));
    assert.deepEqual(results.map(({ outcome }) => outcome), ["failed", "skipped", "skipped"]);
    assert.match(results[1].detail!, /no time left for it/);
    assert.deepEqual(told, results);
  } finally {
    await Deno.remove(shared);
  }
});
