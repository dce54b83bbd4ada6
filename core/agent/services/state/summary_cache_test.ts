import assert from "node:assert/strict";
import { MemoryDisk, MemoryFiles } from "../../../sim/mod.ts";
import { type CachedSummary, SummaryCache } from "./summary_cache.ts";

const view = {
  ref: { namespace: "default", service: "shop" },
  template: "t",
  generation: 1,
  phase: "ready",
  ready: 1,
  wanted: 1,
  changed: "noon",
};
const summaries = new Map<string, CachedSummary>([["shop", {
  stamp: "1 2",
  away: "",
  boots: {},
  summary: { view, hosts: [], standing: { copies: {}, troubles: [] } },
}]]);
const place = { own: "/own", version: "1", cluster: "c" };

async function written(): Promise<MemoryFiles> {
  const files = new MemoryFiles(new MemoryDisk(() => 0));
  await files.makeDirectory("/own");
  await new SummaryCache(files, place).write(summaries);
  return files;
}

Deno.test("read() returns the summaries that were written last", async () => {
  const files = await written();
  assert.deepEqual(await new SummaryCache(files, place).read(), summaries);
  await new SummaryCache(files, place).write(new Map());
  assert.equal((await new SummaryCache(files, place).read()).size, 0);
});

Deno.test("read() ignores a cache that is damaged, or from another version or cluster", async () => {
  const files = await written();
  assert.equal((await new SummaryCache(files, { ...place, version: "2" }).read()).size, 0);
  assert.equal((await new SummaryCache(files, { ...place, cluster: "d" }).read()).size, 0);
  await files.append("/own/summaries.json", " ");
  assert.equal((await new SummaryCache(files, place).read()).size, 0);
  await files.remove("/own/summaries.json");
  assert.equal((await new SummaryCache(files, place).read()).size, 0);
});
