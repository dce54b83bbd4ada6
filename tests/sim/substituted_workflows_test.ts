/** Tests workflows and triggers whose target is a substituted node, and those inside a substituting template. */
import { deepEqual, doesNotMatch, equal, match } from "node:assert/strict";
import type { FakeCommand } from "../../core/sim/mod.ts";
import { ComposeHost } from "../support/cli/compose_host.ts";

const head = `tosca_definitions_version: tosca_2_0
imports: [{ profile: "org.khutulun:1.0" }, { profile: "store:1.0" }]
`;

const profile = `tosca_definitions_version: tosca_2_0
profile: store:1.0
interface_types:
  Admin: { operations: { save: {}, check: {} } }
node_types:
  Store: { properties: { label: { type: string } }, interfaces: { admin: { type: Admin } } }
  Vault: { properties: { label: { type: string } }, interfaces: { admin: { type: Admin } } }
`;

const script = "{ primary: { type: Script, file: it.sh } }";

/** The template for a `Store`. Its input has the same name as an input of the outer template. */
const store = (policies: string) =>
  `${head}node_types:
  Server: { derived_from: Process, interfaces: { admin: { type: Admin } } }
service_template:
  substitution_mappings:
    node_type: Store
    properties: { label: word }
    interfaces: { admin: { save: backup } }
  inputs: { word: { type: string } }
  node_templates:
    server:
      type: Server
      count: 2
      properties: { command: [web, { $get_input: word }] }
      interfaces: { admin: { operations: { save: ${script}, check: ${script} } } }
  workflows:
    backup: { steps: { all: { target: server, activities: [{ delegate: dump }] } } }
    dump:
      steps:
        all:
          target: server
          activities: [{ call_operation: { operation: admin.save, inputs: { WORD: { $get_input: word } } } }]
  policies: [{ apart: { type: Scattering, targets: [server] } }, ${policies}]
`;

const vault = `${head}service_template:
  substitution_mappings: { node_type: Vault, properties: { label: word } }
  inputs: { word: { type: string } }
  node_templates:
    inner: { type: Store, directives: [substitute], properties: { label: { $get_input: word } } }
  workflows:
    backup: { steps: { all: { target: inner, activities: [{ delegate: backup }] } } }
`;

const step = (target: string, activity: string, more = "") =>
  `{ steps: { all: { target: ${target}, activities: [{ ${activity} }], ${more} } } }`;

const shop = (policies: string) =>
  `${head}group_types: { Some: {} }
service_template:
  inputs: { word: { type: string, default: outer } }
  node_templates:
    one: { type: Store, directives: [substitute], properties: { label: { $concat: [one-, { $get_input: word }] } } }
    two: { type: Store, count: 2, directives: [substitute], properties: { label: two } }
    deep: { type: Vault, directives: [substitute], properties: { label: deep } }
    none: { type: Process, count: 0, properties: { command: [web] } }
    client: { type: Process, properties: { command: [client] } }
  groups: { some: { type: Some, members: [one, deep] } }
  workflows:
    backup: ${step("one", "delegate: backup")}
    dump: ${step("two", "delegate: backup")}
    with.dot: ${step("some", "delegate: backup")}
    mapped: ${step("some", "call_operation: admin.save")}
    unmapped: ${step("deep", "call_operation: admin.check")}
    filtered: ${step("two", "delegate: backup", "filter: [{ $equal: [$node_index, 1] }]")}
    empty: ${step("none", "delegate: backup")}
  ${policies && `policies: [${policies}]`}
`;

/** Returns the log entries of both servers of a store. */
const on = (store: string, word = ""): string[] =>
  [0, 1].map((index) => `${store}.server-${index} ${word}`.trim());

function withShop(
  { inner = "", outer = "" },
  test: (cli: ComposeHost, ran: (command?: string) => Promise<string[]>) => Promise<void>,
): Promise<void> {
  return ComposeHost.inCluster(async (cli, hosts) => {
    const log: string[] = [];
    const run: FakeCommand = ([path], { disk }, { env }) => {
      const done = path.replace(/run$/, "done");
      if (disk.find(done)) return {};
      disk.writeNew(done, new Uint8Array(), 0o644);
      log.push(`${path.match(/%2f([^/]+)/)![1]} ${env?.WORD ?? ""}`.trim());
      return {};
    };
    for (const { name, host } of hosts.cluster.hosts) {
      await hosts.cluster.stopAgent(name, { isRestart: true });
      const commands = { ...host.surroundings.commands, run, flock: () => ({}) };
      host.surroundings = { ...host.surroundings, commands };
      await hosts.cluster.startAgent(name);
    }
    Object.assign(cli, { agent: hosts.cluster.agent("alpha") });
    await hosts.pass(5_000);
    Object.assign(cli.files, {
      "profile.yaml": profile,
      "store/service.yaml": store(inner),
      "store/it.sh": "true",
      "vault/service.yaml": vault,
      "shop/service.yaml": shop(outer),
    });
    await cli.succeed("profile register profile.yaml");
    await cli.succeed("template register store --name store");
    await cli.succeed("template register vault --name vault");
    doesNotMatch((await cli.succeed("service deploy shop shop")).stderr, /PLAN_NEVER_RUN/);
    await test(cli, async (command) => {
      if (command) await cli.succeed(command);
      await hosts.pass(20_000);
      return log.splice(0).sort();
    });
  });
}

Deno.test("a step on a substituted node runs the inner workflow with the inner inputs, for each replica and at any depth", () =>
  withShop({}, async (cli, ran) => {
    const [one, deep] = [on("one", "one-outer"), on("deep.inner", "deep")];
    const two = [...on("two-0", "two"), ...on("two-1", "two")];
    const expected = {
      backup: one,
      "one.backup": one,
      dump: two,
      "with.dot": [...deep, ...one],
      mapped: [...deep, ...one],
      unmapped: on("deep.inner"),
      filtered: on("two-1", "two"),
      "admin.save": [...deep, ...one, ...two],
    };
    for (const [name, scripts] of Object.entries(expected)) {
      deepEqual(await ran(`service run shop ${name}`), scripts, name);
    }
    const { code, stderr } = await cli.run("service run shop empty");
    equal(code, 1);
    match(stderr, /Cannot run "empty": it has no tasks/);
  }));

const reaction = (event: string, activity: string, targets = "") =>
  `{ react: { type: Reaction, ${targets} triggers: { it: { event: standard.${event}, action: [{ ${activity} }] } } } }`;

for (const activity of ["delegate: backup", "call_operation: admin.save"]) {
  Deno.test(`a trigger on a substituted node runs "${activity}" once for the whole node`, () =>
    withShop({ outer: reaction("ready", activity, "targets: [some],") }, async (_, ran) => {
      deepEqual(await ran(), [...on("deep.inner", "deep"), ...on("one", "one-outer")]);
      deepEqual(await ran("service restart shop one.server-1"), on("one", "one-outer"));
    }));
}

Deno.test("a trigger inside a substituting template sees only the nodes, workflows and inputs of that template", () =>
  withShop({ inner: reaction("ready", "inline: dump") }, async (_, ran) => {
    await ran();
    deepEqual(await ran("service restart shop client-0"), []);
    deepEqual(await ran("service restart shop one.server-1"), on("one", "one-outer"));
  }));
