/** Tests for units whose text another plugin supplies. */
import assert from "node:assert/strict";
import type { Item } from "../../core/plugin/mod.ts";
import type { FakeCommand } from "../../core/sim/mod.ts";
import { PluginHost } from "../support/plugins/plugin_host.ts";
import { item } from "../support/plugins/plugin_requests.ts";

const unit = "khutulun.shop.db-0.service";
const quadlet = "/etc/containers/systemd/khutulun.shop.db-0.container";

const text = `[Unit]
Description=db-0 of shop

[Container]
ContainerName=khutulun.shop.db-0
Image=registry.example.org/db:1

[Service]
SuccessExitStatus=143
`;

function container(given: object = {}, properties: object = {}, parts: Partial<Item> = {}): Item {
  return item({
    id: "db-0",
    properties: {
      unit: { path: quadlet, enabling: "section", text, ...given },
      restart: "on-failure",
      restartMs: 1_000,
      stopMs: 20_000,
      ...properties,
    },
    ...parts,
  });
}

const keys = (steps: readonly { key: string }[]) => steps.map((step) => step.key);

Deno.test("the systemd plugin adds the standard program lines to a quadlet, and starts the generated unit", async () => {
  await PluginHost.with({}, async (host) => {
    const { steps, items } = await host.apply("systemd", "reconcile", [container()]);
    assert.deepEqual(keys(steps), [`write ${unit}`, "daemon-reload", `start ${unit}`]);
    assert.equal(
      host.machine.disk.texts()[quadlet],
      `# khutulun.shop.db-0, revision 1
[Unit]
Description=db-0 of shop
After=network.target
StartLimitIntervalSec=0

[Container]
ContainerName=khutulun.shop.db-0
Image=registry.example.org/db:1

[Service]
SuccessExitStatus=143
Restart=on-failure
RestartSec=1s
TimeoutStopSec=20s

[Install]
WantedBy=multi-user.target
`,
    );
    assert.equal(items[0].phase, "ready");
    assert.deepEqual(items[0].owned, [`unit:${unit}`, `file:${quadlet}`]);
  });
});

Deno.test("a quadlet is loaded and started if the agent crashed between writing it and the daemon-reload", async () => {
  await PluginHost.with({}, async (host) => {
    await host.carryOut((await host.call("systemd", "reconcile", [container()])).steps.slice(0, 1));
    const { steps } = await host.apply("systemd", "reconcile", [container()]);
    assert.deepEqual(keys(steps), ["daemon-reload", `start ${unit}`]);
  });
});

Deno.test("a crash loop that the agent has stopped is started after an interruption, although systemd had restarted it", async () => {
  await PluginHost.with({}, async (host) => {
    const program = (command) =>
      container({
        path: `/etc/systemd/system/${unit}`,
        enabling: "link",
        text: `[Unit]\nDescription=db\n\n[Service]\nExecStart=${command}\n`,
      });
    await host.apply("systemd", "reconcile", [program("broken")]);
    host.machine.exit(host.machine.running()[0], 1);
    const repaired = [program("repaired")];
    const { steps } = await host.call("systemd", "reconcile", repaired);
    assert.deepEqual(keys(steps), [
      `stop ${unit}`,
      `write ${unit}`,
      "daemon-reload",
      `restart ${unit}`,
    ]);
    await host.clock.advance(1_000);
    await host.carryOut(steps.slice(0, -1));
    await host.apply("systemd", "reconcile", repaired);
    assert.equal(host.machine.running().length, 1);

    host.machine.exit(host.machine.running()[0], 0);
    assert.deepEqual((await host.call("systemd", "reconcile", repaired)).steps, []);
  });
});

Deno.test("a changed quadlet restarts its unit only if the change affects the program", async () => {
  await PluginHost.with({}, async (host) => {
    await host.apply("systemd", "reconcile", [container()]);
    const patient = await host.apply("systemd", "reconcile", [container({}, { stopMs: 60_000 })]);
    assert.deepEqual(keys(patient.steps), [`write ${unit}`, "daemon-reload"]);
    const other = container({ text: text.replace("db:1", "db:2") });
    const { steps } = await host.apply("systemd", "reconcile", [other]);
    assert.deepEqual(keys(steps), [`write ${unit}`, "daemon-reload", `restart ${unit}`]);
  });
});

Deno.test("a stopped quadlet unit does not start at boot", async () => {
  await PluginHost.with({}, async (host) => {
    await host.apply("systemd", "reconcile", [container()]);
    const stopped = container({}, {}, { want: "stopped" });
    const { steps, items } = await host.apply("systemd", "reconcile", [stopped]);
    assert.deepEqual(keys(steps), [`write ${unit}`, "daemon-reload", `stop ${unit}`]);
    assert.equal(items[0].phase, "stopped");
    host.machine.boot();
    assert.deepEqual(host.machine.running(), []);
    await host.apply("systemd", "reconcile", [container()]);
    await host.carryOut((await host.call("systemd", "remove", [stopped])).steps.slice(0, 1));
    host.machine.boot();
    assert.equal(host.machine.running().length, 1);
  });
});

Deno.test("removing a quadlet unit leaves no files behind", async () => {
  await PluginHost.with({}, async (host) => {
    const before = host.machine.disk.texts();
    await host.apply("systemd", "reconcile", [container()]);
    const given = { path: quadlet, enabling: "section" };
    const gone = item({ id: "db-0", want: "absent", properties: { unit: given } });
    const { steps } = await host.apply("systemd", "remove", [gone]);
    assert.deepEqual(keys(steps), [
      `stop ${unit}`,
      `remove ${unit}`,
      "daemon-reload after removal",
      `forget ${unit}`,
    ]);
    assert.deepEqual(host.machine.disk.texts(), before);
  });
});

Deno.test("a rejected quadlet reports the generator's error, and is not started until it changes", async () => {
  await PluginHost.with({}, async (host) => {
    const wrong = container({ text: text.replace("Image=", "Imag=") });
    const { items } = await host.apply("systemd", "reconcile", [wrong]);
    assert.deepEqual([items[0].phase, items[0].why], [
      "failed",
      `podman refuses its unit: unsupported key 'Imag' in group 'Container' in ${quadlet}`,
    ]);
    assert.match(items[0].fix!, /\.container\.d\. .* --dryrun$/);
    const { steps } = await host.apply("systemd", "reconcile", [container()]);
    assert.deepEqual(keys(steps), [`write ${unit}`, "daemon-reload", `start ${unit}`]);
  });
});

Deno.test("in user mode, the quadlet generator is pointed at the user's configuration directory", async () => {
  const asked = new Set<string>();
  const env: FakeCommand = (argv, machine) => {
    asked.add(argv.slice(0, 2).join(" "));
    return machine.systemd!.quadlets.dryRun();
  };
  await PluginHost.with({ systemd: "user", commands: { env } }, async (host) => {
    const wrong = container({ text: text.replace("Image=", "Imag=") });
    const { items } = await host.apply("systemd", "reconcile", [wrong]);
    assert.match(items[0].why!, /^podman refuses its unit: unsupported key 'Imag'/);
  });
  assert.deepEqual([...asked], ["env XDG_CONFIG_HOME=/etc"]);
});

Deno.test("the systemd plugin adds no program lines to a unit that is not a program, such as a mount", async () => {
  await PluginHost.with({}, async (host) => {
    const name = "srv-share.mount";
    const path = `/etc/systemd/system/${name}`;
    const mount =
      "[Mount]\nWhat=nas:/web\nWhere=/srv/share\n\n[Install]\nWantedBy=remote-fs.target\n";
    const given = { path, name, enabling: "link", text: mount };
    const share = item({ id: "share-0", properties: { unit: given } });
    const { steps } = await host.call("systemd", "reconcile", [share]);
    assert.deepEqual(keys(steps), [
      `write ${name}`,
      `enable ${name}`,
      "daemon-reload",
      `start ${name}`,
    ]);
    const [written] = steps.flatMap((step) => "write" in step.do ? [step.do.write] : []);
    assert.deepEqual([written.path, written.text], [
      path,
      `# khutulun.shop.share-0\n${mount}`,
    ]);
  });
});
