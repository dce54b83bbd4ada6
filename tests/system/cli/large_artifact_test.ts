/** Tests an artifact that exceeds the request size limit, from the user's folder to the process that reads it. */
import { equal, match } from "node:assert/strict";
import { createHash } from "node:crypto";
import { eventually } from "../../support/eventually.ts";
import { RealAgent } from "../../support/system/real_agent.ts";

const template = `tosca_definitions_version: tosca_2_0
imports: [ { profile: org.khutulun:1.0 } ]
service_template:
  node_templates:
    app:
      type: Process
      artifacts: { jar: { type: File, file: app.jar } }
      properties:
        command: [ sh, -c, 'sha256sum < "$0"; exec sleep 1000', { $get_artifact: [ SELF, jar ] } ]
`;

Deno.test("a large artifact is uploaded once, in chunks, and reaches its process intact", async () => {
  await RealAgent.withRunning(async (agent) => {
    const file = await agent.write("shop/service.yaml", template);
    const jar = new Uint8Array(66 * 1024 * 1024).map((_, at) => at % 251);
    await Deno.writeFile(`${agent.directory}/shop/app.jar`, jar);
    const plan = await agent.run(["service", "plan", "shop", file]);
    match(plan.stderr, /^send app.jar \(69 MB\)$/m);
    const { code, stderr } = await agent.run(["service", "deploy", "shop", file]);
    equal(code, 0, stderr);
    equal(/^send /m.test(stderr), false, "the agent has it already");
    let stdout = "";
    await eventually(async () =>
      /[0-9a-f]{64}/.test(stdout = await agent.must("service", "logs", "shop"))
    );
    match(stdout, new RegExp(createHash("sha256").update(jar).digest("hex")));
  });
});
