import { deepEqual } from "node:assert/strict";
import { ComposeHost } from "../support/cli/compose_host.ts";

const template = `tosca_definitions_version: tosca_2_0
imports: [{ profile: org.khutulun:1.1 }]
service_template:
  inputs: { image: { type: string } }
  node_templates:
    sql: { type: Port }
    db:
      type: Container
      properties: { image: { $get_input: image }, drain_timeout: 0 s }
      requirements: [{ port: sql }]
    setup:
      type: Container
      properties: { image: { $get_input: image } }
      requirements: [{ connection: { node: db, relationship: Connections } }]
  policies:
    - everywhere: { type: Placement, targets: [db, setup], properties: { each_host: true } }
    - together: { type: Update, targets: [setup], properties: { parallel: 3 } }
`;

Deno.test("a client of all replicas gets its new version after them, if they do not wait for a drain", () => {
  const starts = [];
  return ComposeHost.inCluster(async (it) => {
    it.files["db.yaml"] = template;
    await it.succeed("service deploy db db.yaml -i image=example.org/db:1");
    starts.length = 0;
    await it.succeed("service update db -i image=example.org/db:2");
    deepEqual(starts, ["db", "db", "db", "setup", "setup", "setup"]);
  }, (argv) => {
    starts.push(...argv.join(" ").match(/(?<=khutulun\.db\.)\w+/) ?? []);
    return {};
  });
});
