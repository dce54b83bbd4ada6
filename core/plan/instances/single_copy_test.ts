import { deepEqual, equal, match } from "node:assert/strict";
import type { JsonObject } from "../../base/mod.ts";
import type { Clout } from "../../clout/mod.ts";
import { graph, host, type NodeOptions, plan } from "../_shop.ts";
import type { ServicePlan, ServicePlanInput } from "../service/service_plan.ts";
import type { HeldData } from "./held_data.ts";
import type { Instance } from "./instance.ts";

const three = [host("a"), host("b"), host("c")];
const single = { single_copy: true };
const user: NodeOptions = { to: { directory: "data" } };

function shop(properties: JsonObject, nodes: Record<string, NodeOptions> = { db: user }): Clout {
  return graph({ ...nodes, data: { type: "Directory", properties } });
}

function directoryOf({ index, links }: Instance, all: readonly Instance[]): string {
  const copies = all.filter(({ vertex, want }) => vertex === "data" && want !== "absent");
  return links?.["directory.0"] ?? (copies.length === 1 ? copies[0].id : `data-${index}`);
}

/** Returns the directory and the host of each user. */
function mounts({ instances }: ServicePlan): string[] {
  return instances.filter(({ vertex, want }) => !/^(data|net)$/.test(vertex) && want !== "absent")
    .map((each) => `${each.id} ${directoryOf(each, instances)} @${each.host}`);
}

/** Plans a change after all instances of an earlier plan have written their data. */
function replan(
  clout: Clout,
  { instances }: ServicePlan,
  parts: Partial<ServicePlanInput>,
): ServicePlan {
  const held = instances.filter(({ vertex }) => vertex === "data").map((directory): HeldData => ({
    directory,
    host: directory.host,
    users: instances.filter((each) =>
      each.vertex === "db" && directoryOf(each, instances) === directory.id
    ).map(({ id }) => id),
  }));
  return plan(clout, three, { before: { clout, instances }, held, ...parts });
}

Deno.test("an elastic network leaves each replica its own directory", () => {
  const metadata = {
    "khutulun.follows": "host",
    "khutulun.content": "none",
    "khutulun.hosts": "one",
  };
  const withNetwork = (elastic: boolean) =>
    shop({}, {
      db: { to: { directory: "data", network: "net" } },
      net: { type: "Network", metadata, properties: { elastic } },
    });
  const first = plan(withNetwork(false), [host("b")], { scale: { db: 2 } });
  const grown = replan(withNetwork(false), first, { clout: withNetwork(true), scale: { db: 3 } });
  deepEqual(mounts(grown).slice(0, 2), mounts(first));
  match(mounts(grown)[2], /^db-2 data-2 @[ac]$/);
});

Deno.test("replicas share a single copy without a network, unless the directory has no local data", () => {
  const first = plan(shop(single), [host("b")]);
  deepEqual(
    mounts(replan(shop(single), first, { scale: { db: 3 } })),
    ["db-0 data-0 @b", "db-1 data-0 @b", "db-2 data-0 @b"],
  );
  const remote = shop({ ...single, source: "nas:/export" });
  equal(new Set(plan(remote, three, { scale: { db: 3 } }).instances.map((i) => i.host)).size, 3);
});

Deno.test("a renamed user, or a user that replaces all others, gets the data of a single copy", () => {
  for (const properties of [single, { ...single, path: "/srv/data" }]) {
    for (const home of three) {
      const clout = shop(properties);
      const first = plan(clout, [home]);
      const renamed = replan(clout, first, { clout: shop(properties, { postgres: user }) });
      deepEqual([renamed.problems, mounts(renamed)], [[], [`postgres-0 data-0 @${home.id}`]]);
      const replaced = replan(clout, first, {
        clout: shop(properties, { db: user, restore: user }),
        scale: { db: 0 },
      });
      deepEqual([replaced.problems, mounts(replaced)], [[], [`restore-0 data-0 @${home.id}`]]);
    }
  }
});

Deno.test("a renamed user does not start elsewhere while the host of the single copy is down", () => {
  const clout = shop(single);
  const renamed = replan(clout, plan(clout, [host("b")]), {
    clout: shop(single, { postgres: user }),
    hosts: [host("a"), host("b", { liveness: "dead" })],
  });
  deepEqual(renamed.instances.filter(({ host }) => host === "a"), []);
  match(JSON.stringify(renamed.problems), /its data/);
});

Deno.test("a restore on another host takes all users of a single copy along", () => {
  const clout = shop(single, { db: user, reader: user });
  const restored = replan(clout, plan(clout, [host("b")]), {
    restores: [{ item: "data-0", host: "c", copy: "key", users: ["db-0"] }],
  });
  deepEqual(mounts(restored), ["db-0 data-0 @c", "reader-0 data-0 @c"]);
});

Deno.test("setting single_copy changes no user, and is refused if the data is on several hosts", () => {
  const change = { clout: shop(single), scale: { db: 2 } };
  const first = plan(shop({}), [host("b")], { scale: { db: 2 } });
  const next = replan(shop({}), first, change);
  deepEqual([next.problems, next.instances], [[], first.instances]);
  deepEqual(
    next.changes.filter(({ id }) => id.startsWith("db")).map(({ change }) => change),
    ["unchanged", "unchanged"],
  );
  const split = replan(shop({}), plan(shop({}), three, { scale: { db: 2 } }), change);
  deepEqual(split.problems.map(({ severity }) => severity), ["error"]);
  match(split.problems[0].why!, /its data is on host/);
});

const path = "/mnt/shared/uploads";
const mounting = (id, source = "nas:/shared") => ({
  ...host(id),
  shares: [{ at: "/mnt/shared", source }],
});
const hostsOf = ({ instances }) =>
  [...new Set(instances.filter(({ vertex }) => vertex === "db").map(({ host }) => host))].sort();
const threeReplicas = { scale: { db: 3 } };

Deno.test("replicas spread if all hosts have the directory on the same share", () => {
  const clout = shop({ ...single, path });
  const hosts = [mounting("a"), mounting("b")];
  const spread = plan(clout, hosts, threeReplicas);
  deepEqual(hostsOf(spread), ["a", "b"]);
  for (const other of [host("c"), mounting("c", "nas:/other")]) {
    equal(hostsOf(plan(clout, [...hosts, other], threeReplicas)).length, 1);
  }
  const grown = plan(clout, [...hosts, host("c")], {
    scale: { db: 6 },
    before: { clout, instances: spread.instances },
  });
  deepEqual(hostsOf(grown), ["a", "b"]);
});

Deno.test("the users of a shared volume run only on hosts with a share", () => {
  const clout = shop({ shared_volume: true, path });
  clout.vertexes.get("data").types.push("org.khutulun:1.1::Directory");
  deepEqual(hostsOf(plan(clout, [mounting("a"), host("b"), mounting("c")], threeReplicas)), [
    "a",
    "c",
  ]);
  match(JSON.stringify(plan(clout, three, threeReplicas).problems), /is not on a share there/);
});
