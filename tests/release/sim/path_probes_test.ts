/** The probes of the packet path, with the real plugins and an administrator's rules. */
import { deepEqual, equal, match } from "node:assert/strict";
import { PathFaults } from "../../../core/agent/services/path/path_faults.ts";
import { fail } from "../../../core/base/mod.ts";
import { changeDocument, openStore } from "../../../core/store/mod.ts";
import { SimWorld } from "../../laws/sim/sim_world.ts";

const limitMs = 30_000;
const [h1, h2, h3] = ["10.0.0.1", "10.0.0.2", "10.0.0.3"];

function container(host, more = {}) {
  return {
    image: "localhost/witness:0",
    command: ["witness", "web", "0", "tcp:http=80"],
    restart: "always",
    deploy: { placement: { constraints: [`node.hostname == ${host}`] } },
    ...more,
  };
}

const shop = { web: container("h2", { ports: ["8080:80"] }), db: container("h3") };

function processes({ port = "", hasClient = false }) {
  return `tosca_definitions_version: tosca_2_0
imports: [{ profile: "org.khutulun:1.1" }]
service_template:
  node_templates:
    http: { type: Port, properties: { port: 8090, ${port} } }
    server:
      type: Process
      properties: { command: [witness, server, "0", "tcp:http=8090"] }
      requirements: [{ port: http }]
    client:
      type: Process
      properties: { command: [witness, client, "0"] }
      requirements: [${hasClient ? "{ connection: server }" : ""}]
  policies:
    - server: { type: Placement, targets: [server], properties: { hosts: [h2] } }
    - client: { type: Placement, targets: [client], properties: { hosts: [h1] } }
`;
}

/** Deploys compose services or a template as "shop". */
function withShop(source, test, before = (_paths) => {}) {
  return SimWorld.with(async (world) => {
    const run = async (line) => (await world.khutulun(line.split(" "))).stdout;
    const isTemplate = typeof source === "string";
    const file = isTemplate ? "service.yaml" : "compose.yaml";
    await world.writeFolder("p", {
      [file]: isTemplate ? source : JSON.stringify({ services: source }),
    });
    before(world.packetPaths);
    const deployed = await world.khutulun(["service", "deploy", "shop", `p/${file}`]);
    equal(deployed.code, 0, deployed.stderr);
    await world.sleep(limitMs);
    const faults = async () =>
      JSON.parse(await run("cluster status -o json")).causes.filter(({ kind }) => kind === "path")
        .map(({ title, reason }) => `${title}: ${reason}`).sort();
    const faultsAfterLimit = async () => (await world.sleep(limitMs), await faults());
    deepEqual(await faults(), []);
    await test({ world, paths: world.packetPaths, run, faults, faultsAfterLimit });
  });
}

for (
  const [name, source, block, expected] of [
    [
      "a dropped port",
      shop,
      (paths) => paths.rules.push(({ to }) => to.port === 8080 ? "silent" : undefined),
      ['Clients cannot reach host "h2": A connection from host "h3" to port 8080 gets no answer'],
    ],
    [
      "a port that only podman's reservation socket answers",
      shop,
      (paths) => paths.unredirected.add(h2),
      ['Clients cannot reach host "h2": A connection from host "h3" to port 8080 does not reach the container'],
    ],
    [
      "a blocked DNS server",
      shop,
      (paths) =>
        paths.rules.push(({ protocol, sender }) =>
          protocol === "dns" && sender === h3 ? "rejected" : undefined
        ),
      ['Containers on host "h3" cannot resolve names: A query to the DNS server of their network, at UDP port 53 of the host, is rejected'],
    ],
    [
      "a blocked overlay",
      shop,
      (paths) =>
        paths.rules.push(({ sender, to }) => to.port === 9 && sender === h2 ? "silent" : undefined),
      ['Containers on host "h2" cannot reach containers on host "h3": A connection between two members of a network gets no answer'],
    ],
    [
      "a reset between two connected processes",
      processes({ hasClient: true }),
      (paths) => paths.rules.push(({ sender }) => sender === h1 ? "closed" : undefined),
      ['Programs on host "h1" cannot reach their servers on host "h2": A connection to port 8090 is refused'],
    ],
    [
      "a reset of all connections to a port, also from its own host",
      processes({ port: "open_to: [all]" }),
      (paths) => paths.rules.push(({ to }) => to.port === 8090 ? "closed" : undefined),
      ['Clients cannot reach host "h2": A connection from host "h3" to port 8090 is refused'],
    ],
    [
      "a port without open_to that has worked before",
      processes({}),
      (paths) => paths.rules.push(({ sender }) => sender !== h2 ? "rejected" : undefined),
      ['Clients cannot reach host "h2": A connection from host "h3" to port 8090 is rejected'],
    ],
  ]
) {
  Deno.test(`${name} makes the service degraded within the limit, and restarts nothing`, () =>
    withShop(source, async ({ world, paths, run, faultsAfterLimit }) => {
      const phase = async () => JSON.parse(await run("service list -o json"))[0].phase;
      const programs = await world.witnesses();
      block(paths);
      deepEqual(await faultsAfterLimit(), [`${expected}. This affects shop`]);
      equal(await phase(), "degraded");
      match(world.pathFaults().join(), /service: shop/);
      paths.rules = [];
      paths.unredirected.clear();
      deepEqual(await faultsAfterLimit(), []);
      equal(await phase(), "ready");
      deepEqual(await world.witnesses(), programs);
    }));
}

Deno.test("a port is probed only from the hosts that open_to admits", async () => {
  for (const [clients, expected] of [["", []], [`"${h1}/32"`, [h1]], ["cluster", [h3]]]) {
    const senders = new Set();
    await withShop(processes({ port: `open_to: [${clients}]` }), () => {}, (paths) => {
      paths.onPacket = ({ sender }) => senders.add(sender);
    });
    deepEqual([...senders], expected);
  }
});

Deno.test("a port that the administrator's firewall has always closed is only a warning", () =>
  withShop(processes({}), async ({ world }) => {
    const findings = await world.cluster.clock.run(world.cluster.agent("h2").handlers.doctor());
    deepEqual(findings.filter(({ check }) => check === "packet path").map((it) => it.status), [
      "warning",
    ]);
  }, (paths) => paths.rules.push(({ sender }) => sender !== h2 ? "silent" : undefined)));

Deno.test("a fault lasts through an agent's restart, and a port is still known to have worked after a reboot", () =>
  withShop(processes({}), async ({ world, paths, faults, faultsAfterLimit }) => {
    paths.rules.push(({ sender }) => sender !== h2 ? "silent" : undefined);
    await world.reboot("h2", "reboot");
    equal((await faultsAfterLimit()).length, 1);
    await world.cluster.stopAgent("h2", { isRestart: true });
    await world.cluster.startAgent("h2");
    for (let second = 0; second < 20; second += 2) {
      await world.sleep(2_000);
      equal((await faults()).length, 1, `after ${second} s`);
    }
  }));

Deno.test("a port that has worked is still required on another host, and with another number", () =>
  withShop(processes({}), async ({ world, paths, run, faultsAfterLimit }) => {
    paths.rules.push(({ sender, to }) => to.host === h3 && sender !== h3 ? "silent" : undefined);
    const moved = processes({}).replace("hosts: [h2]", "hosts: [h3]").replaceAll("8090", "8091");
    await world.writeFolder("p", { "service.yaml": moved });
    await run("service deploy shop p/service.yaml");
    match((await faultsAfterLimit()).join(), /^Clients cannot reach host "h3".* port 8091/);
  }));

Deno.test("a fault is recorded again if the state has lost it, and comes after a known cause", () =>
  withShop(shop, async ({ world, paths, run, faultsAfterLimit }) => {
    paths.unredirected.add(h2);
    equal((await faultsAfterLimit()).length, 1);
    const known = { kind: "path", host: "h3", title: "Known", why: "A setting", since: "" };
    const services = [{ namespace: "default", service: "shop" }];
    const { ports } = world.cluster.of("h1").host.ports();
    const writer = { host: "h1", boot: "test" };
    const store = await world.cluster.clock.run(openStore({ ...ports, root: "/state", writer }));
    const failures = store.maintenance.failures();
    await world.cluster.clock.run(
      changeDocument(failures, () => ({ failures: { "path h3 drift": { ...known, services } } })),
    );
    await world.sleep(300_000);
    const [{ causes }] = JSON.parse(await run("service list -o json"));
    deepEqual(causes.map(({ title }) => title), ["Known", 'Clients cannot reach host "h2"']);
  }));

Deno.test("a known cause replaces the failed probes to and from its host", () =>
  withShop(shop, async ({ world, paths, faults, faultsAfterLimit }) => {
    paths.rules.push(({ to }) => [9, 8080].includes(to.port) ? "silent" : undefined);
    equal((await faultsAfterLimit()).length, 3);
    const { ports } = world.cluster.of("h1").host.ports();
    const writer = { host: "h1", boot: "test" };
    const store = await world.cluster.clock.run(openStore({ ...ports, root: "/state", writer }));
    const services = [{ namespace: "default", service: "shop" }];
    await world.cluster.clock.run(
      new PathFaults({ clock: ports.clock, host: "h2", store })
        .report("test", [{ id: "forward", title: "Known", why: "A setting", services }]),
    );
    await world.sleep(5_000);
    deepEqual(await faults(), ["Known: A setting. This affects shop"]);
  }));

Deno.test("the fault of one witness is not the fault of the probed host", () =>
  withShop(processes({ port: "open_to: [all]" }), async ({ paths, faultsAfterLimit }) => {
    paths.rules.push(({ sender }) => sender === h3 ? "silent" : undefined);
    deepEqual(await faultsAfterLimit(), []);
  }));

Deno.test("a program that does not listen is no fault of the path, but doctor warns", () =>
  withShop(
    processes({ port: "open_to: [all]", hasClient: true }).replace("=8090", "=1"),
    async ({ world, faultsAfterLimit }) => {
      deepEqual(await faultsAfterLimit(), []);
      const findings = await world.cluster.clock.run(world.cluster.agent("h2").handlers.doctor());
      const { message, status } = findings.find(({ check }) => check === "packet path");
      match(`${status} ${message}`, /^warning No program listens on port 8090/);
    },
  ));

Deno.test("doctor expects no listener on the port for ACME challenges", () =>
  withShop(
    processes({}).replace("=8090", "=1").replace(
      "[{ port: http }]",
      "[{ port: http }, { certificate: tls }]",
    )
      .replace(
        "    server:",
        "    tls: { type: Certificate, properties: { for_sites: true, challenge_port: 8090 } }\n    server:",
      )
      .replace("{ command: [witness, server", "{ serves_sites: true, command: [witness, server"),
    async ({ world, faultsAfterLimit }) => {
      deepEqual(await faultsAfterLimit(), []);
      const findings = await world.cluster.clock.run(world.cluster.agent("h2").handlers.doctor());
      deepEqual(findings.filter(({ check }) => check === "packet path"), []);
    },
  ));

Deno.test("a host that loses power causes no fault on the other hosts", () =>
  withShop(shop, async ({ world, paths, faults }) => {
    paths.rules.push(({ to }) => to.host === h3 ? "silent" : undefined);
    await world.cluster.powerOff("h3");
    for (let second = 0; second < 30; second++) {
      await world.sleep(1_000);
      deepEqual(await faults(), []);
    }
  }));

Deno.test("a running host that no other host can reach reports that", () =>
  withShop(processes({ port: "open_to: [all]" }), async ({ world, paths, faultsAfterLimit }) => {
    paths.rules.push(({ sender, to }) =>
      (sender === h2) !== (to.host === h2) ? "silent" : undefined
    );
    world.cluster.cut(h2);
    match(
      (await faultsAfterLimit()).join(),
      /^Clients cannot reach host "h2": The host cannot connect/,
    );
  }));

Deno.test("a host whose peers are older agents probes itself from a separate namespace", () =>
  withShop(shop, async ({ world, paths, faultsAfterLimit }) => {
    for (const host of ["h1", "h3"]) {
      world.cluster.agent(host).peer.upkeep = () =>
        fail("API_BAD_REQUEST", { what: "Unknown request" });
    }
    deepEqual(await faultsAfterLimit(), []);
    paths.rules.push(({ from }) => from === "outside" ? "silent" : undefined);
    match((await faultsAfterLimit()).join(), /from a separate network namespace to port 8080/);
  }));

Deno.test("connections that wait at the reservation of a container's TCP port are reset", () =>
  withShop(
    { web: container("h2", { ports: ["5514:5514/udp", "8080:80"] }) },
    async ({ world, paths }) => {
      const reset = new Set();
      paths.onReset = (ports) => reset.add(ports.join());
      await world.sleep(limitMs);
      deepEqual([...reset], ["8080"]);
    },
  ));

Deno.test("all UDP flows to a port are deleted once after its container has started", () =>
  withShop(
    { web: container("h2", { ports: ["5514:5514/udp"] }) },
    async ({ world, paths, run }) => {
      const deleted = [];
      paths.onDelete = (ports, which) => deleted.push(`${which} ${ports}`);
      await world.sleep(limitMs);
      deepEqual([...new Set(deleted)], ["unanswered 5514"]);
      await run("service restart shop");
      await world.sleep(limitMs);
      equal(deleted.filter((each) => each === "all 5514").length, 1);
    },
  ));
