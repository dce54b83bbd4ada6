/** An Ansible playbook without a "#!" line cannot implement an operation. */
import { deepEqual, equal, match } from "node:assert/strict";
import { toscaLanguage } from "../../core/agent/mod.ts";
import { readEmbedded } from "../../core/platform/embedded/mod.ts";
import { ComposeHost } from "../support/cli/compose_host.ts";
import { runInMemory } from "../support/cli/fake_environment.ts";

const { profiles } = await readEmbedded(new URL("../../", import.meta.url));
const playbook = "- hosts: all\n  tasks: []\n";

const template = (node: string, type = "") =>
  `tosca_definitions_version: tosca_2_0
imports: [{ profile: org.oasis-open.simple:2.0 }]
node_types: { App: { derived_from: SoftwareComponent, ${type} } }
service_template:
  node_templates:
    db: { type: SoftwareComponent }
    app: { type: App, ${node} }
`;
const create = (script: string) =>
  `interfaces: { Standard: { operations: { create: ${script} } } }`;
const related = (operation: string) =>
  `requirements: [{ dependency: { node: db, relationship: { type: DependsOn,
      interfaces: { Configure: { operations: { ${operation} } } } } } }]`;
const artifact = "artifacts: { play: { type: Implementation, file: setup } }";

async function severities(service: string, setup: string): Promise<string[]> {
  const { stdout, code } = await runInMemory(["tosca", "validate", "service.yaml", "-o", "json"], {
    files: { "service.yaml": service, setup },
    profiles: () => Promise.resolve(profiles),
  });
  equal(code, 0, stdout);
  return JSON.parse(stdout).problems.filter(({ code }) => code === "TOSCA_PLAYBOOK")
    .map(({ severity }) => severity);
}

Deno.test("validate warns of a playbook in each form of an implementation", async () => {
  for (
    const service of [
      template(create("setup")),
      template(create("{ primary: { type: Implementation, file: setup } }")),
      template(`${artifact}, ${create("play")}`),
      template("", `${artifact}, ${create("play")}`),
      template(related("add_source: setup")),
      template(`${artifact}, ${related("pre_configure_source: play")}`),
    ]
  ) deepEqual(await severities(service, playbook), ["warning"], service);
});

Deno.test("a playbook is recognised by its content, and only as the file that is executed", async () => {
  const service = template(create("setup"));
  for (
    const text of [
      "# Greets.\r\n---\r\n- name: Greet\r\n  hosts: web\r\n  vars: { a: !vault x }\r\n",
      "\uFEFF%YAML 1.1\n---\n- ansible.builtin.import_playbook: other.yml\n",
      '[{ "hosts": "all" }]',
    ]
  ) deepEqual(await severities(service, text), ["warning"], text);
  for (
    const text of [`#!/usr/bin/ansible-playbook\n${playbook}`, `cat <<EOF\n${playbook}EOF\n`, ""]
  ) deepEqual(await severities(service, text), [], text);
  const wrapped = template(create("{ primary: run.sh, dependencies: [setup] }"));
  deepEqual(await severities(wrapped, playbook), []);
});

Deno.test("a plan refuses a playbook, unless the deployed service has it already", async () => {
  const language = toscaLanguage();
  await ComposeHost.with(async (host) => {
    host.files["service.yaml"] = template(create("setup"));
    host.files.setup = playbook;
    const refused = await host.run("service plan app service.yaml");
    equal(refused.code, 3);
    match(refused.stderr, /service\.yaml:7[^]*#!\S+ -S ansible-playbook/);

    // Earlier versions accepted the playbook.
    const { compile } = host.host.language!;
    host.host.language!.compile = (request) => language.compile({ ...request, mustRun: undefined });
    await host.succeed("service deploy app service.yaml --no-wait");
    host.host.language!.compile = compile;

    host.files["service.yaml"] += "  outputs: { word: { type: string, value: new } }\n";
    const { stderr } = await host.succeed("service plan app service.yaml");
    match(stderr, /is an Ansible playbook/);
    await host.succeed("service delete app");
  });
});
