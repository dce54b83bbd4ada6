import { deepEqual, equal } from "node:assert/strict";
import type { OverviewService } from "../api/types.ts";
import { chipsOf, hiddenRowsText, sortRows, summarizeService } from "./rows.ts";

const shop: OverviewService = {
  name: "shop",
  phase: "degraded",
  ready: { web: [0, 0, 1], api: [1] },
  failed: { web: [1], mailer: [1] },
  waits: { letters: [-1] },
};

Deno.test("summarizeService() counts ready and desired instances, and reports the worst state", () => {
  const ref = { namespace: "default", service: "shop" };
  deepEqual(summarizeService(shop), { ref, state: "failed", ready: 4, wanted: 7 });
  const state = (service: Partial<OverviewService>) =>
    summarizeService({ name: "x", ...service }).state;
  equal(state({ ready: { web: [0] } }), "ready");
  equal(state({ ready: { web: [0] }, waits: { web: [0] } }), "waits");
  equal(state({ phase: "stopped", stopped: { web: [0] } }), "stopped");
  equal(state({ phase: "degraded", ready: { web: [0] } }), "failed");
});

Deno.test("chipsOf() groups a node's instances by host, worst state first", () => {
  const chips = chipsOf(shop);
  deepEqual(chips.get(0), [{ node: "web", states: ["ready", "ready"] }]);
  deepEqual(chips.get(1), [
    { node: "api", states: ["ready"] },
    { node: "mailer", states: ["failed"] },
    { node: "web", states: ["failed", "ready"] },
  ]);
  deepEqual(chips.get(-1), [{ node: "letters", states: ["waits"] }]);
});

Deno.test("sortRows() puts unhealthy services first and sorts a short list by name", () => {
  const well = (name: string): OverviewService => ({ name, ready: { a: [0] } });
  const names = (services: readonly OverviewService[]) =>
    sortRows(services).map(({ name }) => name);
  deepEqual(names([well("wiki"), shop, well("clock")]), ["shop", "clock", "wiki"]);
  const many = Array.from({ length: 30 }, (_, at) => well(`s${30 - at}`));
  deepEqual(names(many), many.map(({ name }) => name));
});

Deno.test("hiddenRowsText() reports how many hidden services are unhealthy", () => {
  const well = { name: "a" };
  equal(
    hiddenRowsText([well, well, { name: "b", phase: "stopped" }], String),
    "3 more, all healthy",
  );
  equal(hiddenRowsText([well, shop], String), "2 more, 1 unhealthy");
});
