/** Tests that a request keeps the versions of its registered profiles. */
import { deepEqual, doesNotMatch, equal, match } from "node:assert/strict";
import { openStore } from "../../core/store/mod.ts";
import { ComposeHost } from "../support/cli/compose_host.ts";

const ref = { namespace: "default", service: "shop" };
const head = "tosca_definitions_version: tosca_2_0";

/** Registers the profile that the service imports only through `outer:1.0`. */
async function register(cli: ComposeHost, version: string, { type = "Web", hasFile = false } = {}) {
  cli.files["inner/profile.yaml"] = `${head}
profile: inner:1.0
imports: [{ profile: "org.khutulun:1.1" }]
node_types:
  ${type}:
    derived_from: Process
    properties: { command: { default: [web, ${version}] }, user: { required: true, default: root } }
    ${hasFile ? "artifacts: { page: { type: File, file: page.txt } }" : ""}
`;
  cli.files["inner/page.txt"] = "page";
  await cli.succeed("profile register inner");
}

function withShop(test: (cli: ComposeHost) => Promise<void>, hasFile = false): Promise<void> {
  return ComposeHost.with(async (cli) => {
    await register(cli, "one", { hasFile });
    cli.files["outer.yaml"] = `${head}
profile: outer:1.0
imports: [{ profile: "inner:1.0" }]
node_types: { Shop: { derived_from: Web } }
`;
    cli.files["shop/service.yaml"] = `${head}
imports: [{ profile: "outer:1.0" }]
service_template:
  node_templates: { web: { type: Shop } }
`;
    await cli.succeed("profile register outer.yaml");
    await cli.succeed("service deploy shop shop");
    await test(cli);
  }, (argv) => argv.includes("broken") ? { exitsAfterMs: 100, exit: 1 } : {});
}

function versions(cli: ComposeHost): string[] {
  return cli.host.machine.running().flatMap(({ argv }) => argv[0] === "web" ? argv[1] : []);
}

/** Replaces the request and the graph by those that a version without pins would have written. */
function dropPins({ host }: ComposeHost): Promise<void> {
  return host.clock.run((async () => {
    const writer = { host: "test", boot: "test" };
    const store = await openStore({ ...host.ports().ports, writer, root: "/state" });
    const [asked, graph] = [(await store.asked(ref).newest())!, (await store.graph(ref).newest())!];
    const { profiles: _, ...spec } = asked.spec;
    const { generation } = await store.asked(ref).write(spec, asked.generation);
    await store.graph(ref).write(
      { ...graph.spec, serviceGeneration: generation },
      graph.generation,
    );
    await host.clock.sleep(60_000);
  })());
}

for (const isOlder of [false, true]) {
  const request = isOlder ? "a request without pins" : "a request";

  Deno.test(`only a deploy changes the profile of ${request}, and rollbacks restore the profile`, () =>
    withShop(async (cli) => {
      // The graph shows a profile's version only in the paths of the profile's files.
      const hasFile = isOlder;
      if (isOlder) await dropPins(cli);
      match((await cli.succeed("service plan shop shop")).stdout, /No changes/);
      await register(cli, "broken", { hasFile });
      equal((await cli.run("service deploy shop shop")).code, 1);
      await cli.host.clock.advance(30_000);
      deepEqual(versions(cli), ["one"]);

      await register(cli, "two", { hasFile });
      await cli.succeed("service deploy shop shop");
      deepEqual(versions(cli), ["two"]);
      const { stdout } = await cli.succeed("service history shop -o json");
      match(stdout, /profile common\/inner:1\.0: \w{12} → \w{12}/);
      await register(cli, "three", { type: "Renamed" });
      await cli.succeed("service rollback shop");
      deepEqual(versions(cli), ["one"]);
      await cli.succeed("service scale shop web=2");
      deepEqual(versions(cli), ["one", "one"]);
      match((await cli.run("profile remove inner:1.0")).stderr, /AGENT_PACKAGE_USED/);
      match((await cli.succeed("profile list")).stdout, /inner:1\.0 .*shop/);
    }, isOlder));
}

Deno.test("only an imported profile with a changed type or file updates an instance", () =>
  withShop(async (cli) => {
    cli.files["other.yaml"] = `${head}\nprofile: other:1.0\n`;
    await cli.succeed("profile register other.yaml");
    match((await cli.succeed("service plan shop shop")).stdout, /No changes/);
    await cli.succeed("profile remove other:1.0");
    cli.files["inner/profile.yaml"] += "description: The same types\n";
    await cli.succeed("profile register inner");
    doesNotMatch((await cli.succeed("service plan shop shop")).stdout, /web-0 +update/);
    cli.files["inner/page.txt"] = "another page";
    await cli.succeed("profile register inner");
    match((await cli.succeed("service plan shop shop")).stdout, /web-0 +update/);
  }, true));

Deno.test("scaling keeps a built-in profile that a user has replaced", () =>
  withShop(async (cli) => {
    cli.files["other.yaml"] = `${head}\nprofile: org.khutulun:1.1\n`;
    await cli.succeed("profile register other.yaml");
    await cli.succeed("service scale shop web=2");
    deepEqual(versions(cli), ["one", "one"]);
  }));
