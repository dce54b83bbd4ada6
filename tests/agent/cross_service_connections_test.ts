/** Tests of connections to nodes in other services. */
import { deepEqual, equal, match } from "node:assert/strict";
import {
  type Agent,
  type DeleteOptions,
  type DeployAnswer,
  toscaLanguage,
} from "../../core/agent/mod.ts";
import type { Renderer } from "../../core/ports/mod.ts";
import { SimulatedHost, uploadOf } from "../support/simulation/simulated_host.ts";
import { readTree } from "../tosca/files.ts";

const root = new URL("../..", import.meta.url).pathname;
const head = `tosca_definitions_version: tosca_2_0
imports: [ { profile: "org.khutulun:1.0" } ]
service_template:
  node_templates:
`;

const warehouse = (directives: string, port = "from: 20000, to: 20009") =>
  `${head}
    sql: { type: Port, properties: { ${port} } }
    db:
      type: Process
      properties: { command: [ web ] }
      capabilities: { connectable: { directives: [ ${directives} ] } }
      requirements: [ { port: sql } ]
`;

const shop = `${head}
    stock: { type: Elsewhere, properties: { service: warehouse, node: db } }
    report:
      type: Process
      properties:
        command: [ client ]
        environment:
          PORT: { $text: [ { $get_attribute: [ SELF, RELATIONSHIP, connection, port ] } ] }
      requirements: [ { connection: stock } ]
    summary:
      type: Process
      properties:
        command: [ client ]
        environment:
          ALL: { $join: [ { $get_attribute: [ SELF, RELATIONSHIP, connection, endpoints ] }, " " ] }
      requirements: [ { connection: { node: stock, relationship: Connections } } ]
  outputs:
    stock: { value: { $get_attribute: [ summary, RELATIONSHIP, connection, endpoints ] } }
`;

/** Deploys a service and advances time until the agent is idle. */
async function deploy(
  host: SimulatedHost,
  { handlers }: Agent,
  service: string,
  request: string | Record<string, number>,
): Promise<DeployAnswer> {
  const ref = { namespace: "default", service };
  const what = typeof request === "string"
    ? { template: { upload: uploadOf({ "service.yaml": request, "list.j2": "" }) } }
    : { scale: request };
  const answer = await host.clock.run(handlers.services.deploy({ ref, ...what }));
  await host.clock.advance(10_000);
  return answer;
}

function damage({ machine: { disk } }: SimulatedHost, file: string): void {
  const path = `/state/namespaces/default/service/${file}`;
  disk.remove(path);
  disk.writeNew(path, new TextEncoder().encode("damaged"), 0o644);
}

/** Returns a host with the TOSCA compiler and the Khutulun profile. */
async function prepared(): Promise<SimulatedHost> {
  const files = await readTree(`${root}/profiles/org.khutulun/1.0`);
  const host = await SimulatedHost.seeded({}, {}, new Map([["org.khutulun:1.0", files]]));
  host.language = toscaLanguage();
  return host;
}

Deno.test("a program receives the current replicas of a node in another service that allows the connection", async () => {
  const host = await prepared();
  const { agent, stop } = await host.start();
  const told = () => {
    const clients = host.machine.running().filter(({ argv }) => argv[0] === "client");
    return Object.assign({}, ...clients.map(({ env }) => env));
  };
  const problems = ({ problems }: DeployAnswer) => problems.map(({ code, why }) => [code, why]);

  const first = await deploy(host, agent, "shop", shop);
  deepEqual(problems(first), [["AGENT_ELSEWHERE", "There is no such service"]]);
  deepEqual(told(), {});
  const why = await host.clock.run(agent.handlers.why("shop/report-0", "default"));
  match(why.lines.at(-1)!, /^Cannot connect "stock" to "db" of service "warehouse": there is no/);
  equal(why.fix, first.problems[0].fix);
  await deploy(host, agent, "warehouse", warehouse("internal"));
  deepEqual(told(), {}, "the other service has not allowed it");
  match(problems(await deploy(host, agent, "shop", shop))[0][1]!, /does not let other services/);

  const allowed = await deploy(host, agent, "warehouse", warehouse("internal, external"));
  const ports = ({ plan }: DeployAnswer) =>
    plan!.service.instances.filter(({ vertex }) => vertex === "sql").sort((a, b) =>
      a.index - b.index
    ).map(({ claims }) => claims[0].key);
  const [port] = ports(allowed);
  deepEqual(told(), { PORT: port, ALL: `10.0.0.1:${port}` });

  const other = warehouse("internal, external", "port: 20020");
  const moved = await deploy(host, agent, "warehouse", other);
  deepEqual([ports(moved), told()], [["20020"], { PORT: "20020", ALL: "10.0.0.1:20020" }]);
  await deploy(host, agent, "warehouse", warehouse("internal, external"));

  const scaled = await deploy(host, agent, "warehouse", { db: 2 });
  const all = ports(scaled).map((each) => `10.0.0.1:${each}`);
  deepEqual([all.length, told()], [2, { PORT: port, ALL: all.join(" ") }]);
  deepEqual(problems(await deploy(host, agent, "shop", shop)), []);
  const { outputs } = await host.clock.run(
    agent.handlers.services.get({ namespace: "default", service: "shop" }),
  );
  deepEqual(outputs, { stock: all });

  const ref = { namespace: "default", service: "warehouse" };
  const remove = (options: DeleteOptions) =>
    host.clock.run(
      agent.handlers.services.delete(ref, options).then(({ changed, problems }) =>
        changed || problems[0].code
      ),
    );
  equal(await remove({}), "AGENT_SERVICE_USED");
  equal(await remove({ confirm: true }), true);
  await stop();
});

Deno.test("a service keeps running and can be changed while a service that it connects to has corrupt state", async () => {
  const host = await prepared();
  const render: Renderer["render"] = (_file, { to }) => Promise.resolve(JSON.stringify(to));
  host.surroundings = { renderer: { render, close: () => Promise.resolve() } };
  const { agent, stop } = await host.start();
  await deploy(host, agent, "warehouse", warehouse("internal, external"));
  const balancer = `
    balancer:
      type: Process
      properties: { command: [ client ] }
      artifacts: { list: { type: RenderedFile, file: list.j2 } }
      requirements: [ { connection: { node: stock, relationship: Connections } } ]
  outputs:`;
  const balanced = shop.replace("\n  outputs:", balancer);
  await deploy(host, agent, "shop", balanced);
  const list = () => host.files()["/own/data/khutulun.shop.balancer-0/list"];
  const before = list();
  match(before, /"stock":\[\{"instance":"db-0"/);
  await stop();
  damage(host, "warehouse/clout.1");
  const next = await host.start();
  const { changed, problems } = await deploy(
    host,
    next.agent,
    "shop",
    `${balanced}    new: { value: 1 }\n`,
  );
  deepEqual([changed, problems.map(({ code }) => code)], [true, ["AGENT_ELSEWHERE"]]);
  equal(host.machine.running().filter(({ argv }) => argv[0] === "client").length, 3);
  equal(list(), before, "nobody is told of an empty list");
  const why = await host.clock.run(next.agent.handlers.why("shop/balancer-0", "default"));
  equal(why.phase, "degraded");
  match(why.lines[0], /its configuration cannot be updated: cannot connect "stock"/);
  await next.stop();
});

Deno.test("a service that accepts connections from other services can be deleted while another service has corrupt state", async () => {
  const host = await prepared();
  const { agent, stop } = await host.start();
  await deploy(host, agent, "warehouse", warehouse("internal, external"));
  await deploy(host, agent, "other", warehouse("internal"));
  await stop();
  damage(host, "other/clout.1");
  const next = await host.start();
  const { services } = next.agent.handlers;
  const ref = { namespace: "default", service: "warehouse" };
  equal((await host.clock.run(services.delete(ref, {}))).changed, true);
  await next.stop();
});
