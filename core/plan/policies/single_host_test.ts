import { deepEqual, match } from "node:assert/strict";
import { graph, host, plan, type PolicyOptions } from "../_shop.ts";
import type { HostInventory } from "../placement/inventory.ts";
import type { ServicePlan } from "../service/service_plan.ts";

const three = [host("a"), host("b"), host("c")];
const metadata = {
  "khutulun.follows": "host",
  "khutulun.content": "none",
  "khutulun.hosts": "one",
};

/** Two `web` replicas and one `db` on the same network. */
function shop(policies: Record<string, PolicyOptions> = {}, cpus = 1) {
  return graph({
    web: { to: { network: "back" }, properties: { cpus } },
    db: { to: { network: "back" }, properties: { cpus } },
    back: { type: "Network", metadata },
  }, {
    many: { type: "Redundancy", targets: ["web"], properties: { min: 2 } },
    ...policies,
  });
}

Deno.test("a single-host network and all its users are placed on one host", () => {
  const { instances, problems } = plan(shop(), three);
  deepEqual(problems, []);
  deepEqual(instances.map(({ id }) => id), ["back-0", "db-0", "web-0", "web-1"]);
  deepEqual(new Set(instances.map(({ host }) => host)).size, 1);
});

Deno.test("a network that spans hosts has one instance per host, whose index is reused only after its removal", () => {
  const clout = graph({
    web: { to: { network: "back" } },
    back: { type: "Network", metadata, properties: { across_hosts: true } },
  }, {
    many: { type: "Redundancy", targets: ["web"], properties: { min: 2 } },
    apart: { type: "Scattering", targets: ["web"], properties: { mode: "strict" } },
  });
  const partsOf = ({ instances }: ServicePlan) =>
    Object.fromEntries(
      instances.filter(({ vertex, want }) => vertex === "back" && want !== "absent")
        .map(({ host, index }) => [host, index]),
    );
  const [a, b, c] = three;
  const first = plan(clout, [a, b]);
  deepEqual(partsOf(first), { a: 0, b: 1 });

  const lost: HostInventory = { ...a, liveness: "dead" };
  const second = plan(clout, [lost, b, c], { before: { clout, instances: first.instances } });
  deepEqual(partsOf(second), { b: 1, c: 2 });

  // The first host returns and the third host fails. The first host gets back the index that it had not yet removed.
  const gone = [b, { ...c, liveness: "dead" as const }];
  const third = plan(clout, [a, ...gone], { before: { clout, instances: second.instances } });
  deepEqual(partsOf(third), { a: 0, b: 1 });

  const removed = second.instances.filter(({ want }) => want === "absent");
  const fourth = plan(clout, [lost, b, c], {
    before: { clout, instances: second.instances },
    removed,
  });
  const fifth = plan(clout, [b, host("d")], {
    before: { clout, instances: fourth.instances },
    forget: ["c"],
  });
  deepEqual(partsOf(fifth), { b: 1, d: 0 });
});

Deno.test("the users of a single-host network are rejected together if no host has capacity for all of them", () => {
  const hosts = three.map((each): HostInventory => ({ ...each, capacity: { cpus: 2 } }));
  const [problem] = plan(shop(), hosts).problems;
  match(problem.what, /"web-0", "web-1", "db-0" together/);
});

Deno.test("a policy that separates the users of a single-host network is rejected, and the problem names the network", () => {
  for (const type of ["Separation", "Scattering"]) {
    const apart = { type, targets: ["web", "db"], properties: { mode: "strict" } };
    const [{ why, fix }] = plan(shop({ apart }), three).problems;
    match(why!, /^"back" keeps "web-0" and "(db-0|web-1)" on one host, and "apart"/);
    match(fix!, /mode "preferred"/);
  }
});

Deno.test("instances that join a single-host network stay with their data, and are rejected if the data is on two hosts", () => {
  const shopOf = (to: Record<string, string>, directories: readonly string[]) =>
    graph({
      web: { to: { ...to, ...(directories.includes("pages") && { directory: "pages" }) } },
      db: { to: { ...to, directory: "rows" } },
      ...Object.fromEntries(directories.map((name) => [name, { type: "Directory" }])),
      ...(to.network && { back: { type: "Network", metadata } }),
    }, to.network ? {} : { apart: { type: "Separation", targets: ["web", "db"] } });
  const join = (directories: readonly string[]) => {
    const clout = shopOf({}, directories);
    const { instances } = plan(clout, three);
    const held = instances.filter(({ vertex }) => directories.includes(vertex)).map((each) => ({
      directory: each,
      host: each.host,
      users: [each.vertex === "rows" ? "db-0" : "web-0"],
    }));
    const now = shopOf({ network: "back" }, directories);
    const hostOf = (id: string) => instances.find((each) => each.id === id)!.host;
    return { ...plan(now, three, { before: { clout, instances }, held }), hostOf };
  };
  const moved = join(["rows"]);
  deepEqual(
    moved.instances.filter(({ want }) => want === "running").map(({ host }) => host),
    Array(4).fill(moved.hostOf("db-0")),
  );
  const [{ code, fix }] = join(["rows", "pages"]).problems;
  deepEqual(code, "PLAN_REFUSED");
  match(fix!, /^Move them to one host with their data first/);
});
