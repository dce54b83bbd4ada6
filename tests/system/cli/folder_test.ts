/** Tests a Folder from the user's disk, through `template pack`, to the process that reads it. */
import { deepEqual, doesNotMatch, equal, match } from "node:assert/strict";
import { eventually } from "../../support/eventually.ts";
import { RealAgent } from "../../support/system/real_agent.ts";

const template = `tosca_definitions_version: tosca_2_0
imports: [ { profile: org.khutulun:1.0 } ]
service_template:
  node_templates:
    app:
      type: Process
      artifacts: { app: { type: Folder, file: . } }
      properties:
        working_directory: { $get_artifact: [ SELF, app ] }
        command: [ sh, -c, 'echo $(./start) $(ls); exec sleep 1000' ]
`;

Deno.test("a packed Folder reaches its process, and its old copy is removed after an update", async () => {
  await RealAgent.withRunning(async (agent) => {
    const [source, pack] = ["shop", "out/pack"].map((name) => `${agent.directory}/${name}`);
    await agent.write("shop/service.yaml", template);
    await Deno.chmod(await agent.write("shop/bin/run", "#!/bin/sh\necho one\n"), 0o755);
    await Deno.symlink("bin/run", `${source}/start`);
    await Deno.mkdir(`${source}/empty`);
    const logged = (text: string) =>
      eventually(async () => (await agent.must("service", "logs", "shop")).includes(text));

    await agent.must("template", "pack", source, "--to", pack);
    match((await agent.run(["template", "pack", pack, "--to", source])).stderr, /is not a packed/);
    await agent.must("service", "deploy", "shop", pack);
    await logged("one bin empty start");
    match(await agent.must("service", "deploy", "shop", source), /No changes/);

    await agent.write("shop/bin/run", "#!/bin/sh\necho two\n");
    await agent.must("template", "pack", source, "--to", pack);
    deepEqual([...Deno.readDirSync(`${agent.directory}/out`)].map(({ name }) => name), ["pack"]);
    await agent.must("service", "deploy", "shop", pack, "--min-uptime", "0s");
    await logged("two bin empty start");
    equal(agent.serviceFiles().filter((path) => path.endsWith("/bin/run")).length, 1);

    await agent.write("out/pack/template/service.yaml", "");
    match((await agent.run(["service", "plan", "shop", pack])).stderr, /was changed or damaged/);
    await agent.must("service", "delete", "shop");
    doesNotMatch(agent.serviceFiles().join("\n"), /shop/);
  });
});
