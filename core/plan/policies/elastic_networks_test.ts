import { deepEqual, equal, match, notEqual } from "node:assert/strict";
import type { JsonObject } from "../../base/mod.ts";
import type { Clout } from "../../clout/mod.ts";
import { graph, host, type NodeOptions, plan, type PolicyOptions } from "../_shop.ts";
import type { HostInventory } from "../placement/inventory.ts";
import type { ServicePlan, ServicePlanInput } from "../service/service_plan.ts";

const three = [host("a"), host("b"), host("c")];
const metadata = {
  "khutulun.follows": "host",
  "khutulun.content": "none",
  "khutulun.hosts": "one",
};

function network(properties: JsonObject = { elastic: true }): NodeOptions {
  return { type: "Network", metadata, properties };
}

/** A web server with a fixed port, a worker, and a database with a volume, on one network. */
function shop(
  nodes: Record<string, NodeOptions> = {},
  policies: Record<string, PolicyOptions> = {},
): Clout {
  return graph({
    web: { to: { network: "back", port: "http" } },
    http: { type: "Port", properties: { port: 8080 } },
    worker: { to: { network: "back" } },
    db: { to: { network: "back", directory: "rows" } },
    rows: { type: "Directory", properties: { single_copy: true } },
    back: network(),
    ...nodes,
  }, policies);
}

/** Plans a change to the service that an earlier plan deployed. */
function replan(
  [clout, { instances }]: readonly [Clout, ServicePlan],
  parts: Partial<ServicePlanInput>,
): ServicePlan {
  return plan(clout, three, { before: { clout, instances }, ...parts });
}

function hostsOf({ instances }: ServicePlan, vertex?: string): string[] {
  const wanted = instances.filter((each) =>
    each.want !== "absent" && each.vertex === (vertex ?? each.vertex)
  );
  return [...new Set(wanted.map(({ host }) => host))].sort();
}

function subnetsOf({ instances }: ServicePlan): string[] {
  const claims = instances.flatMap(({ claims }) => claims).filter(({ kind }) => kind === "subnet");
  return [...new Set(claims.map(({ key }) => key))];
}

function changed({ changes }: ServicePlan): string[] {
  return changes.filter(({ change }) => change !== "unchanged").map(({ change, id }) =>
    `${change} ${id}`
  );
}

Deno.test("the members of elastic networks share one host, also in a large cluster", () => {
  const clout = shop({ front: network(), proxy: { to: { network: "front" } } });
  for (const hosts of [three, Array.from({ length: 500 }, (_, at) => host(`h${at}`))]) {
    const planned = plan(clout, hosts);
    deepEqual([planned.problems, hostsOf(planned).length, subnetsOf(planned).length], [[], 1, 2]);
  }
});

Deno.test("scaling spreads replicas, changes no existing instance, and warns only once", () => {
  const clout = shop();
  const first = plan(clout, three);
  const grown = replan([clout, first], { scale: { web: 3 } });
  deepEqual(hostsOf(grown, "web"), ["a", "b", "c"]);
  deepEqual(changed(grown).filter((each) => !each.startsWith("create")), []);
  deepEqual(subnetsOf(grown), subnetsOf(first));
  deepEqual(grown.problems.map(({ code }) => code), ["PLAN_NETWORK_SPANS"]);
  deepEqual(replan([clout, grown], { scale: { web: 3 } }).problems, []);
  const shrunk = replan([clout, grown], { scale: { web: 1 } });
  deepEqual(hostsOf(shrunk), hostsOf(first));
  deepEqual(changed(shrunk).filter((each) => !each.startsWith("remove")), []);
});

Deno.test("Placement policies and each_host move only their own targets", () => {
  const clout = shop();
  const first = plan(clout, three);
  const other = three.find(({ id }) => id !== hostsOf(first)[0])!.id;
  const placed = replan([clout, first], {
    clout: shop({}, {
      there: { type: "Placement", targets: ["web"], properties: { hosts: [other] } },
      everywhere: { type: "Placement", targets: ["worker"], properties: { each_host: true } },
    }),
  });
  deepEqual(["web", "worker", "db"].map((each) => hostsOf(placed, each)), [
    [other],
    ["a", "b", "c"],
    hostsOf(first),
  ]);
});

Deno.test("stateless members fail over and drain together, and the database waits with its data", () => {
  const clout = shop();
  const first = plan(clout, three);
  const [home] = hostsOf(first);
  const directory = first.instances.find(({ id }) => id === "rows-0")!;
  for (const state of [{ liveness: "dead" }, { isDraining: true }] as const) {
    const moved = replan([clout, first], {
      hosts: three.map((each) => each.id === home ? { ...each, ...state } : each),
      held: [{ directory, host: home, users: ["db-0"] }],
      isAsBefore: true,
    });
    deepEqual(hostsOf(moved, "db"), [home]);
    notEqual(hostsOf(moved, "web")[0], home);
    deepEqual(hostsOf(moved, "worker"), hostsOf(moved, "web"));
    deepEqual(subnetsOf(moved), subnetsOf(first));
  }
});

Deno.test("replicas and nodes that share a volume get one directory on one host", () => {
  for (const properties of [{}, { path: "/srv/rows" }] as JsonObject[]) {
    const clout = shop({
      rows: { type: "Directory", properties: { ...properties, single_copy: true } },
      worker: { to: { network: "back", directory: "rows" } },
    });
    const first = plan(clout, three);
    const grown = replan([clout, first], { scale: { worker: 3 } });
    deepEqual(changed(grown), ["create worker-1", "create worker-2"]);
    deepEqual([grown.problems, hostsOf(grown)], [[], hostsOf(first)]);
  }
  const clout = shop({ web: { to: { network: "back", port: "http", directory: "rows" } } });
  const [{ why, fix }] = plan(clout, three, { scale: { web: 2 } }).problems;
  match(why!, /both need tcp port 8080, and the users of directory "rows" share its data/);
  match(fix!, /content: shared/);
});

Deno.test("a network that cannot span hosts keeps replicas together, and a refusal names the network, the reason and the fix", () => {
  const rootless = three.map((each): HostInventory => ({ ...each, noOverlay: "mode" }));
  const withArgument = (word: string) =>
    shop({ db: { to: { network: "back" }, properties: { podman_arguments: [word] } } });
  const cases: [Clout, Partial<ServicePlanInput>, RegExp, RegExp][] = [
    [shop({ back: network({}) }), {}, /keeps its containers on one host/, /"elastic: true"/],
    [shop(), { hosts: rootless }, /does not run as root/, /^Install the agent as root/],
    [shop(), { isConfined: true }, /namespace is confined/, /not confined/],
    [shop({ back: network({ elastic: true, subnet: "10.1.0.0/24" }) }), {}, /\/20/, /larger/],
    [
      shop({ plain: network({}), db: { to: { network: ["back", "plain"] } } }),
      {},
      /"db" is also on the single-host network "plain"/,
      /"elastic: true"/,
    ],
    [withArgument("--ip=10.1.0.5"), {}, /"db" has a fixed IP address/, /use its name/],
    [withArgument("--network=proxy"), {}, /does not manage/, /^Remove that network/],
  ];
  for (const [clout, parts, reason, way] of cases) {
    const together = plan(clout, three, { ...parts, scale: { worker: 3 } });
    deepEqual([together.problems, hostsOf(together).length], [[], 1]);
    const [{ code, why, fix }] = plan(clout, three, { ...parts, scale: { web: 3 } }).problems;
    equal(code, "PLAN_REFUSED");
    match(why!, /"http-0" and "http-1" both need tcp port 8080, and network "back"/);
    match(why!, reason);
    match(fix!, way);
  }
});

Deno.test("members avoid a host that cannot join the overlay", () => {
  const hosts = [host("a", { noOverlay: "version" }), host("b"), host("c")];
  deepEqual(hostsOf(plan(shop(), hosts, { scale: { worker: 3 } })), ["b", "c"]);
  const [{ why }] = plan(shop(), hosts, { scale: { web: 3 } }).problems;
  match(why!, /"a": it cannot join network "back", because its agent is too old/);
});

Deno.test("the subnet avoids routes and other services' subnets, and then never changes", () => {
  const clout = shop();
  const first = plan(clout, three);
  const [key] = subnetsOf(first);
  const claim = { kind: "subnet", key, namespace: "default", service: "blog", instance: "net-0" };
  const claimed = [host("a", { claims: [claim] }), host("b")];
  notEqual(subnetsOf(plan(clout, claimed))[0], key);
  const routed = three.map((each) => ({ ...each, routes: ["10.0.0.0/8"] }));
  match(subnetsOf(plan(clout, routed))[0], /^172\./);
  deepEqual(subnetsOf(replan([clout, first], { hosts: routed, scale: { web: 3 } })), [key]);
  const given = shop({ back: network({ elastic: true, subnet: "10.78.0.0/16" }) });
  deepEqual(subnetsOf(plan(given, three)), ["10.78.0.0/16"]);
});

Deno.test("scaling and failover avoid a host that already uses the network's subnet", () => {
  const clout = shop({ back: network({ elastic: true, subnet: "172.20.0.0/16" }) });
  const first = plan(clout, [host("a")]);
  const claim = {
    kind: "subnet",
    key: "172.20.0.0/16",
    namespace: "default",
    service: "blog",
    instance: "net-0",
  };
  const cases: [Partial<HostInventory>, RegExp][] = [
    [{ claims: [claim] }, /overlaps subnet 172.20.0.0\/16 of service "blog"/],
    [{ routes: ["172.20.5.0/24"] }, /overlaps the host's route to 172.20.5.0\/24/],
  ];
  for (const [parts, reason] of cases) {
    for (const [taken, free] of [["b", "c"], ["c", "b"]]) {
      const others = [host(taken, parts), host(free, { routes: [] })];
      const hosts = [host("a", parts), ...others];
      deepEqual(hostsOf(replan([clout, first], { hosts, scale: { worker: 3 } })), ["a", free]);
      const down = [host("a", { liveness: "dead" }), ...others];
      deepEqual(hostsOf(replan([clout, first], { hosts: down, isAsBefore: true })), [free]);
      const [{ why, fix }] = replan([clout, first], { hosts, scale: { web: 3 } }).problems;
      match(why!, reason);
      match(fix!, /network "back" another subnet/);
    }
  }
});

Deno.test("the network's own former bridge and a route of all hosts exclude no host", () => {
  const clout = shop({ back: network({ elastic: true, subnet: "172.20.0.0/16" }) });
  const hosts = [
    host("a", { routes: ["172.16.0.0/12", "172.20.0.0/16"] }),
    host("b", { routes: ["172.16.0.0/12"] }),
  ];
  deepEqual(hostsOf(plan(clout, hosts, { scale: { web: 2 } })), ["a", "b"]);
});

Deno.test("a plain network is converted by a template change, but not by an agent upgrade", () => {
  const plain = shop({ back: network({}) });
  equal(subnetsOf(replan([plain, plan(plain, three)], { clout: shop() })).length, 1);
  const clout = shop();
  const old = plan(clout, three.map((each) => ({ ...each, noOverlay: "version" })));
  deepEqual(changed(replan([clout, old], {})), []);
  match(replan([clout, old], { scale: { web: 2 } }).problems[0].fix!, /^Rename node "back"/);
});
