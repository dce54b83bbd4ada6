import assert from "node:assert/strict";
import { graph, host, plan } from "../_shop.ts";
import type { Stopped } from "./instance.ts";
import { targetOf } from "./links.ts";
import type { ServicePlan, ServicePlanInput } from "../service/service_plan.ts";

const shop = graph({
  db: {},
  web: { to: { connection: "db" } },
}, {
  copies: { type: "Redundancy", targets: ["db"], properties: { min: 1, max: 4 } },
  apart: { type: "Scattering", targets: ["db"], properties: { mode: "strict" } },
  first: { type: "Placement", targets: ["web"], properties: { hosts: ["c"] } },
});
const hosts = ["a", "b", "c"].map((id) => host(id));

/** Returns the `db` replica that each `web` replica connects to. */
function targets({ instances }: ServicePlan): Record<string, string | undefined> {
  const all = instances.filter(({ vertex }) => vertex === "db");
  const webs = instances.filter(({ vertex, want }) => vertex === "web" && want !== "absent");
  const [edge] = shop.vertexes.get("web")!.edges;
  return Object.fromEntries(webs.map((each) => [each.id, targetOf(each, edge, all)?.id]));
}

function scaled(db: number, before?: ServicePlan): ServicePlan {
  const known = before && { before: { clout: shop, instances: before.instances } };
  return plan(shop, hosts, { scale: { db }, ...known });
}

Deno.test("a requirement keeps its target when a closer replica appears, also in later plans", () => {
  const one = scaled(1);
  assert.deepEqual(targets(one), { "web-0": "db-0" });
  assert.notEqual(one.instances.find(({ id }) => id === "db-0")?.host, "c");
  const three = scaled(3, one);
  assert.ok(three.instances.some(({ vertex, host }) => vertex === "db" && host === "c"));
  assert.deepEqual(targets(three), { "web-0": "db-0" });
  const web = three.changes.find(({ id }) => id === "web-0");
  assert.deepEqual([web?.change, web?.reasons], ["unchanged", []]);
  assert.deepEqual(targets(scaled(3, three)), { "web-0": "db-0" });
});

Deno.test("a plan that removes a replica reports the clients that get a new target", () => {
  const three = scaled(3);
  const [[, near]] = Object.entries(targets(three));
  assert.notEqual(near, "db-0", "the nearest was chosen");
  const one = scaled(1, three);
  assert.deepEqual(targets(one), { "web-0": "db-0" });
  const web = one.changes.find(({ id }) => id === "web-0");
  assert.deepEqual([web?.change, web?.reasons], [
    "update",
    [`its requirement "connection" changes from ${near} to db-0`],
  ]);
});

Deno.test("an instance has no explicit links if it uses the default targets", () => {
  const instances = scaled(3, scaled(3)).instances;
  assert.deepEqual(instances.filter(({ links }) => links !== undefined), []);
});

/** Plans the failure of the host with `web`'s target replica, when no other host can take that replica. */
function afterLoss(parts: Partial<ServicePlanInput> = {}) {
  const two = graph({ db: {}, web: { to: { connection: "db" } } }, {
    copies: { type: "Redundancy", targets: ["db"], properties: { min: 1, max: 2 } },
    apart: { type: "Scattering", targets: ["db"], properties: { mode: "strict" } },
    there: { type: "Placement", targets: ["db"], properties: { hosts: ["a", "b"] } },
    here: { type: "Placement", targets: ["web"], properties: { hosts: ["c"] } },
  });
  const before = plan(two, hosts);
  const lost = before.instances.find(({ id }) => id === targets(before)["web-0"])!;
  const left = hosts.map((each) =>
    each.id === lost.host ? { ...each, liveness: "dead" as const } : each
  );
  const next = (from: ServicePlan, on: typeof hosts) =>
    plan(two, on, {
      before: { clout: two, instances: from.instances },
      isAsBefore: true,
      ...parts,
    });
  const after = next(before, left);
  return { lost: lost.id, after, back: next(after, hosts) };
}

Deno.test("a requirement switches to another replica if its target's host is down, and does not switch back", () => {
  const { lost, after, back } = afterLoss();
  assert.notEqual(targets(after)["web-0"], lost);
  const web = after.changes.find(({ id }) => id === "web-0");
  assert.match(
    web!.reasons.join(),
    /^its requirement "connection" changes from db-\d to db-\d$/,
  );
  assert.equal(targets(back)["web-0"], targets(after)["web-0"]);
  assert.equal(back.changes.find(({ id }) => id === "web-0")?.change, "unchanged");
});

Deno.test("a requirement switches to another replica if its target is stopped, except for a temporary stop", () => {
  const three = scaled(3);
  const before = { clout: shop, instances: three.instances };
  const own = targets(three)["web-0"]!;
  const stop = (...ids: string[]) => (parts: Partial<Stopped> = {}) =>
    targets(plan(shop, hosts, {
      before,
      stops: new Map(ids.map((id) => [id, { at: "noon", by: "a", ...parts }])),
    }))["web-0"];
  assert.notEqual(stop(own)(), own);
  assert.equal(stop(own)({ hold: "export" }), own);
  assert.equal(stop("db-0", "db-1", "db-2")(), own);
  assert.equal(stop(own, "web-0")(), own);
});

Deno.test("a requirement keeps a target that has its own data, even if the target's host is down", () => {
  const directory = { vertex: "data", index: 0, epoch: 1, plugin: "directory", pluginDigest: "" };
  const held = ["db-0", "db-1"].map((id) => ({
    directory: { ...directory, id: `data-${id}` },
    host: "a",
    users: [id],
  }));
  const { lost, after } = afterLoss({ held });
  assert.equal(targets(after)["web-0"], lost);
});
