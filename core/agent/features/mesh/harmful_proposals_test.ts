import { deepEqual, equal, match } from "node:assert/strict";
import { eventMessages, withImpactHost } from "../../../../tests/support/cli/impact_host.ts";

const template = `tosca_definitions_version: tosca_2_0
imports: [{ profile: org.khutulun:1.1 }]
service_template:
  inputs:
    mount: { type: string, default: /data }
  node_templates:
    store: { type: Directory }
    web:
      type: Container
      properties: { image: "example.org/web:1" }
      requirements:
        - directory: { node: store, relationship: { type: Uses, properties: { inside: { $get_input: mount } } } }
  policies:
    - control: { type: Control, targets: [web], properties: { inputs: [mount] } }
`;

Deno.test("a harmful proposal is refused, also in a dry run, and leaves one event", () =>
  withImpactHost(async (cli) => {
    cli.files["app.yaml"] = template;
    await cli.succeed("service deploy app app.yaml");
    const web = { namespace: "default", service: "app", instance: "web-0" };
    const proposal = { inputs: { mount: "/dta" }, if: { mount: "/data" }, why: "a typo" };
    for (const dryRun of [true, false, false]) {
      const { problem } = await cli.host.clock.run(
        cli.agent.mesh.propose(web, proposal, { dryRun }).catch((error) => error),
      );
      equal(problem.code, "PLAN_DATA_EMPTY");
      match(problem.fix, /^A program cannot confirm/);
    }
    deepEqual(await eventMessages(cli, "proposal-refused"), [
      'Refused a change that app/web-0 has proposed: web-0 of "app" would start without the data in store-0 at "/data"',
    ]);
  }));
