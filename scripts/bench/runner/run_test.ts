import assert from "node:assert/strict";
import { loadBenchRun, loadModules, matchesFilters, slowSkipReason, unknownFilter } from "./run.ts";

Deno.test("loadBenchRun() treats positional arguments as name filters", async () => {
  const about = { task: "deno task bench", about: "Measures." };
  const { wishes } = await loadBenchRun(about, ["--short", "store:", "3 lab hosts"]);
  assert.deepEqual(wishes, {
    filters: ["store:", "3 lab hosts"],
    isShort: true,
    isJson: false,
  });
});

Deno.test("unknownFilter() returns the first filter that matches no benchmark name", () => {
  const rows = [{ name: "store: write" }, { name: "plan: 10 hosts" }];
  assert.equal(unknownFilter([], rows), undefined);
  assert.equal(unknownFilter(["write", "10"], rows), undefined);
  assert.equal(unknownFilter(["write", "sotre"], rows), "sotre");
});

Deno.test("slowSkipReason() skips a slow benchmark unless a filter explicitly selects it", () => {
  const row = { name: "cluster: thing, 3 lab hosts", optInFilter: "3 lab hosts" };
  assert.match(slowSkipReason(row, []) ?? "", /deno task bench "3 lab hosts"/);
  assert.match(slowSkipReason(row, ["cluster:"]) ?? "", /it takes minutes/);
  assert.equal(slowSkipReason(row, ["store:", "thing, 3 lab hosts"]), undefined);
  assert.equal(slowSkipReason({}, []), undefined);
});

Deno.test("benchmark names are unique, and the opt-in filter of each slow benchmark matches its name", async () => {
  const rows = (await loadModules()).flatMap((each) => each.rows);
  assert.equal(new Set(rows.map(({ name }) => name)).size, rows.length);
  const waiting = rows.filter((row) => slowSkipReason(row, []) !== undefined);
  assert.ok(waiting.length > 0);
  for (const row of waiting) {
    assert.ok(
      matchesFilters(row, [row.optInFilter!]),
      `"${row.optInFilter}" does not name "${row.name}"`,
    );
  }
});
