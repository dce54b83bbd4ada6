/** Tests that the names which a template has written work inside a substituting template, and beside a substituted node. */
import { deepEqual, doesNotMatch, equal, match } from "node:assert/strict";
import { fail, type Problem } from "../../core/base/mod.ts";
import { withInnerAliases } from "../../core/agent/engine/deploy/inner_aliases.ts";
import { mapVertexes } from "../../core/agent/engine/deploy/request_values.ts";
import type { Clout } from "../../core/clout/mod.ts";
import { offeredAccounts } from "../../core/plan/mod.ts";
import { render } from "../../core/platform/jinja/render.ts";
import type { Renderer } from "../../core/ports/mod.ts";
import type { FakeCommand } from "../../core/sim/mod.ts";
import { openStore } from "../../core/store/mod.ts";
import { ComposeHost } from "../support/cli/compose_host.ts";

const ref = { namespace: "default", service: "shop" };
const head = `tosca_definitions_version: tosca_2_0
imports: [{ profile: "org.khutulun:1.1" }, { profile: "store:1.0" }]
`;

const profile = `tosca_definitions_version: tosca_2_0
profile: store:1.0
imports: [{ profile: "org.khutulun:1.1" }]
node_types:
  Store:
    properties: { label: { type: string, default: inner } }
    capabilities: { connectable: Connectable }
    requirements: [{ network: { capability: Usable, node: Network, relationship: Uses, count_range: [0, 1] } }]
`;

/** The real Jinja engine without its thread, which virtual time cannot see. */
const renderer: Renderer = {
  render({ text }, values): Promise<string> {
    return Promise.try(() => {
      const result = render(text, values);
      return "text" in result
        ? result.text
        : fail("PLATFORM_TEMPLATE", { what: "", ...result.fault });
    });
  },
  close: () => Promise.resolve(),
};

const server = `
    admin: { type: Port, properties: { port: 8001 } }
    http: { type: Port, properties: { port: 8002 } }
    web: { type: Process, properties: { command: [web], user: root }, requirements: [{ port: admin }, { port: http }] }`;

const client = (target: string, relationship = "Connection"): string => `
    client:
      type: Process
      properties: { command: [client], mesh: true, user: root }
      artifacts: { config: { type: RenderedFile, file: config.j2 } }
      requirements: [{ connection: { node: ${target}, relationship: ${relationship} } }]`;

interface Project {
  /** The node templates of the substituting template, and any sections that follow them. */
  readonly inner: string;
  readonly mappings?: string;
  readonly outer?: string;
  readonly app?: string;
  readonly config?: string;
}

async function write(cli: ComposeHost, project: Project): Promise<void> {
  const { inner, mappings = "", outer = "", app = "", config = "" } = project;
  Object.assign(cli.files, {
    "profile.yaml": profile,
    "store/config.j2": `rendered ${config}`,
    "shop/config.j2": `rendered ${config}`,
    "store/service.yaml": `${head}service_template:
  substitution_mappings: { node_type: Store, properties: { label: word }, ${mappings} }
  inputs: { word: { type: string }, level: { type: integer, default: 1 } }
  node_templates:${inner}
`,
    "shop/service.yaml": `${head}service_template:
  inputs: { word: { type: string, default: outer }, level: { type: integer, default: 2 }, more: { type: integer, default: 3 } }
  node_templates:
    app: { type: Store, directives: [substitute], ${app} }${outer}
`,
  });
  await cli.succeed("profile register profile.yaml");
  await cli.succeed("template register store --name store");
}

function withHost(test: (cli: ComposeHost) => Promise<void>): Promise<void> {
  const getent: FakeCommand = (argv) =>
    argv.includes("root") ? { stdout: "root:x:0:0::/root:/bin/sh\n" } : {};
  return ComposeHost.with(test, undefined, { renderer, commands: { getent } });
}

/** Deploys a project, and returns the text of its rendered file. */
async function rendered(cli: ComposeHost, project: Project): Promise<string> {
  await write(cli, project);
  await cli.succeed("service deploy shop shop");
  const [path] = cli.filesWith("rendered ").filter((each) => !each.startsWith("/state"));
  return cli.host.files()[path].slice("rendered ".length);
}

function deployedGraph({ host }: ComposeHost): Promise<Clout> {
  const options = { ...host.ports().ports, writer: { host: "test", boot: "test" }, root: "/state" };
  return host.clock.run(
    openStore(options).then(async (store) => (await store.graph(ref).newest())!.spec.clout),
  );
}

Deno.test("a rendered file finds inner nodes by local and qualified names, and loops over each node once", () =>
  withHost(async (cli) => {
    const loop = "{% for name in to %}{{ name }};{% endfor %}";
    const expected = {
      "{{ to.web[0].ports.http }} {{ all['web']|length }}": "8002 1",
      "{{ to['app.web'][0].ports['app.http'] }}": "8002",
      "{{ to['app.web'][0].port }} {{ to.web[0].port }}": "8001 8001",
      "{{ to.web is defined }} {{ 'web' in all }}": "true true",
      "{% for name in ['web'] %}{{ to[name][0].port }}{% endfor %}": "8001",
      "{{ trusted.web.key is defined }}": "true",
      [loop]: "app.web;",
      [`${loop}{{ to.web|length }}`]: "web;1",
      "{{ inputs.word }} {{ inputs.level }} {{ inputs.more }}": "inner 1 3",
    };
    for (const [config, text] of Object.entries(expected)) {
      equal(
        await rendered(cli, { inner: server + client("web", "Trusted"), config }),
        text,
        config,
      );
    }
  }));

Deno.test("a client of a substituted node finds the node and its ports by their names", () =>
  withHost(async (cli) => {
    const project = {
      inner: server,
      mappings: "capabilities: { connectable: [web, connectable] }",
      outer: client("app", "{ type: Connection, properties: { port_name: http } }"),
      config: "{{ to.app[0].port }} {{ to.app[0].ports.admin }}",
    };
    equal(await rendered(cli, project), "8002 8001");
  }));

Deno.test("the socket of an inner node has both names, and the inputs that the node may change", () =>
  withHost(async (cli) => {
    const control =
      "\n  policies: [{ it: { type: Control, targets: [client], properties: { inputs: [level] } } }]";
    await rendered(cli, { inner: server + client("web") + control });
    const who = { ...ref, instance: "app.client-0" };
    const { to, all, inputs } = await cli.host.clock.run(cli.agent.mesh.self(who));
    deepEqual(Object.keys(all), ["app.web", "web"]);
    deepEqual(to.web[0].ports, { "app.admin": 8001, admin: 8001, "app.http": 8002, http: 8002 });
    deepEqual(inputs, { word: "inner", level: 2, more: 3 });
  }));

for (const prefix of ["", "app."]) {
  Deno.test(`the properties of an inner template may name a node as "${prefix}web"`, () =>
    withHost(async (cli) => {
      const inner = server.replace("{ port: http }", "{ port: http }, { directory: data }") +
        client("web", `{ type: Connection, properties: { port_name: ${prefix}http } }`) + `
    data: { type: Directory }
  workflows: { repair: { steps: { all: { target: web, activities: [{ set_state: started }] } } } }
  policies:
    - check: { type: HealthCheck, targets: [web], properties: { port: ${prefix}http } }
    - backup: { type: Backup, targets: [data], properties: { to: /backups, schedule: daily, node: ${prefix}web } }
    - reader: { type: Offer, targets: [web], properties: { url: "x://{endpoint}", created_by: ${prefix}client } }
    - copies: { type: Replication, targets: [data], properties: { quorum: 1, recovery: ${prefix}repair } }`;
      await write(cli, { inner });
      await cli.succeed("service deploy shop shop --no-wait");
      const clout = await deployedGraph(cli);
      equal(clout.vertexes.get("app.client")!.edges[0].properties.get("port_name"), "app.http");
      deepEqual(
        ["port", "node", "created_by", "recovery"]
          .map((name, at) => clout.service.policies[at].properties.get(name)),
        ["app.http", "app.web", "app.client", "app.repair"],
      );
      deepEqual(offeredAccounts(clout).map(({ name }) => name), ["app.reader", "reader"]);
    }));
}

const container = (name: string, requirements: string): string => `
    ${name}: { type: Container, properties: { image: "example.org/web:1" }, requirements: [${requirements}] }`;

function unitOf(cli: ComposeHost, name: string): string {
  const units = Object.entries(cli.host.files()).filter(([path]) => path.endsWith(".container"));
  return units.find(([path]) => path.includes(name))![1];
}

Deno.test("inner containers resolve each other by their local names, unless another node has the name", () =>
  withHost(async (cli) => {
    const inner = container("db", "{ network: back }") + "\n    back: { type: Network }" +
      container("web", "{ network: {} }");
    await write(cli, {
      inner,
      mappings: "requirements: [{ network: [web, network] }]",
      app: "requirements: [{ network: front }]",
      outer: container("web", "{ network: front }") + "\n    front: { type: Network }",
    });
    await cli.succeed("service deploy shop shop");
    match(unitOf(cli, "db-0"), /--network-alias\W+app\.db\b.*--network-alias\W+db\b/s);
    doesNotMatch(unitOf(cli, "x2eweb-0"), /--network-alias\W+web\b/);

    // Scaling must not restart the containers that an older version has deployed.
    const older = mapVertexes(
      await deployedGraph(cli),
      (each) => ({ ...each, properties: new Map() }),
    );
    const aliases = (kept?: Clout) =>
      withInnerAliases(older, kept).vertexes.get("app.db")!.properties.get("aliases");
    deepEqual([aliases(), aliases(older)], [["db"], undefined]);
  }));

Deno.test("a plan warns of a new directory whose default path contains a backslash", () =>
  withHost(async (cli) => {
    await write(cli, {
      inner: `
    data: { type: Directory }
    placed: { type: Directory, properties: { path: /srv/placed } }
    web: { type: Process, properties: { command: [web], user: root }, requirements: [{ directory: data }, { directory: placed }] }`,
    });
    const warned = async (): Promise<string[]> => {
      const { stdout } = await cli.succeed("service deploy shop shop --dry-run --output json");
      const plan = JSON.parse(stdout);
      return (plan.problems as Problem[]).filter(({ code }) => code === "PLAN_PATH_ESCAPED")
        .map(({ where }) => where!.subject!);
    };
    deepEqual(await warned(), ["app.data"]);
    await cli.succeed("service deploy shop shop");
    deepEqual(await warned(), []);
  }));
