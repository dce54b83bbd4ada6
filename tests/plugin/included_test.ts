/** Runs the golden case scenarios and the `plugin test` conformance checks against every built-in plugin. */
import assert from "node:assert/strict";
import { readCases } from "../../core/author/mod.ts";
import { conformanceChecks } from "../../core/author/conformance.ts";
import type { Item } from "../../core/plugin/mod.ts";
import { includedNames } from "../../scripts/build/plugins.ts";
import type { PluginHost } from "../support/plugins/plugin_host.ts";
import { item } from "../support/plugins/plugin_requests.ts";
import { withPodman } from "../support/plugins/podman_host.ts";

const type = (name: string) => [`org.khutulun:1.0::${name}`];
const restarts = { restart: "always", restart_delay: "1.0 s", stop_timeout: "10.0 s" };
const digest = `sha256:${"0".repeat(64)}`;

const items: Record<string, Partial<Item>> = {
  directory: { properties: { mode: "0750", keep: false } },
  distrobox: {
    types: type("Box"),
    properties: { image: "example.org/f:1", user: "ann", ...restarts },
  },
  firewall: { types: type("Port"), claims: { port: "5432" }, properties: { open_to: ["cluster"] } },
  libvirt: {
    types: type("VirtualMachine"),
    properties: { memory: "1073741824 B", cpus: 1, image: "/srv/it.qcow2", ...restarts },
  },
  nspawn: { types: type("SystemContainer"), properties: { image: "/srv/it.tar", ...restarts } },
  package: { types: type("Package"), properties: { names: { debian: "jq" } } },
  podman: { types: type("Container"), properties: { image: "example.org/db:1", ...restarts } },
  process: { types: type("Process"), properties: { command: ["/bin/sleep", "9"], ...restarts } },
  script: {
    types: type("Software"),
    operations: {
      "standard.create": {
        types: type("Lifecycle.Standard"),
        files: [{ path: "/state/create.sh", digest, fileName: "create.sh" }],
        inputs: {},
        digest,
      },
    },
  },
  "source-folder": {
    types: type("Process"),
    artifacts: {
      code: {
        types: ["org.khutulun:1.1::SourceFolder"],
        path: "/var/lib/khutulun/data/khutulun.folders/1",
        hostPath: "/var/lib/khutulun/data/builds.default.shop/releases/release-1",
        fileName: "app",
        digest,
        properties: { build: "make" },
      },
    },
  },
  systemd: {
    properties: {
      description: "",
      command: ["/bin/sleep", "9"],
      restart: "always",
      restartMs: 1_000,
      stopMs: 10_000,
    },
  },
  tcp: { types: type("Port"), claims: { port: "9001" } },
  tofu: { types: type("Module"), properties: { state_key: "state-key" } },
  unit: { types: type("Unit"), properties: { unit: "nginx.service" } },
};

const nothing = () => ({ exit: 1 });
const commands = { nft: nothing, "dpkg-query": nothing, "apt-mark": () => ({}), ss: () => ({}) };

Deno.test("every built-in plugin has a test item in this file", () => {
  assert.deepEqual(Object.keys(items), includedNames());
});

async function assertConformance(host: PluginHost, plugin: string, given: Item): Promise<void> {
  const calls = [{ verb: "reconcile", items: [given], host: {} }];
  const checks = conformanceChecks(readCases(JSON.stringify({ calls }), plugin).calls);
  assert.equal(checks.length, 4);
  for (const { name, cases: [only], check } of checks) {
    const found = await check(only, async ({ verb, items }) => {
      const answer = await host.call(plugin, verb, items as Item[]);
      return { response: { items: answer.items }, steps: answer.steps };
    });
    assert.deepEqual({ name, found }, { name, found: [] });
  }
}

for (const [plugin, parts] of Object.entries(items)) {
  Deno.test(`plugin ${plugin} passes the conformance checks`, async () => {
    await withPodman({ commands, facts: { distribution: "debian" } }, async (host) => {
      const given = item({ id: "größe-🦊-0", name: "khutulun.shop.size-0", ...parts });
      const unit = new TextEncoder().encode("[Service]\nExecStart=/usr/sbin/nginx\n");
      host.machine.disk.writeNew("/etc/systemd/system/nginx.service", unit, 0o644);
      const { items: [answer], steps } = await host.call(plugin, "reconcile", [given]);
      assert.equal(answer.id, given.id);
      assert.ok(steps.length > 0 || answer.phase === "ready", answer.why);
      await assertConformance(host, plugin, given);
      const gone = await host.call(plugin, "remove", [{
        ...given,
        want: "absent",
        properties: {},
      }]);
      assert.deepEqual([gone.items[0].phase, gone.steps], ["absent", []]);
      assert.deepEqual((await host.call(plugin, "describe", [])).steps, []);
    });
  });
}
