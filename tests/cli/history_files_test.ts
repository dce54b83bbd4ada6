/** The history names the changed files of a template. */
import { equal } from "node:assert/strict";
// Loaded ahead, because virtual time would pass while the CLI loads the module.
import "../../core/cli/folders/send_folders.ts";
import { ComposeHost } from "../support/cli/compose_host.ts";

function template(flag: string): string {
  return `tosca_definitions_version: tosca_2_0
imports: [{ profile: "org.khutulun:1.1" }]
node_types:
  App:
    derived_from: Process
    artifacts: { code: { type: Folder, file: app }, config: { type: File, file: conf/app.ini } }
    interfaces:
      standard: { operations: { delete: { implementation: { primary: { type: Script, file: clean.sh } } } } }
service_template:
  node_templates:
    web:
      type: App
      properties: { command: [web, ${flag}, { $get_artifact: [SELF, code] }], user: root }
    worker: { type: App, properties: { command: [web, worker], user: root } }
`;
}

async function changesOf(cli: ComposeHost, files: Record<string, string>): Promise<string> {
  for (const [path, text] of Object.entries(files)) cli.files[`notes/${path}`] = text;
  await cli.succeed("service deploy notes notes");
  const { stdout } = await cli.succeed("service history notes");
  return stdout.trimEnd().split(/ {2,}/).at(-1)!;
}

Deno.test("the history distinguishes changed files from changed settings, and names each file once", () =>
  ComposeHost.with(async (cli) => {
    await changesOf(cli, {
      "service.yaml": template("a"),
      "app/a.py": "1",
      "conf/app.ini": "1",
      "clean.sh": "true",
    });
    equal(await changesOf(cli, { "app/a.py": "2" }), "files: app");
    equal(await changesOf(cli, { "clean.sh": "true; true" }), "files: clean.sh");
    equal(await changesOf(cli, { "service.yaml": template("b") }), "settings: web");
    equal(
      await changesOf(cli, { "service.yaml": template("c"), "app/b.py": "1", "conf/app.ini": "2" }),
      "files: app, conf/app.ini; settings: web",
    );
  }));

Deno.test("the history counts the changed files that it does not name", () =>
  ComposeHost.with(async (cli) => {
    const pages = (text: string) =>
      Object.fromEntries([..."abcdefg"].map((name) => [`www/${name}`, text]));
    const project = "services: { web: { image: example.org/web:1, volumes: [./www:/www:ro] } }";
    await changesOf(cli, { "compose.yaml": project, ...pages("1") });
    equal(await changesOf(cli, pages("2")), "files: www/a, www/b, www/c, www/d, www/e and 2 more");
  }));
