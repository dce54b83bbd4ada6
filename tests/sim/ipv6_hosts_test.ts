/** Containers and IPv6: a service works, or the plan or the status names IPv6 as the cause. */
import { deepEqual, doesNotMatch, equal, match } from "node:assert/strict";
import { SimWorld } from "../laws/sim/sim_world.ts";

function compose(more) {
  const web = {
    image: "localhost/witness:0",
    command: ["witness", "web", "0", "tcp:http=80"],
    deploy: { placement: { constraints: ["node.hostname == h3"] } },
    ...more,
  };
  return { "compose.yaml": JSON.stringify({ services: { web } }) };
}

function template({ host = "", port = "", server = "", network = "", client = "" }) {
  const joined = network && "{ network: net },";
  return {
    "service.yaml": `tosca_definitions_version: tosca_2_0
imports: [{ profile: "org.khutulun:1.1" }]
service_template:
  node_templates:
    http: { type: Port, properties: { port: 8090, ${port} } }
    ${network && `net: { type: Network, properties: { ${network} } }`}
    server:
      type: Container
      properties: { image: "localhost/witness:0", command: [witness, server, "0", "tcp:http=8090"], ${server} }
      requirements: [${joined} { port: http }]
    client:
      type: Container
      properties: { image: "localhost/witness:0", command: [witness, client, "0"] }
      requirements: [${joined} ${client}]
  policies:
    - client: { type: Placement, targets: [client], properties: { hosts: [${
      network ? "h3" : "h1"
    }] } }
    - where: { type: Placement, targets: [server], properties: { hosts: [${host || "h3"}] } }
`,
  };
}

const connection = "{ connection: server }";
const site = "sites: [shop.example.org]";

/** Only h3 has an IPv6 address. */
function withHosts(test) {
  return SimWorld.with(
    async (world) => {
      const run = async (line) => {
        const { code, stderr, stdout } = await world.khutulun(line.split(" "));
        return { code, text: stdout + stderr };
      };
      const send = async (verb, files) => {
        await world.writeFolder("p", files);
        return await run(`service ${verb} shop p/${Object.keys(files)[0]}`);
      };
      await test({ world, run, send });
    },
    {},
    ["h3"],
  );
}

Deno.test("the plan refuses exactly the container ports that need IPv6", () =>
  withHosts(async ({ send }) => {
    const atHost = /the host's IPv6 address fd00::3/;
    for (
      const [files, cause, isAccepted = !cause] of [
        [compose({ expose: [80], "x-sites": ["shop.example.org"] }), atHost],
        [template({ client: connection }), atHost],
        [template({ server: "host_network: true", client: connection }), /connects to "server"/],
        [compose({ ports: ["[::]:8080:80"] }), /published for IPv4 clients/, true],
        [compose({ ports: ["[::1]:8080:80"] }), /names the IPv6 address ::1,/, true],
        [
          template({ host: "h1", port: 'open_to: [10.0.0.0/8, "fd00::/8"]' }),
          /address fd00::\/8,/,
          true,
        ],
        [compose({ ports: ["8080:80", "[::ffff:127.0.0.1]:8081:80"] })],
        [template({ host: "h1", port: site, client: connection })],
        [template({ port: site, server: "host_network: true" })],
        [template({ port: site, network: 'subnet: "fd99::/64"' })],
        [template({ network: "internal: false", client: connection })],
      ]
    ) {
      const { code, text } = await send("plan", files);
      if (cause) match(text, cause);
      else doesNotMatch(text, /IPV6/);
      equal(code === 0, isAccepted, text);
    }
  }));

Deno.test("a container that has moved to an IPv6 host keeps running, and the status names the cause", () =>
  withHosts(async ({ world, run, send }) => {
    const faults = async () => {
      await world.sleep(30_000);
      return JSON.parse((await run("cluster status -o json")).text).causes
        .filter(({ kind }) => kind === "path").map(({ title }) => title).sort();
    };
    await run("host cordon h3");
    equal((await send("deploy", template({ host: "h2, h3", client: connection }))).code, 0);
    await run("host uncordon h3");
    equal((await run("service move shop server-0 --to h3")).code, 0);
    deepEqual(await faults(), [
      'Containers on host "h3" cannot be reached over IPv6',
      'Programs on host "h1" cannot reach their servers on host "h3"',
    ]);
    doesNotMatch((await run("cluster status")).text, /firewall/);
    match((await run("why shop")).text, /port 8090 at the (host's )?IPv6 address fd00::3/);
    equal((await send("deploy", template({ port: "open_to: [all]" }))).code, 0);
    deepEqual(await faults(), []);
  }));
