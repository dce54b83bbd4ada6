import { deepEqual, equal, match, ok } from "node:assert/strict";
import type { Clout } from "../../clout/mod.ts";
import { graph, host, type NodeOptions, plan, summarize } from "../_shop.ts";
import type { HeldData } from "./held_data.ts";
import type { Instance } from "./instance.ts";
import type { HostInventory } from "../placement/inventory.ts";
import type { ServicePlan, ServicePlanInput } from "../service/service_plan.ts";
import { boundToHost } from "../service/data_problems.ts";

const three = [host("a"), host("b"), host("c")];

function shop(count = 3, data: NodeOptions = {}, others: Record<string, NodeOptions> = {}): Clout {
  return graph({
    db: { to: { directory: "data" } },
    data: { type: "Directory", ...data },
    ...others,
  }, { many: { type: "Redundancy", targets: ["db"], properties: { min: 1, max: count } } });
}

/** Returns the data that hosts report after the instances have started and written to their directories. */
function heldAfter({ instances }: Pick<ServicePlan, "instances">, of = "db"): HeldData[] {
  return instances.filter(({ vertex, want }) => vertex === "data" && want !== "absent").map((
    each,
  ) => ({
    directory: each,
    host: each.host,
    users: instances.filter((user) =>
      user.vertex === of && user.host === each.host &&
      (user.links?.["directory.0"] ?? `data-${user.index}`) === each.id
    ).map(({ id }) => id),
  }));
}

function places({ instances }: Pick<ServicePlan, "instances">): Record<string, string> {
  return Object.fromEntries(
    instances.filter(({ want }) => want !== "absent").map(({ id, host, stranded }) => [
      id,
      stranded ? `${host}!` : host,
    ]),
  );
}

function next(
  before: { readonly clout: Clout; readonly instances: readonly Instance[] },
  hosts: readonly HostInventory[],
  { now = before.clout, ...parts }: Partial<ServicePlanInput> & { readonly now?: Clout } = {},
): ServicePlan {
  return plan(now, hosts, { before, held: heldAfter(before), isAsBefore: true, ...parts });
}

const clout = shop();
const first = { clout, instances: plan(clout, three).instances };
const hostOf = (id: string) => first.instances.find((each) => each.id === id)!.host;
const without = (id: string, parts: Partial<HostInventory>) =>
  three.map((each) => each.id === id ? { ...each, ...parts } : each);

Deno.test("planService() makes an instance wait for the host with its data, and leaves other instances running", () => {
  const down = hostOf("db-1");
  const after = next(first, without(down, { liveness: "dead" }));
  deepEqual(places(after), {
    ...places(first),
    "db-1": `${down}!`,
    "data-1": `${down}!`,
  });
  const [found] = after.problems;
  deepEqual([found.code, found.severity, found.where], [
    "PLAN_DATA_STAYS",
    "warning",
    { host: down, subject: "db-1" },
  ]);
  equal(found.what, `Instance "db-1" waits for host "${down}", which has its data`);
  match(found.fix!, /data restore shop data-1 --empty --to HOST/);
  match(found.fix!, /"content" of node "data" to "scratch"/);
});

Deno.test("boundToHost() mentions a drain only if the host is being drained", () => {
  const held = [{ host: "a", directory: { id: "data-0", vertex: "data" } }] as never;
  const why = (parts: Partial<HostInventory>) =>
    boundToHost({ namespace: "default", service: "shop" }, "db-0", { ...three[0], ...parts }, held)
      .why!;
  match(why({ isDraining: true }), /is being drained/);
  match(why({ liveness: "suspect" }), /does not respond/);
  match(why({}), /no longer meets/);
});

Deno.test("planService() keeps waiting for a lost or departed host that has the instance's data", () => {
  const down = hostOf("db-1");
  const lost = next(first, without(down, { liveness: "dead", isLost: true }));
  equal(places(lost)["db-1"], `${down}!`);
  const removed = next(first, three.filter(({ id }) => id !== down));
  equal(places(removed)["db-1"], `${down}!`);
  match(removed.problems[0].why!, /has left the cluster/);
});

Deno.test("planService() moves an instance that has never started, or whose directory is scratch or shared", () => {
  const down = hostOf("db-1");
  const hosts = without(down, { liveness: "dead" });
  const fresh = next(first, hosts, { held: heldAfter(first).filter((each) => each.host !== down) });
  ok(places(fresh)["db-1"] !== down && !places(fresh)["db-1"].endsWith("!"));
  deepEqual(fresh.problems, []);
  for (const content of ["scratch", "shared"]) {
    const clout = shop(3, { properties: { content } });
    const moved = next({ clout, instances: first.instances }, hosts);
    ok(!Object.values(places(moved)).some((each) => each.startsWith(down)), content);
  }
});

Deno.test("planService() treats a directory with a template-defined content value as data", () => {
  const down = hostOf("db-1");
  for (const content of [["index.html"], "<h1>Shop</h1>", 3, { scratch: true }]) {
    const clout = shop(3, { properties: { content } });
    const after = next({ clout, instances: first.instances }, without(down, { liveness: "dead" }));
    equal(places(after)["db-1"], `${down}!`);
  }
});

Deno.test("planService() keeps an instance with data on a draining host, and explains how to move it", () => {
  const drained = hostOf("db-0");
  const after = next(first, without(drained, { isDraining: true }));
  equal(places(after)["db-0"], drained);
  match(after.problems[0].what, /stays on host/);
  match(
    after.problems[0].fix!,
    /khutulun service move shop db-0\nTo move all instances with their data: khutulun host drain \w+ --with-data/,
  );
});

Deno.test("planService() retains data after a scale-down, and returns the instance to its data after a scale-up", () => {
  const two = next(first, three, { now: clout, scale: { db: 2 } });
  const rests = two.instances.filter(({ want }) => want === "absent");
  deepEqual(rests.map(({ id, rests = false }) => [id, rests]), [["data-2", true], ["db-2", false]]);
  // The host has completed the removal and still reports the data.
  const before = { clout, instances: two.instances.filter(({ want }) => want !== "absent") };
  const held = heldAfter(first);
  const again = next(before, three, { held, scale: { db: 3 } });
  deepEqual(places(again), places(first));
  const down = hostOf("db-2");
  const waiting = next(before, without(down, { liveness: "dead" }), { held, scale: { db: 3 } });
  equal(places(waiting)["db-2"], `${down}!`, "also where that host is down by then");
  ok(waiting.instances.find(({ id }) => id === "data-2")!.epoch > 1);
});

Deno.test("planService() keeps a pending restore if the instance is scaled down in the meantime", () => {
  const restores = "moved 0123456789ab";
  const brought = first.instances.map((each) =>
    each.id === "data-2" ? { ...each, restores } : each
  );
  const data = ({ instances }: ServicePlan) => instances.find(({ id }) => id === "data-2")!;
  const two = next({ clout, instances: brought }, three, { scale: { db: 2 } });
  deepEqual([data(two).want, data(two).rests, data(two).restores], ["absent", true, restores]);
  const again = next({ clout, instances: two.instances }, three, {
    held: heldAfter(first),
    scale: { db: 3 },
  });
  deepEqual([data(again).want, data(again).host, data(again).restores], [
    "running",
    hostOf("db-2"),
    restores,
  ]);
  const deleted = plan(undefined, three, { before: { clout, instances: two.instances } });
  equal(data(deleted).restores, undefined);
});

Deno.test("planService() removes retained data if no node can use it any more", () => {
  const before = { clout, instances: first.instances.filter(({ index }) => index < 2) };
  const held = heldAfter(first);
  const at = hostOf("db-2");
  const kept = next(before, three, { held, scale: { db: 2 } });
  ok(!kept.instances.some(({ id }) => id === "data-2"));
  const gone = plan(graph({ db: {} }), three, { before, held });
  ok(summarize(gone).includes(`remove data-2 @${at}`));
  const deleted = plan(undefined, three, { before, held });
  const tombstone = deleted.instances.find(({ id }) => id === "data-2")!;
  deepEqual([tombstone.want, tombstone.host, tombstone.epoch, tombstone.rests], [
    "absent",
    at,
    2,
    undefined,
  ]);
  // The host was down and has seen neither the scale-down nor the deletion.
  const unheard = next(first, three, { scale: { db: 2 } });
  const both = plan(undefined, three, { before: { clout, instances: unheard.instances }, held });
  const [last] = both.instances.filter(({ id }) => id === "data-2");
  deepEqual([last.want, last.epoch, last.rests], ["absent", 2, undefined]);
});

Deno.test("planService() makes a deletion wait for dead hosts that have data, including retained data", () => {
  const before = { clout, instances: first.instances.filter(({ index }) => index < 2) };
  const held = heldAfter(first);
  const at = hostOf("db-2");
  const epochIn = (wanted: Clout | undefined, parts: Partial<HostInventory>, removed = 0) =>
    plan(wanted, without(at, parts), {
      before,
      held,
      removed: [{ id: "data-2", host: at, epoch: removed }],
    }).instances.find(({ id }) => id === "data-2")?.epoch;
  equal(epochIn(undefined, { liveness: "dead" }), 2);
  equal(epochIn(undefined, { liveness: "dead" }, 2), 3, "it has told that data came to rest");
  equal(epochIn(undefined, { liveness: "dead", isLost: true }), undefined);
  equal(epochIn(undefined, { liveness: "left" }), undefined);
  equal(epochIn(graph({ db: {} }), { liveness: "dead" }), undefined, "it sees to it itself");
});

Deno.test("planService() gives each replica its own directory, even on the same host", () => {
  const { instances } = plan(clout, [host("a")]);
  deepEqual(
    instances.map(({ id, links }) => [id, links]),
    ["data-0", "data-1", "data-2", "db-0", "db-1", "db-2"].map((id) => [id, undefined]),
  );
  const fixed = plan(shop(3, { properties: { path: "/srv/db" } }), [host("a")]);
  deepEqual(fixed.instances.map(({ id }) => id), ["data-0", "db-0", "db-1", "db-2"]);
});

Deno.test("planService() keeps existing directories that are shared or have another index than the instance that uses them", () => {
  const instance = (id: string, vertex: string, index: number, on = "a") => ({
    ...first.instances.find((each) => each.id === `${vertex}-0`)!,
    id,
    vertex,
    index,
    host: on,
  });
  const shared = {
    clout,
    instances: [
      instance("data-0", "data", 0),
      instance("db-0", "db", 0),
      instance("db-1", "db", 1),
    ],
  };
  const two = next(shared, [host("a")], { scale: { db: 2 }, held: [] });
  deepEqual(two.changes.map(({ id, change }) => `${change} ${id}`), [
    "unchanged data-0",
    "unchanged db-0",
    "unchanged db-1",
  ]);
  const three = next(shared, [host("a")], { scale: { db: 3 }, held: [] });
  deepEqual(three.changes.filter(({ change }) => change !== "unchanged").map(({ id }) => id), [
    "data-2",
    "db-2",
  ]);
  equal(three.instances.find(({ id }) => id === "db-1")!.links?.["directory.0"], "data-0");
});

Deno.test("planService() uses the newest data if several hosts have data for an instance", () => {
  const [old] = heldAfter(first).filter(({ users }) => users.includes("db-0"));
  const other = three.find(({ id }) => id !== old.host)!.id;
  const newer = { ...old, host: other, directory: { ...old.directory, epoch: 4 } };
  const after = next(first, three, { held: [newer, ...heldAfter(first)] });
  equal(places(after)["db-0"], other);
});

Deno.test("planService() refuses to put instances on one host if their data is on different hosts", () => {
  const now = graph({
    db: { to: { directory: "data" } },
    data: { type: "Directory" },
  }, {
    many: { type: "Redundancy", targets: ["db"], properties: { min: 3 } },
    one: { type: "Placement", targets: ["db"], properties: { hosts: [hostOf("db-0")] } },
  });
  const { problems } = next(first, three, { now, isAsBefore: false });
  deepEqual([...new Set(problems.map(({ code }) => code))], ["PLAN_REFUSED"]);
  match(problems[0].why!, /its data is on host/);
});

Deno.test("planService() does not bind an instance to a host because it uses a package", () => {
  const metadata = { "khutulun.follows": "host", "khutulun.content": "none" };
  const clout = shop(1, { metadata });
  const before = { clout, instances: plan(clout, three).instances };
  const down = before.instances.find(({ id }) => id === "db-0")!.host;
  const { db, others } = Object.groupBy(
    next(before, without(down, { liveness: "dead" })).instances.filter(({ want }) =>
      want !== "absent"
    ),
    ({ vertex }) => vertex === "db" ? "db" : "others",
  );
  ok(db![0].host !== down);
  equal(others![0].host, db![0].host);
});

Deno.test("planService() binds an instance to a mounted local disk, but not to a network file system", () => {
  const moves = (properties: NodeOptions["properties"], type = "Directory") => {
    const metadata = { "khutulun.follows": "host" };
    const clout = shop(1, { type, metadata, properties });
    const before = { clout, instances: plan(clout, three).instances };
    const home = before.instances.find(({ id }) => id === "db-0")!.host;
    const hosts = three.map((each) =>
      each.id === home ? { ...each, liveness: "dead" } as const : each
    );
    return places(next(before, hosts))["db-0"] !== `${home}!`;
  };
  equal(moves({ path: "/srv/db", source: "/dev/sdb1", filesystem: "ext4" }), false);
  equal(moves({ path: "/srv/db", source: "nas:/db" }), true);
  equal(moves({ path: "/srv/db", source: "//nas/db", filesystem: "cifs" }), true);
  // mount(8) calls this type glusterfs, and /proc/self/mountinfo calls it fuse.glusterfs.
  equal(moves({ path: "/srv/db", source: "nas:/db", filesystem: "glusterfs" }), true);
  equal(moves({ path: "/srv/db", source: "tmpfs", filesystem: "tmpfs" }), true);
  // A template-defined type may use `source` with another meaning.
  equal(moves({ path: "/srv/db", source: "https://example.org/db" }), false);
  equal(moves({ path: "/srv/db", source: "backup:/srv/db" }, "Checkout"), false);
  equal(moves({ path: "/srv/db", source: "nas:/db", filesystem: "nfs" }, "Checkout"), true);
});

Deno.test("planService() suggests uncordoning the host that has the data of a new replica", () => {
  const at = hostOf("db-1");
  const fewer = next(first, three, { scale: { db: 1 } });
  const hosts = without(at, { isCordoned: true });
  const { problems } = next({ clout, instances: fewer.instances }, hosts, {
    scale: { db: 3 },
    held: heldAfter(first),
    isAsBefore: false,
  });
  deepEqual(problems.map(({ code }) => code), ["PLAN_REFUSED"]);
  equal(problems[0].fix, `Uncordon host "${at}" (khutulun host uncordon ${at})`);
});
