import { deepEqual, match } from "node:assert/strict";
import { ComposeHost } from "../support/cli/compose_host.ts";

const template = (min: number) =>
  `tosca_definitions_version: tosca_2_0
imports: [{ profile: "org.khutulun:1.0" }]
service_template:
  inputs: { replicas: { type: integer } }
  node_templates:
    http: { type: Port }
    worker: { type: Process, properties: { command: [web] }, requirements: [{ port: http }] }
    scaler: { type: Process, properties: { command: [client] }, requirements: [{ watch: worker }] }
  policies:
    - size: { type: Redundancy, targets: [worker], properties: { min: ${min}, max: { $get_input: replicas } } }
`;

Deno.test("an input scales a node to zero and back, if the policy's minimum is 0", () =>
  ComposeHost.with(async (cli) => {
    cli.files["shop/service.yaml"] = template(0);
    for (const [replicas, workers] of [[1, ["worker-0"]], [0, []], [1, ["worker-0"]]]) {
      await cli.succeed(`service deploy shop shop -i replicas=${replicas}`);
      deepEqual(Object.keys(cli.pids()).sort(), ["scaler-0", workers].flat());
    }
    cli.files["shop/service.yaml"] = template(1);
    const { stderr } = await cli.run("service deploy shop shop -i replicas=0");
    match(stderr, /"min" is 1 and "max" is 0/);
  }));
