import { equal } from "node:assert/strict";
import { summary } from "./headline.ts";

Deno.test("the summary does not call its count running, because the count includes finished jobs", () => {
  const overview = { causes: [], ready: 3, wanted: 3, hosts: [{ liveness: "alive" }] };
  equal(summary(overview), "3 workloads ready on 1 host.");
  equal(summary({ ...overview, ready: 2 }), "2 of 3 workloads ready on 1 host.");
});
