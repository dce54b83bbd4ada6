/** Tests that a policy on a substituted node applies to those inner nodes that can have the policy. */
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
