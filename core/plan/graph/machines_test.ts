import assert from "node:assert/strict";
import { jsonToClout } from "../../clout/mod.ts";
import { host, plan } from "../_shop.ts";

const profile = "org.oasis-open.simple:2.0::";
const follows = { "khutulun.follows": "target" };
const hostedOn = [`${profile}HostedOn`, "org.khutulun:1.0::Dependency"];

/** Returns a service with software on one Compute node that has the given capabilities. */
function service(capabilities: Record<string, Record<string, string | number>>) {
  const lineage = [`${profile}Root`, "org.khutulun:1.0::Software"];
  const node = { index: 0, count: 1 };
  return jsonToClout({
    format: 1,
    vertexes: [{
      ...node,
      id: "server",
      name: "server",
      types: [`${profile}Compute`, `${profile}Abstract.Compute`, ...lineage],
      capabilities: Object.fromEntries(
        Object.entries(capabilities).map(([name, properties]) => [name, { types: [], properties }]),
      ),
    }, {
      ...node,
      id: "shop",
      name: "shop",
      types: [`${profile}SoftwareComponent`, ...lineage],
      edges: [{
        ...{ name: "host", index: 0, types: hostedOn, metadata: follows },
        ...{ target: "server", capability: "host" },
      }],
    }],
  });
}

const hosts = [
  host("small", {
    capacity: { cpus: 1 },
    machine: { architecture: "x86_64", distributions: ["debian"], version: "13" },
  }),
  host("large", {
    capacity: { cpus: 8 },
    machine: { architecture: "aarch64", distributions: ["ubuntu", "debian"], version: "24.04" },
  }),
];

/** Returns the software's host, or the reason why the software cannot be placed. */
function placeOf(capabilities: Parameters<typeof service>[0]): string | undefined {
  const { instances, problems } = plan(service(capabilities), hosts);
  const refused = problems.find(({ code }) => code === "PLAN_REFUSED");
  return refused?.why ?? instances.find(({ vertex }) => vertex === "shop")?.host;
}

Deno.test("software is placed on a host that matches its Compute node", () => {
  assert.equal(placeOf({ host: { num_cpus: 2 } }), "large");
  assert.equal(placeOf({ os: { architecture: "arm64" } }), "large");
  assert.equal(placeOf({ os: { architecture: "amd64", distribution: "Debian" } }), "small");
  assert.equal(placeOf({ os: { type: "linux", version: "13.0" } }), "small");
  assert.equal(placeOf({ os: { version: "24.04" } }), "large");
  assert.equal(
    placeOf({ os: { type: "windows" } }),
    'Hosts "small", "large": node "server" wants the operating system "windows", but the host has "linux"',
  );
});

Deno.test("a plan warns about software without scripts, and about Compute properties that have no effect", () => {
  const { problems } = plan(
    service({ host: { disk_size: 9 }, scalable: { max_instances: 2 } }),
    hosts,
  );
  assert.deepEqual(problems.map(({ code, what }) => `${code}: ${what}`), [
    'PLAN_NOT_MADE: "disk_size" and "max_instances" of node "server" will have no effect',
    'PLAN_NOT_MADE: Node "shop" has no effect',
  ]);
});
