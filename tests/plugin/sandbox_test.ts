/** The units and commands of the profile 1.1. The lab scenario `sandbox` verifies their effect on real hosts. */
import assert from "node:assert/strict";
import type { JsonObject } from "../../core/base/mod.ts";
import type { Item } from "../../core/plugin/mod.ts";
import { PluginHost } from "../support/plugins/plugin_host.ts";
import { item, relation } from "../support/plugins/plugin_requests.ts";

const types = ["org.khutulun:1.1::Process", "org.khutulun:1.0::Process"];
const asService = { run_as: "service", user: "khutulun-70001" };

function web(properties: JsonObject, relations: Item["relations"] = []): Item {
  return item({ id: "web-0", types, properties: { command: ["serve"], ...properties }, relations });
}

function uses(path: string, properties: JsonObject = {}): Item["relations"][number] {
  return relation({
    properties,
    other: { types: ["org.khutulun:1.0::Directory"], attributes: { path } },
  });
}

async function unitLines(host: PluginHost, wanted: Item): Promise<string[]> {
  const { steps } = await host.call("process", "reconcile", [wanted]);
  const writes = steps.flatMap((step) => "write" in step.do ? [step.do.write] : []);
  return writes.find(({ path }) => path.endsWith(".service"))!.text!.split("\n");
}

Deno.test("an item whose compiler has ignored auto_environment is refused", async () => {
  const properties = { ...asService, auto_environment: true };
  const container = item({
    id: "db-0",
    types: ["org.khutulun:1.1::Container", "org.khutulun:1.0::Container"],
    properties: { ...properties, image: "localhost/db" },
  });
  await PluginHost.with({}, async (host) => {
    for (const [plugin, each] of [["process", web(properties)], ["podman", container]] as const) {
      for (const verb of ["place", "reconcile"] as const) {
        await assert.rejects(
          host.call(plugin, verb, [each]),
          (error: { problem: object }) =>
            JSON.stringify(error.problem).includes("auto_environment"),
        );
      }
    }
  });
});

Deno.test("a 1.1 item from an agent that does not know 1.1 is refused", async () => {
  const container = item({
    id: "db-0",
    types: ["org.khutulun:1.1::Container", "org.khutulun:1.0::Container"],
    properties: { image: "localhost/db" },
  });
  await PluginHost.with({}, async (host) => {
    for (const [plugin, each] of [["process", web({})], ["podman", container]] as const) {
      for (const verb of ["place", "reconcile"] as const) {
        await assert.rejects(
          host.call(plugin, verb, [each]),
          (error: { problem: object }) => JSON.stringify(error.problem).includes("too old"),
        );
      }
    }
  });
});

Deno.test("a sandbox mounts the process's directories, and paths stay text", async () => {
  await PluginHost.with({}, async (host) => {
    const relations = [uses('/srv/a "b":%n'), uses("/srv/c", { read_only: true })];
    const lines = await unitLines(host, web(asService, relations));
    assert.deepEqual(lines.filter((line) => /^(Bind|Capability|User)/.test(line)), [
      "User=khutulun-70001",
      "CapabilityBoundingSet=",
      'BindPaths="/srv/a \\"b\\":%%n"',
      'BindReadOnlyPaths="-/srv/c"',
    ]);
  });
});

Deno.test("a setting replaces one directive, in the unit and in commands", async () => {
  await PluginHost.with({}, async (host) => {
    const settings = {
      ProtectHome: "no",
      AmbientCapabilities: "CAP_NET_RAW",
      RuntimeDirectory: "web",
    };
    const wanted = web({ ...asService, settings, environment: { PASSWORD: "tiger" } });
    const isOfSettings = (line: string): boolean =>
      /^(ProtectHome|Capability|RuntimeDir)/.test(line);
    const lines = await unitLines(host, wanted);
    const expected = ["CapabilityBoundingSet=CAP_NET_RAW", "ProtectHome=no"];
    assert.deepEqual(lines.filter(isOfSettings), [...expected, "RuntimeDirectory=web"]);
    const sandbox = lines.filter((line) =>
      /^(Protect|Private|Restrict|SystemCall|NoNew|User)/.test(line)
    );
    for (const check of [false, true]) {
      const { items } = await host.call("process", "interact", [wanted], { argv: ["id"], check });
      const { argv } = items[0].command!;
      const properties = argv.map((word) => word.replace(/^--property=/, ""));
      assert.deepEqual(properties.filter(isOfSettings), expected);
      assert.deepEqual(sandbox.filter((line) => !properties.includes(line)), []);
      assert.ok(!argv.join(" ").includes("tiger"));
    }
  });
});

Deno.test("root has no sandbox, the agent's user has no mounts, and 1.0 ignores run_as", async () => {
  await PluginHost.with({}, async (host) => {
    const hardening = async (wanted: Item): Promise<string[]> =>
      (await unitLines(host, wanted)).filter((line) => /^(NoNew|ProtectSystem)/.test(line));
    assert.deepEqual(await hardening(web({ run_as: "unchanged", user: "root" })), []);
    assert.deepEqual(await hardening(web({ run_as: "agent" })), ["NoNewPrivileges=yes"]);
    assert.deepEqual(await hardening({ ...web(asService), types: types.slice(1) }), []);
  });
});
