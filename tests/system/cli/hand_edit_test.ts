/** Tests that doctor detects manual edits to the state and shows how to undo them. */
import assert from "node:assert/strict";
import { RealAgent } from "../../support/system/real_agent.ts";

const template = `tosca_definitions_version: tosca_2_0
imports:
- profile: org.khutulun:1.0
service_template:
  inputs: {seconds: {type: string, default: "1000"}}
  node_templates:
    web: {type: Process, properties: {command: [sleep, {$get_input: seconds}]}}
`;

Deno.test("doctor reports a manually edited state document, with a command that undoes the edit", async () => {
  await RealAgent.withRunning(async (agent) => {
    const path = await agent.write("in/a.yaml", template);
    assert.equal((await agent.run(["service", "deploy", "a", path])).code, 0);
    assert.match((await agent.run(["doctor"])).stdout, /^hand edits +ok /m);

    const folder = `${agent.directory}/state/namespaces/default/service/a`;
    const document = `${folder}/service.1`;
    const written = await Deno.readTextFile(document);
    await Deno.writeTextFile(document, written.replace("by:", "by: somebody-else #"));
    const { code, stdout } = await agent.run(["doctor"]);
    assert.equal(code, 0, stdout);
    assert.ok(
      stdout.includes(`"${document}" was edited by hand, and the edit is in effect`),
      stdout,
    );
    const [, command] = /^To fix "hand edits": Undo the edit: (.*)$/m.exec(stdout) ?? [];
    const done = await new Deno.Command("sh", { args: ["-c", command] }).output();
    assert.ok(done.success);
    assert.equal(await Deno.readTextFile(document), written);
    assert.match((await agent.run(["doctor"])).stdout, /^hand edits +ok /m);

    await Deno.writeTextFile(document, "format: [");
    const broken = await agent.run(["doctor"]);
    assert.equal(broken.code, 1, broken.stdout);
    assert.match(
      broken.stdout,
      /^services +failed +Cannot read "[^"]*service\.1": the file is damaged/m,
    );
    await Deno.writeTextFile(document, written);
  });
});
