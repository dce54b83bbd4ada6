/** Tests an Archive artifact end to end, from the user's folder to the running program. */
import { deepEqual, equal, match } from "node:assert/strict";
import { eventually } from "../../support/eventually.ts";
import { RealAgent } from "../../support/system/real_agent.ts";

const template = `tosca_definitions_version: tosca_2_0
imports: [ { profile: org.khutulun:1.0 } ]
service_template:
  node_templates:
    app:
      type: Process
      artifacts:
        app: { type: Archive, file: app.tar.gz, properties: { strip: 1 } }
      properties:
        command: [ $concat: [ { $get_artifact: [ SELF, app ] }, /bin/run ] ]
`;

Deno.test("an archive is unpacked for its program, and a changed archive restarts the program", async () => {
  await RealAgent.with(async (agent) => {
    const pack = async (said: string) => {
      const script = `#!/bin/sh\necho "${said} in $0"\nexec sleep 1000\n`;
      await Deno.chmod(await agent.write("app-1/bin/run", script), 0o755);
      const args = ["--create", "--gzip", "--file", "shop/app.tar.gz", "app-1"];
      const { success } = await new Deno.Command("tar", { args, cwd: agent.directory }).output();
      equal(success, true);
    };
    await agent.start();
    const file = await agent.write("shop/service.yaml", template);
    const deploy = () => agent.run(["service", "deploy", "shop", file]);

    await Deno.writeTextFile(`${agent.directory}/shop/app.tar.gz`, "<html>Not found</html>");
    const refused = await deploy();
    match(refused.stderr, /Cannot unpack the file "app.tar.gz" of artifact "app"/);
    match(refused.stderr, /neither a tar nor a zip archive/);
    deepEqual(await agent.ask("service", "list"), []);

    for (const said of ["first", "second"]) {
      await pack(said);
      const { code, stderr } = await deploy();
      equal(code, 0, stderr);
      let stdout = "";
      await eventually(async () =>
        (stdout = await agent.must("service", "logs", "shop")).includes(said)
      );
      const folder = new RegExp(`${said} in (\\S+/khutulun.shop.app-0)/app-[0-9a-f]{8}/bin/run`);
      match(stdout, folder);
      const found = Array.from(Deno.readDirSync(folder.exec(stdout)![1]));
      equal(found.filter((each) => each.isDirectory).length, 1);
    }
    equal((await agent.run(["service", "delete", "shop"])).code, 0);
    deepEqual(await agent.ask("data", "list"), []);
  });
});
