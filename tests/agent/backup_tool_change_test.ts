/** Tests a change of the tool of a Backup policy that has backups. */
import { doesNotMatch, match } from "node:assert/strict";
import { type FakeCommand, MemoryDisk } from "../../core/sim/mod.ts";
import { backupFolder } from "../laws/cases/values.ts";
import { borgCommand, fileCommands } from "../laws/sim/file_commands.ts";
import { ComposeHost } from "../support/cli/compose_host.ts";

function template(properties: string): string {
  return `tosca_definitions_version: tosca_2_0
imports: [{ profile: "org.khutulun:1.1" }]
service_template:
  node_templates:
    data: { type: Directory, properties: { path: /srv/data } }
    web: { type: Process, properties: { command: [web], user: root }, requirements: [directory: data] }
  policies:
    - saved: { type: Backup, targets: [data], properties: { to: ${backupFolder}, ${properties} } }
`;
}

Deno.test("a password changes the backup tool with a warning, and the tar backups stay restorable", () => {
  const nas = new MemoryDisk();
  nas.makeDirectory(backupFolder, 0o755, true);
  let fakeBorg: FakeCommand | undefined;
  const borg: FakeCommand = (argv, machine, command) =>
    (fakeBorg ??= borgCommand(machine.clock))(argv, machine, command);
  return ComposeHost.with(
    async (cli) => {
      const deploy = async (properties: string, verb = "deploy"): Promise<string> => {
        cli.files["shop/service.yaml"] = template(properties);
        const { stdout, stderr } = await cli.succeed(`service ${verb} shop shop`);
        return stdout + stderr;
      };
      cli.files.key = "sesame";
      await cli.succeed("secret set key --file key");
      await deploy("schedule: by-hand");
      cli.host.machine.disk.append("/srv/data/page", new Uint8Array(1), 0o644, true);
      const made = await cli.succeed("data backup shop -o json");
      const [first] = /\d{8}T\d{6}Z/.exec(made.stdout)!;
      doesNotMatch(await deploy("schedule: by-hand, tool: tar", "plan"), /another tool/);
      match(await deploy("schedule: by-hand, password: key", "plan"), /"data" .*another tool/);
      await deploy("schedule: by-hand, password: key");
      await cli.succeed("data restore shop --backup latest --trial");

      nas.rename(backupFolder, "/unmounted");
      nas.makeDirectory(backupFolder, 0o755, true);
      match((await cli.run("data backup shop")).stderr, /Mount the disk/);
      nas.removeAll(backupFolder);
      nas.rename("/unmounted", backupFolder);
      await cli.succeed("data backup shop");
      match(
        (await cli.run("data restore shop --backup 20200101T000000Z --trial")).stderr,
        RegExp(first),
      );
      await cli.succeed(`data restore shop --backup ${first} --trial`);
    },
    undefined,
    { commands: { ...fileCommands(nas), borg } },
  );
});
