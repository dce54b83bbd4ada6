/** Tests that a request keeps the versions of its substituting templates. */
import { deepEqual, equal, match } from "node:assert/strict";
import type { AgentContext } from "../../core/agent/runtime/context/agent_context.ts";
import { pruneController } from "../../core/agent/services/packages/package_pruner.ts";
import { openStore, type Store } from "../../core/store/mod.ts";
// Loaded ahead, because virtual time would pass while the CLI loads the module.
import "../../core/cli/folders/send_folders.ts";
import { ComposeHost } from "../support/cli/compose_host.ts";

const ref = { namespace: "default", service: "shop" };
const head = `tosca_definitions_version: tosca_2_0
imports: [{ profile: "org.khutulun:1.1" }, { profile: "store:1.0" }]
`;

async function register(cli: ComposeHost, version: string): Promise<void> {
  cli.files["store/service.yaml"] = `${head}service_template:
  substitution_mappings: { node_type: Store }
  node_templates:
    server: { type: Process, properties: { command: [web, ${version}], user: root } }
    files:
      type: Container
      artifacts: { site: { type: Folder, file: site } }
      properties: { image: "example.org/web:1", files: { /www: site } }
`;
  cli.files["store/site/index.html"] = "page";
  await cli.succeed("template register store --name store");
}

function withShop(test: (cli: ComposeHost, store: Store) => Promise<void>): Promise<void> {
  return ComposeHost.with(async (cli) => {
    cli.files["profile.yaml"] = `tosca_definitions_version: tosca_2_0
profile: store:1.0
node_types: { Store: {} }
`;
    cli.files["shop/service.yaml"] = `${head}service_template:
  node_templates: { app: { type: Store, directives: [substitute] } }
`;
    await cli.succeed("profile register profile.yaml");
    await register(cli, "one");
    await cli.succeed("service deploy shop shop");
    const options = { ...cli.host.ports().ports, writer: { host: "test", boot: "test" } };
    await test(cli, await cli.host.clock.run(openStore({ ...options, root: "/state" })));
  }, (argv) => argv.includes("broken") ? { exitsAfterMs: 100, exit: 1 } : {});
}

function versions(cli: ComposeHost): string[] {
  return cli.host.machine.running().flatMap(({ argv }) => argv[0] === "web" ? argv[1] : []);
}

/** Replaces the request and the graph by those that a version without pins would have written. */
function dropPins({ host }: ComposeHost, store: Store): Promise<void> {
  return host.clock.run((async () => {
    const [asked, graph] = [(await store.asked(ref).newest())!, (await store.graph(ref).newest())!];
    const { substitutes: _, ...spec } = asked.spec;
    const { generation } = await store.asked(ref).write(spec, asked.generation);
    await store.graph(ref).write(
      { ...graph.spec, serviceGeneration: generation },
      graph.generation,
    );
    await host.clock.sleep(60_000);
  })());
}

async function prune({ host }: ComposeHost, store: Store): Promise<void> {
  let nowMs = 0;
  const membership = { list: () => [{ id: "test", liveness: "alive" }] };
  const context = { clock: { monotonicMs: () => nowMs }, host: "test", membership, store };
  const pruner = pruneController(context as unknown as AgentContext);
  for (; nowMs < 48 * 3_600_000; nowMs += 24 * 3_600_000) {
    await host.clock.run(pruner.reconcile(undefined, new AbortController().signal));
  }
}

for (const isOlder of [false, true]) {
  const request = isOlder ? "a request without pins" : "a request";

  Deno.test(`a rollback restores the substituting template of ${request}, also after pruning`, () =>
    withShop(async (cli, store) => {
      if (isOlder) await dropPins(cli, store);
      match((await cli.succeed("service plan shop shop")).stdout, /No changes/);
      await register(cli, "two");
      const container = () =>
        cli.host.machine.running().find(({ unit }) => unit?.includes("files"))!.pid;
      const pid = container();
      match((await cli.succeed("service plan shop shop")).stdout, /app\.files-0 +unchanged/);
      await cli.succeed("service deploy shop shop");
      equal(container(), pid);
      deepEqual(versions(cli), ["two"]);
      const { stdout } = await cli.succeed("service history shop -o json");
      match(stdout, /substituting template default\/store: \w{12} → \w{12}/);
      match(stdout, /"settings: app.server"/);
      await prune(cli, store);
      await cli.succeed("service rollback shop");
      deepEqual(versions(cli), ["one"]);
    }));

  Deno.test(`a failed version of a substituting template is rolled back to ${request}`, () =>
    withShop(async (cli, store) => {
      if (isOlder) await dropPins(cli, store);
      await register(cli, "broken");
      equal((await cli.run("service deploy shop shop")).code, 1);
      await cli.host.clock.advance(30_000);
      deepEqual(versions(cli), ["one"]);
    }));

  Deno.test(`scaling and restarting keep the substituting template of ${request}`, () =>
    withShop(async (cli, store) => {
      if (isOlder) await dropPins(cli, store);
      const newest = async () => (await cli.host.clock.run(store.asked(ref).newest()))!.generation;
      const before = await newest();
      await register(cli, "two");
      await cli.succeed("service restart shop");
      equal(await newest(), before);
      await cli.succeed("service scale shop app.server=2");
      deepEqual(versions(cli), ["one", "one"]);
    }));
}
