import { deepEqual } from "node:assert/strict";
import type { Clout } from "../../clout/mod.ts";
import { graph, host, plan } from "../_shop.ts";
import type { ServicePlan } from "./service_plan.ts";

/** Returns a container whose only Port leads from `site` to the port `inside`. */
function siteGraph(site: string, inside: bigint): Clout {
  const clout = graph({
    web: { type: "Container", to: { port: "http" } },
    http: { type: "Port", properties: { sites: [site] } },
  });
  const [web, http] = [clout.vertexes.get("web")!, clout.vertexes.get("http")!];
  const edges = web.edges.map((each) => ({ ...each, properties: new Map([["inside", inside]]) }));
  const types = ["org.khutulun:1.1::Port", ...http.types];
  return {
    ...clout,
    vertexes: new Map([["web", { ...web, edges }], ["http", { ...http, types }]]),
  };
}

function handingOver({ instances }: ServicePlan): string[] {
  return instances.filter(({ handsOver }) => handsOver).map(({ id }) => id).sort();
}

Deno.test("a moving replica stops serving if its Port gets another site and another container port", () => {
  const [clout, repurposed] = [siteGraph("a.example.org", 80n), siteGraph("b.example.org", 81n)];
  const hosts = [host("a", { isDraining: true }), host("b")];
  const before = { clout, instances: plan(clout, [host("a")]).instances };
  const moved = plan(clout, hosts, { before });
  deepEqual(handingOver(moved), ["http-0", "web-0"]);
  deepEqual(handingOver(plan(repurposed, hosts, { before })), []);

  const duringMove = { before: { clout, instances: moved.instances } };
  deepEqual(handingOver(plan(siteGraph("b.example.org", 80n), hosts, duringMove)), [
    "http-0",
    "web-0",
  ]);
  deepEqual(handingOver(plan(repurposed, hosts, duringMove)), []);
});
