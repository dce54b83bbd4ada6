/**
 * Tests of relationships to all replicas of a node: the variables that programs receive, and when the programs start.
 */
import { deepEqual, equal, match, ok } from "node:assert/strict";
import { type Agent, type DeployAnswer, toscaLanguage } from "../../core/agent/mod.ts";
import type { Program } from "../../core/sim/mod.ts";
import {
  type AgentProcess,
  SimulatedHost,
  uploadOf,
} from "../support/simulation/simulated_host.ts";
import { readTree } from "../tosca/files.ts";

const root = new URL("../..", import.meta.url).pathname;
const ref = { namespace: "default", service: "shop" };

const template = `tosca_definitions_version: tosca_2_0
imports: [ { profile: "org.khutulun:1.0" } ]
service_template:
  node_templates:
    http: { type: Port, properties: { from: 20000, to: 20009 } }
    web:
      type: Process
      properties: { command: [ web ], environment: { PORT: { $text: [ { $get_attribute: [ http, port ] } ] } } }
      requirements: [ { port: http } ]
    balancer:
      type: Process
      properties:
        command: [ client ]
        environment:
          ALL: { $join: [ { $get_attribute: [ SELF, RELATIONSHIP, connection, endpoints ] }, " " ] }
          FIRST: { $text: [ { $get_attribute: [ SELF, RELATIONSHIP, connection, port ] } ] }
      requirements: [ { connection: { node: web, relationship: Connections } } ]
    peer: { type: Port, properties: { from: 20010, to: 20019 } }
    member:
      type: Process
      count: 2
      properties:
        command: [ member ]
        environment:
          PEERS: { $join: [ { $get_attribute: [ SELF, RELATIONSHIP, watch, endpoints ] }, "," ] }
      requirements: [ { port: peer }, { watch: member } ]
    reader:
      type: Process
      properties:
        command: [ reader ]
        environment:
          SECOND: { $join: [ { $get_attribute: [ SELF, RELATIONSHIP, watch, endpoints ] }, "," ] }
      requirements: [ { watch: [ member, 1 ] } ]
  policies:
    - copies: { type: Redundancy, targets: [ web ], properties: { min: 1, max: 2 } }
`;

async function follow({ handlers }: Agent, generation: number): Promise<void> {
  for await (const _ of handlers.services.follow(ref, generation, new AbortController().signal));
}

/** Starts an agent on a machine whose processes behave as `program` defines. */
async function withAgent(
  program: Program,
  run: (host: SimulatedHost, life: AgentProcess) => Promise<void>,
): Promise<void> {
  const files = await readTree(`${root}/profiles/org.khutulun/1.0`);
  const host = await SimulatedHost.seeded({ program }, {}, new Map([["org.khutulun:1.0", files]]));
  host.language = toscaLanguage();
  host.surroundings = { commands: { member: () => ({}), reader: () => ({}) } };
  const life = await host.start();
  await run(host, life);
  await life.stop();
}

/** Returns the environment of each running program, grouped by command. */
function environments({ machine }: SimulatedHost): Record<string, Record<string, string>[]> {
  const all = machine.running().map(({ argv, env }) => [argv[0], env] as const);
  return Object.fromEntries(
    [...Map.groupBy(all, ([name]) => name)].map((
      [name, each],
    ) => [name, each.map(([, env]) => env)]),
  );
}

/** Returns the address of each replica of a port, ordered by index. */
function placesOf(name: string, { plan }: DeployAnswer): string[] {
  const ports = plan!.service.instances.filter(({ vertex }) => vertex === name);
  return ports.sort((a, b) => a.index - b.index).map(({ claims }) => `10.0.0.1:${claims[0].key}`);
}

Deno.test("a program receives all replicas of its target, and each member of a clustered node receives all members", () =>
  withAgent(() => ({}), async (host, { agent }) => {
    const { deploy, connections } = agent.handlers.services;
    const upload = uploadOf({ "shop.yaml": template });
    const first = await host.clock.run(deploy({ ref, template: { upload } }));
    deepEqual(first.problems, []);
    deepEqual(first.plan?.hosts.flatMap(({ later }) => later), []);
    await host.clock.run(follow(agent, first.generation));
    const { client, member, reader } = environments(host);
    const [port] = placesOf("http", first);
    equal(client[0].ALL, placesOf("http", first).join(" "));
    equal(client[0].FIRST, port.split(":")[1]);
    const members = placesOf("peer", first);
    equal(members.length, 2);
    deepEqual(member.map(({ PEERS }) => PEERS), [members.join(), members.join()]);
    equal(reader[0].SECOND, members[1]);

    const scaled = await host.clock.run(deploy({ ref, scale: { web: 3 } }));
    const change = scaled.plan?.service.changes.find(({ id }) => id === "balancer-0");
    deepEqual(change?.reasons, ["web-2, which it uses, is new"]);
    await host.clock.run(follow(agent, scaled.generation));
    equal(environments(host).client[0].ALL, placesOf("http", scaled).join(" "));
    const all = await host.clock.run(connections({}));
    deepEqual(
      all.filter(({ source }) => source === "balancer-0").map(({ target }) => target),
      ["web-0", "web-1", "web-2"],
    );
  }));

Deno.test("a program waits for the healthy replicas of its target, but not for a replica that has failed", () => {
  let broken: string | undefined;
  const program: Program = ([name], { PORT }) => {
    if (name === "web") broken ??= PORT;
    return name === "web" && PORT === broken ? { exitsAfterMs: 10, exitCode: 1 } : {};
  };
  return withAgent(program, async (host, { agent }) => {
    const upload = uploadOf({ "shop.yaml": template });
    await host.clock.run(agent.handlers.services.deploy({ ref, template: { upload } }));
    await host.clock.advance(60_000);
    const started = host.machine.started.map(({ argv, env }) => ({ name: argv[0], env }));
    const at = started.findIndex(({ name }) => name === "client");
    ok(at > started.findIndex(({ name, env }) => name === "web" && env.PORT !== broken));
    match(environments(host).client[0].ALL, new RegExp(`:${broken}\\b`));
  });
});
