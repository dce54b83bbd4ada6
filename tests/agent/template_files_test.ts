/** Tests of files from registered profiles, and of files whose source has private permissions. */
import { deepEqual, equal } from "node:assert/strict";
import { toscaLanguage } from "../../core/agent/mod.ts";
import { privateFilesName } from "../../core/base/mod.ts";
import { SimulatedHost, uploadOf } from "../support/simulation/simulated_host.ts";
import { follow, helloRef as ref } from "../support/simulation/simulated_service.ts";
import { readTree } from "../tosca/files.ts";

const root = new URL("../..", import.meta.url).pathname;
const version = "tosca_definitions_version: tosca_2_0\n";
const head = `${version}imports: [ profile: "org.khutulun:1.0" ]\n`;

async function startHost() {
  const files = await readTree(`${root}/profiles/org.khutulun/1.0`);
  const host = await SimulatedHost.seeded({}, {}, new Map([["org.khutulun:1.0", files]]));
  host.language = toscaLanguage();
  const life = await host.start();
  const { handlers } = life.agent;
  const deploy = async (files: Record<string, string>): Promise<void> => {
    const request = { ref, template: { upload: uploadOf(files) } };
    const { problems, generation } = await host.clock.run(handlers.services.deploy(request));
    deepEqual(problems, []);
    equal((await host.clock.run(follow(handlers, generation)))?.kind, "settled");
  };
  return { host, life, handlers, deploy };
}

Deno.test("deploy() copies the artifacts of a registered profile's types to the host", async () => {
  const { host, life, handlers, deploy } = await startHost();
  const profile = `${head}profile: web:1.0
node_types:
  Web:
    derived_from: Process
    artifacts:
      serve: { type: Script, file: files/serve.sh }
      config: { type: RenderedFile, file: files/web.conf.j2 }
      page: { type: File, file: page.html }
`;
  const files = { "profile.yaml": profile, "files/serve.sh": "serve", "files/web.conf.j2": "conf" };
  const where = { namespace: "default" };
  await host.clock.run(handlers.packages.register("profile", uploadOf(files), where));
  await deploy({
    "page.html": "of the template",
    "service.yaml": `${version}imports: [ profile: "web:1.0" ]
service_template:
  node_templates:
    web: { type: Web, properties: { command: [ web, { $get_artifact: [ SELF, serve ] } ] } }
`,
  });
  const brought = ["serve.sh", "web.conf", "page.html"]
    .map((name) => host.files()[`/own/data/khutulun.hello.web-0/${name}`]);
  deepEqual(brought, ["serve", "conf", "of the template"]);
  await life.stop();
});

Deno.test("deploy() keeps a file private on the host for as long as its source is private", async () => {
  const { host, life, deploy } = await startHost();
  const files = {
    "key": "key",
    "page": "page",
    "pin": "pin",
    "service.yaml": `${head}service_template:
  node_templates:
    web:
      type: Process
      properties: { command: [ web ] }
      artifacts: { key: { type: File, file: key }, page: { type: File, file: page }, pin: { type: PrivateFile, file: pin } }
`,
  };
  const modes = (): unknown[] =>
    ["key", "page", "pin"].map((name) =>
      host.machine.disk.stat(`/own/data/khutulun.hello.web-0/${name}`)?.mode
    );
  await deploy({ ...files, [privateFilesName]: "key\n" });
  deepEqual(modes(), [0o600, 0o755, 0o600]);
  await deploy(files);
  deepEqual(modes(), [0o755, 0o755, 0o600]);
  await life.stop();
});
