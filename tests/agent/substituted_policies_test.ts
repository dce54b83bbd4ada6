/** Tests that a policy on a substituted node applies to those inner nodes that can have the policy. */
import { deepEqual, equal } from "node:assert/strict";
import { commandInstanceOf } from "../../core/agent/features/data/backups/backup_context.ts";
import { seriesOf } from "../../core/agent/features/data/backups/series.ts";
import { readServiceState } from "../../core/agent/services/state/service_state.ts";
import { jsonToClout } from "../../core/clout/mod.ts";
import { withApplicableTargets } from "../../core/plan/mod.ts";
import { openStore } from "../../core/store/mod.ts";
import { ComposeHost } from "../support/cli/compose_host.ts";

const head = `tosca_definitions_version: tosca_2_0
imports: [{ profile: "org.khutulun:1.0" }, { profile: "store:1.0" }]
`;

const files = {
  "profile.yaml": `tosca_definitions_version: tosca_2_0
profile: store:1.0
node_types: { Store: {} }
`,
  "store/service.yaml": `${head}service_template:
  substitution_mappings: { node_type: Store }
  node_templates:
    http: { type: Port }
    data: { type: Directory }
    server: { type: Process, properties: { command: [web] }, requirements: [{ port: http }, { directory: data }] }
`,
};

const policies = {
  Redundancy: "{ min: 2 }",
  Restart: "{}",
  Isolation: "{}",
  HealthCheck: "{ command: [client] }",
  Update: "{ parallel: 1 }",
  Placement: "{ each_host: true }",
  Scattering: "{}",
  Backup: "{ schedule: daily, to: /backups }",
};

Deno.test("a substituted node accepts the policies that its inner program or directory accepts", () =>
  ComposeHost.with(async (cli) => {
    Object.assign(cli.files, files);
    await cli.succeed("profile register profile.yaml");
    await cli.succeed("template register store --name store");
    for (const [type, properties] of Object.entries(policies)) {
      for (const target of ["store", "some"]) {
        cli.files["shop/service.yaml"] = `${head}group_types: { Some: {} }
service_template:
  node_templates: { store: { type: Store, directives: [substitute] } }
  groups: { some: { type: Some, members: [store] } }
  policies: [{ it: { type: ${type}, targets: [${target}], properties: ${properties} } }]
`;
        await cli.succeed("service plan shop shop");
      }
    }
  }));

Deno.test("a backup of a substituted node runs its commands in the inner program that uses the directory", () =>
  ComposeHost.with(async (cli) => {
    Object.assign(cli.files, files);
    cli.files["profile.yaml"] = `tosca_definitions_version: tosca_2_0
profile: store:1.0
imports: [{ profile: "org.khutulun:1.0" }]
node_types: { Store: { requirements: [{ dumps: { capability: Usable, relationship: Uses } }] } }
`;
    cli.files["store/service.yaml"] = `${head}service_template:
  substitution_mappings: { node_type: Store, requirements: [{ dumps: [server, directory] }] }
  node_templates:
    server: { type: Process, properties: { command: [web] } }
`;
    cli.files["shop/service.yaml"] = `${head}service_template:
  node_templates:
    dumps: { type: Directory }
    store: { type: Store, directives: [substitute], requirements: [{ dumps: dumps }] }
  policies: [{ it: { type: Backup, targets: [dumps], properties: { to: /backups, node: store, before: [dump] } } }]
`;
    await cli.succeed("profile register profile.yaml");
    await cli.succeed("template register store --name store");
    await cli.succeed("service deploy shop shop");
    const state = await stateOf(cli);
    equal(commandInstanceOf(state, seriesOf(state))?.id, "store.server-0");
  }));

Deno.test("a backup of a substituted node includes its shared volume", () => {
  const vertex = (name: string, more: object) => ({ id: name, name, index: 0, count: 1, ...more });
  const directory = {
    types: ["org.khutulun:1.1::Directory", "org.khutulun:1.0::Directory"],
    metadata: { "khutulun.follows": "host" },
  };
  const targets = ["store.local", "store.shared"];
  const clout = jsonToClout({
    format: 1,
    outputs: {},
    policies: [{ name: "it", types: ["org.khutulun:1.0::Backup"], targets, properties: {} }],
    vertexes: [
      vertex("store", { types: ["Store"] }),
      vertex("store.local", directory),
      vertex("store.shared", { ...directory, properties: { shared_volume: true } }),
    ],
  });
  const store = { ...clout.vertexes.get("store")!, substitution: {} };
  const vertexes = new Map(clout.vertexes).set("store", store);
  deepEqual(withApplicableTargets({ ...clout, vertexes }).service.policies[0].targets, targets);
});

async function stateOf({ host }: ComposeHost) {
  const writer = { host: "test", boot: "test" };
  const options = { ...host.ports().ports, root: host.options.state, writer };
  const store = await host.clock.run(openStore(options));
  return await host.clock.run(readServiceState(store, { namespace: "default", service: "shop" }));
}
