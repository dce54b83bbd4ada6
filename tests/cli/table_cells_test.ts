/** Tables show one line of a failure, and `why` and JSON show the whole text. */
import { doesNotMatch, match } from "node:assert/strict";
import { ComposeHost } from "../support/cli/compose_host.ts";

const template = `tosca_definitions_version: tosca_2_0
imports: [{ profile: "org.khutulun:1.1" }]
service_template:
  node_templates:
    migrate: { type: Process, properties: { command: [web, migrate], user: root, schedule: once } }
    web:
      type: Process
      properties: { command: [web], user: root }
      requirements: [{ dependency: migrate }]
`;
const failure = { exitsAfterMs: 1_000, exitCode: 1 };

function journalctl(argv: readonly string[]): { stdout?: string } {
  return argv.includes("--output=json") ? {} : { stdout: "Traceback:\nKeyError: 'notes'\n" };
}

Deno.test("the log of a failed job is in no table of the service or of its connections", () =>
  ComposeHost.with(
    async (cli) => {
      cli.files["notes/service.yaml"] = template;
      await cli.run("service deploy notes notes");
      for (const line of ["connection list", "instance list", "service show notes"]) {
        const { stdout } = await cli.succeed(line);
        match(stdout, /migrate-0 .*failed.* …$/m, `${line}\n${stdout}`);
        doesNotMatch(stdout, /KeyError/, line);
        match((await cli.succeed(`${line} -o json`)).stdout, /KeyError/, line);
      }
      match((await cli.run("why notes/migrate-0")).stdout, /KeyError/);
    },
    (argv) => argv.includes("migrate") ? failure : {},
    { commands: { journalctl } },
  ));
