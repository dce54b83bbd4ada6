/** Tests `khutulun apply` with a real agent. */
import { deepEqual, equal, match } from "node:assert/strict";
import type { ServiceView } from "../../../core/api/mod.ts";
import { eventually } from "../../support/eventually.ts";
import type { RealAgent } from "../../support/system/real_agent.ts";
import { RealCluster } from "../../support/system/real_cluster.ts";

const template = `tosca_definitions_version: tosca_2_0
imports: [ { profile: "org.khutulun:1.0" } ]
service_template:
  inputs: { seconds: { type: string, default: "1000" } }
  node_templates:
    web: { type: Process, properties: { command: [ sleep, { $get_input: seconds } ] } }
`;

async function folderOn(agent: RealAgent) {
  await agent.write("git/sleep.yaml", template);
  return {
    agent,
    describe: (services: string, name = "home") =>
      agent.write("git/services.yaml", `name: ${name}\nservices: { ${services} }\n`),
    apply: (...args: string[]) => agent.run(["apply", `${agent.directory}/git`, ...args]),
    names: async () =>
      (await agent.ask("service", "list") as ServiceView[]).map(({ ref }) => ref.service),
  };
}

const withFolder = (work: (folder: Awaited<ReturnType<typeof folderOn>>) => Promise<void>) =>
  RealCluster.with(["one"], async (cluster) => work(await folderOn(cluster.of("one"))));

const [shop, wiki] = ["shop: { template: sleep.yaml }", "wiki: { template: sleep.yaml }"];

Deno.test("apply is idempotent, reverts drift, and deletes services only with --prune", () =>
  withFolder(async ({ agent, describe, apply, names }) => {
    await describe(`${shop}, ${wiki}`);
    await agent.write(
      "git/team/services.yaml",
      "namespace: team\nservices:\n  blog: { template: ../sleep.yaml, scale: { web: 2 } }\n",
    );
    equal((await apply("--check")).code, 1);
    equal((await apply()).code, 2, "there is no terminal to confirm at");
    deepEqual(await names(), []);
    const first = await apply("--yes");
    equal(first.code, 0, first.stderr);
    match(first.stdout, /\+ team\/blog {2}create\n.*web-0.*\n.*web-1/);
    deepEqual(await names(), ["shop", "wiki", "blog"]);
    equal((await apply()).stdout, 'No changes: 3 services of folder "home" are up to date\n');

    await agent.run(["service", "scale", "shop", "web=2"]);
    await agent.run(["service", "delete", "wiki"]);
    const drifted = await apply("--yes");
    match(drifted.stdout, /~ shop {2}update\n {4}drift: Changed by .*web/);
    match(drifted.stdout, /\+ wiki {2}create\n {4}drift: It was deleted/);
    equal((await apply("--check")).code, 0);

    await agent.run(["service", "deploy", "own", `${agent.directory}/git/sleep.yaml`]);
    await describe(shop);
    for (const _ of ["once", "again"]) {
      match((await apply()).stdout, /- wiki {2}was removed from the folder/);
    }
    deepEqual(await names(), ["own", "shop", "wiki", "blog"]);
    equal((await apply("--prune", "--yes")).code, 0);
    deepEqual(await names(), ["own", "shop", "blog"]);

    await describe(shop, "other");
    match((await apply("--yes")).stderr, /CLI_FOLDER_CONFLICT/);
    await describe("");
    await apply("--release");
    equal((await apply("--check")).code, 0);
    deepEqual(await names(), ["own", "shop", "blog"]);
  }));

Deno.test("apply changes nothing if any entry in the folder is invalid", () =>
  withFolder(async ({ agent, describe, apply, names }) => {
    for (
      const [services, said] of [
        ["wiki: { templat: sleep.yaml }", /services.yaml:2:\d+: CLI_FILE[^]*"template"/],
        ["wiki: { template: none.yaml }", /There is no file/],
        ["wiki: { template: unregistered }", /default\/wiki/],
        ["wiki: { template: sleep.yaml, inputs: { second: 1 } }", /default\/wiki.*second/],
        ["wiki: { template: sleep.yaml, scale: { web: many } }", /Invalid number/],
        ["Wiki: { template: sleep.yaml }", /Invalid service name/],
      ] as const
    ) {
      await describe(`${shop}, ${services}`);
      const { code, stderr } = await apply("--yes");
      match(stderr, said);
      equal(code === 3 || code === 4, true, stderr);
    }
    await agent.write("git/services.yaml", "");
    match((await apply("--yes", "--prune")).stderr, /is not a map/);
    deepEqual(await names(), []);
  }));

Deno.test("apply --watch applies changes to the folder, and does not retry a change that was rolled back", () =>
  withFolder(async ({ agent, describe, names }) => {
    await describe(shop);
    const words = ["apply", `${agent.directory}/git`, "--watch", "--yes", "--every", "200ms"];
    const history = () => agent.ask("service", "history", "shop");
    const { code, stderr } = await agent.run(words, {
      async during(process) {
        await eventually(async () => (await agent.ask("service", "list"))[0]?.phase === "ready");
        const broken = "shop: { template: sleep.yaml, inputs: { seconds: never } }";
        await describe(broken);
        await eventually(async () => (await history()).length === 3);
        await describe(`${broken}, ${wiki}`);
        await eventually(async () => (await names()).includes("wiki"));
        process.kill("SIGINT");
      },
    });
    equal(code, 0, stderr);
    match(stderr, /AGENT_ROLLED_BACK/);
    equal((await history()).length, 3);
  }));

Deno.test("apply --prune needs --confirm to delete all services of a file or of the folder", () =>
  withFolder(async ({ agent, describe, apply, names }) => {
    await describe(shop);
    await agent.write(
      "git/module/services.yaml",
      "services: { wiki: { template: ../sleep.yaml } }",
    );
    equal((await apply("--yes")).code, 0);

    await Deno.remove(`${agent.directory}/git/module/services.yaml`);
    const refused = await apply("--yes", "--prune");
    match(
      refused.stderr,
      /CLI_PRUNE_MANY[^]*wiki[^]*"module\/services.yaml" is missing[^]*--confirm/,
    );
    equal(refused.code === 0, false);
    equal((await apply("--dry-run", "--prune")).code, 0);
    await agent.write("git/services.yaml", "name: home\n");
    match((await apply("--yes", "--prune")).stderr, /Folder "home" no longer has any service/);
    deepEqual(await names(), ["shop", "wiki"]);

    equal((await apply("--yes", "--prune", "--confirm")).code, 0);
    deepEqual(await names(), []);
  }));
