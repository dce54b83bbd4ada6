import { equal } from "node:assert/strict";
import { summary } from "./headline.ts";

Deno.test("the summary does not call its count running, because the count includes finished jobs", () => {
  const overview = { causes: [], ready: 3, wanted: 3, hosts: [{ liveness: "alive" }] };
  equal(summary(overview), "3 workloads ready on 1 host.");
  equal(summary({ ...overview, ready: 2 }), "2 of 3 workloads ready on 1 host.");
});

Deno.test("the summary does not call the rest healthy, because one cause may affect many services", () => {
  const overview = { causes: [{}], ready: 2, wanted: 5, hosts: [{}] };
  equal(summary(overview), "2 of 5 workloads ready on 1 host.");
});
