/**
 * Tests that variables are stored in private files, and that older units with inline variables migrate only at a
 * restart.
 */
import assert from "node:assert/strict";
import type { Item } from "../../core/plugin/mod.ts";
import { PluginHost } from "../support/plugins/plugin_host.ts";
import { item } from "../support/plugins/plugin_requests.ts";
import { withPodman } from "../support/plugins/podman_host.ts";

const stem = "/etc/systemd/system/khutulun.shop.web-0";
const restart = "restart khutulun.shop.web-0.service";
const keys = (steps: readonly { key: string }[]): string[] => steps.map(({ key }) => key);

function web(type: string, environment: Record<string, string>, revision = 1): Item {
  const what: Item["properties"] = type === "Process"
    ? { command: ["serve"] }
    : { image: type === "SystemContainer" ? "/srv/web.tar" : "example.org/web:1" };
  const types = [`org.khutulun:1.0::${type}`];
  return item({ id: "web-0", types, revision, properties: { ...what, environment } });
}

/** Rewrites a unit as an earlier version wrote it, and removes the file with its variables. */
function makeInline(host: PluginHost, unit: string, file: string, from: string, to: string): void {
  const { disk } = host.machine;
  const text = disk.texts()[unit];
  assert(text.includes(from), text);
  for (const path of [unit, file]) disk.remove(path);
  disk.writeNew(unit, new TextEncoder().encode(text.replace(from, to)), 0o644);
  host.ledger.get("web-0")!.delete(`file:${file}`);
}

async function reload(host: PluginHost): Promise<void> {
  await host.processes.run({ argv: ["systemctl", "daemon-reload"], timeoutMs: 1_000 });
}

Deno.test("the process plugin's reconcile verb keeps variables in a private file, and restarts when they change", async () => {
  await PluginHost.with({}, async (host) => {
    const { disk } = host.machine;
    const before = disk.texts();
    await host.apply("process", "reconcile", [web("Process", { PASSWORD: "first" })]);
    assert.doesNotMatch(disk.texts()[`${stem}.service`], /first/);
    assert.equal(disk.stat(`${stem}.env`)?.mode, 0o600);

    // The agent is killed after it has written the new values.
    const changed = web("Process", { PASSWORD: 'a "$b`\\\nc' });
    await host.carryOut((await host.call("process", "reconcile", [changed])).steps.slice(0, 1));
    assert.deepEqual(keys((await host.apply("process", "reconcile", [changed])).steps), [restart]);
    assert.deepEqual(host.machine.running()[0].env, changed.properties.environment);

    await host.apply("process", "reconcile", [web("Process", {})]);
    assert.equal(disk.stat(`${stem}.env`), undefined);
    await host.apply("process", "reconcile", [changed]);
    await host.apply("process", "remove", [{ ...changed, want: "absent" }]);
    assert.deepEqual(disk.texts(), before);
  });
});

Deno.test("the process plugin's reconcile verb leaves inline variables in the unit until the next restart", async () => {
  await PluginHost.with({}, async (host) => {
    const environment = { PASSWORD: "first" };
    await host.apply("process", "reconcile", [web("Process", environment)]);
    const [unit, file] = [`${stem}.service`, `${stem}.env`];
    makeInline(host, unit, file, `EnvironmentFile=${file}`, "Environment=PASSWORD=first");
    await reload(host);
    const upgraded = await host.apply("process", "reconcile", [web("Process", environment)]);
    assert.deepEqual(upgraded.steps, []);
    await host.apply("process", "reconcile", [web("Process", environment, 2)]);
    assert.doesNotMatch(host.machine.disk.texts()[unit], /first/);
    assert.deepEqual(host.machine.running()[0].env, environment);
  });
});

Deno.test("the nspawn plugin moves variables from the unit's arguments to a private file at the next restart", async () => {
  // The container's root file system exists already.
  const commands = { cat: () => ({ stdout: "/srv/web.tar\n" }) };
  await PluginHost.with({ commands }, async (host) => {
    const [unit, file] = [`${stem}.service`, `${stem}.env`];
    const system = web("SystemContainer", { PASSWORD: "first", PATH: "/opt" });
    const reconcile = (revision: number) =>
      host.call("nspawn", "reconcile", [{ ...system, revision }]);
    const writes = async (revision: number) =>
      new Map(
        (await reconcile(revision)).steps.flatMap(({ do: effect }) =>
          "write" in effect ? [[effect.write.path, effect.write] as const] : []
        ),
      );
    const first = await writes(1);
    const text = first.get(unit)!.text!;
    assert.match(text, / --setenv=PASSWORD --setenv=PATH=\/opt /);
    assert.deepEqual([first.get(file)?.text, first.get(file)?.mode], [
      'PASSWORD="first"\n',
      "0600",
    ]);

    const earlier = text.replace("--setenv=PASSWORD", "--setenv=PASSWORD=first")
      .replace(`EnvironmentFile=${file}\n`, "");
    first.delete(file);
    first.set(unit, { ...first.get(unit)!, text: earlier });
    for (const [path, { text }] of first) {
      host.machine.disk.makeDirectory(path.slice(0, path.lastIndexOf("/")), 0o755, true);
      host.machine.disk.writeNew(path, new TextEncoder().encode(text), 0o644);
    }
    await reload(host);
    await host.processes.run({
      argv: ["systemctl", "start", "khutulun.shop.web-0.service"],
      timeoutMs: 1_000,
    });
    assert.deepEqual([...(await writes(1)).keys()], []);
    assert.deepEqual([...(await writes(2)).keys()], [file, unit]);
  });
});

const containerForms = [
  [
    "5.4.2",
    "/etc/containers/systemd/khutulun.shop.web-0.container",
    "EnvironmentFile=",
    "Environment=",
  ],
  ["4.3.1", `${stem}.service`, "--env-file=", "--env="],
];

for (const [version, unit, fileOption, inlineOption] of containerForms) {
  Deno.test(`podman ${version} moves inline variables to private files at the next restart`, async () => {
    await withPodman({ version }, async (host) => {
      const { disk } = host.machine;
      const file = `${stem}.podman.env`;
      await host.apply("podman", "reconcile", [web("Container", { PASSWORD: "first" })]);
      makeInline(host, unit, file, fileOption + file, `${inlineOption}PASSWORD=first`);
      await reload(host);
      const same = await host.apply("podman", "reconcile", [
        web("Container", { PASSWORD: "first" }),
      ]);
      assert.deepEqual(same.steps, []);

      const next = web("Container", { PASSWORD: "second", KEY: "two\nlines" });
      assert(keys((await host.apply("podman", "reconcile", [next])).steps).includes(restart));
      assert.doesNotMatch(disk.texts()[unit], /first|second|lines/);
      assert.match(disk.texts()[unit], /--env=KEY\b/);
      assert.equal(disk.texts()[file], "PASSWORD=second\n");
      assert.equal(disk.texts()[`${stem}.env`], 'KEY="two\nlines"\n');
      assert.deepEqual([file, `${stem}.env`].map((each) => disk.stat(each)?.mode), [0o600, 0o600]);
    });
  });
}
