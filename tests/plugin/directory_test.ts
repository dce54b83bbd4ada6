import assert from "node:assert/strict";
import type { Item } from "../../core/plugin/mod.ts";
import { PluginHost } from "../support/plugins/plugin_host.ts";
import { item, relation, request } from "../support/plugins/plugin_requests.ts";

const path = "/var/lib/khutulun/data/khutulun.shop.files-0";

function files(properties: Item["properties"] = {}, parts: Partial<Item> = {}): Item {
  const defaults = { mode: "0755", keep: false };
  return item({ id: "files-0", properties: { ...defaults, ...properties }, ...parts });
}

const commands = (steps: readonly { do: object }[]) =>
  steps.map((step) => (step.do as { exec: { argv: string[] } }).exec.argv.join(" "));

Deno.test("the directory plugin creates a directory, corrects only settings that differ, and removes the directory", async () => {
  await PluginHost.with({}, async (host) => {
    const made = await host.apply("directory", "reconcile", [files()]);
    assert.deepEqual(commands(made.steps), [`mkdir -p -m 0755 -- ${path}`]);
    assert.deepEqual(made.items, [{
      id: "files-0",
      phase: "ready",
      attributes: { path },
      owned: [`directory:${path}`],
    }]);
    const mode = await host.apply("directory", "reconcile", [files({ mode: "2770" })]);
    assert.deepEqual(commands(mode.steps), [`chmod 2770 -- ${path}`]);
    const owner = await host.apply("directory", "reconcile", [
      files({ mode: "2770", owner: "web:web" }),
    ]);
    assert.deepEqual(commands(owner.steps), [`chown web:web -- ${path}`]);
    const gone = files({}, { want: "absent", properties: {} });
    const removed = await host.apply("directory", "remove", [gone]);
    assert.deepEqual(commands(removed.steps), [`rm -rf --one-file-system -- ${path}`]);
    assert.equal(removed.steps[0].gate, "stop");
    assert.equal(host.machine.disk.stat(path), undefined);
  });
});

Deno.test("the directory plugin keeps the owner and mode that a container image has set", async () => {
  await PluginHost.with({}, async (host) => {
    const types = ["org.khutulun:1.0::Uses"];
    const other = { id: "db-0", types: ["org.khutulun:1.0::Container"] };
    const relations = [relation({ side: "target", types, other })];
    await host.apply("directory", "reconcile", [files({}, { relations })]);
    host.machine.disk.change(path, { mode: 0o700, uid: 999 });
    const { steps } = await host.apply("directory", "reconcile", [files({}, { relations })]);
    assert.deepEqual(steps, []);
    const asked = await host.apply("directory", "reconcile", [
      files({ mode: "0750" }, { relations }),
    ]);
    assert.deepEqual(commands(asked.steps), [`chmod 0750 -- ${path}`]);
  });
});

Deno.test("in user mode, the directory plugin uses podman unshare to remove files that containers wrote", async () => {
  let below = "";
  const find = () => ({ stdout: below });
  await PluginHost.with({ systemd: "user", commands: { find } }, async (host) => {
    await host.apply("directory", "reconcile", [files()]);
    const remove = async (uid: number) => {
      host.machine.disk.change(path, { uid });
      const facts = { ...host.facts, facts: { uid: 1000 } };
      const gone = files({}, { want: "absent", owned: [`directory:${path}`] });
      const asked = request("remove", [gone], { host: facts });
      return commands((await host.invoker.call({ name: "directory" }, asked)).steps);
    };
    const rm = `rm -rf --one-file-system -- ${path}`;
    assert.deepEqual(await remove(1000), [rm]);
    assert.deepEqual(await remove(100998), [`podman unshare ${rm}`]);
    below = `${path}/uploads\n`;
    assert.deepEqual(await remove(1000), [`podman unshare ${rm}`]);
  });
});

Deno.test("a directory with keep is not removed, even if the item has lost its properties", async () => {
  await PluginHost.with({}, async (host) => {
    await host.apply("directory", "reconcile", [files({ keep: true })]);
    const gone = files({}, { want: "absent", properties: {} });
    const { steps } = await host.apply("directory", "remove", [gone]);
    assert.deepEqual(steps, []);
    assert.equal(host.machine.disk.stat(path)?.kind, "directory");
  });
});

Deno.test("turning off keep marks a directory for removal with its item", async () => {
  await PluginHost.with({}, async (host) => {
    await host.apply("directory", "reconcile", [files({ keep: true })]);
    const { items, steps } = await host.apply("directory", "reconcile", [files()]);
    assert.deepEqual(steps, []);
    assert.deepEqual(items[0].owned, [`directory:${path}`]);
  });
});

Deno.test("the directory plugin neither changes nor removes a pre-existing directory by default", async () => {
  await PluginHost.with({}, async (host) => {
    host.machine.disk.makeDirectory("/srv/shop", 0o700, true);
    const found = await host.apply("directory", "reconcile", [files({ path: "/srv/shop" })]);
    assert.deepEqual(found.steps, []);
    assert.deepEqual(found.items[0].owned, []);
    assert.equal(found.items[0].phase, "ready");
    const gone = files({ path: "/srv/shop" }, { want: "absent" });
    assert.deepEqual((await host.apply("directory", "remove", [gone])).steps, []);
    assert.equal(host.machine.disk.stat("/srv/shop")?.mode, 0o700);
  });
});

Deno.test("the directory plugin applies an explicit owner and mode to a pre-existing directory only once", async () => {
  await PluginHost.with({}, async (host) => {
    const { disk } = host.machine;
    disk.makeDirectory("/srv/shop", 0o755, true);
    const wanted = files({ path: "/srv/shop", mode: "0750", owner: "web:web" });
    const { steps } = await host.apply("directory", "reconcile", [wanted]);
    assert.deepEqual(commands(steps), ["chmod 0750 -- /srv/shop", "chown web:web -- /srv/shop"]);
    disk.change("/srv/shop", { mode: 0o700 });
    const { items, steps: none } = await host.apply("directory", "reconcile", [wanted]);
    assert.deepEqual(none, []);
    assert.deepEqual([items[0].phase, items[0].attributes?.as_found], ["ready", "web:web 700"]);
    const other = await host.apply("directory", "reconcile", [
      files({ path: "/srv/shop", mode: "0770", owner: "web:web" }),
    ]);
    assert.deepEqual(commands(other.steps), ["chmod 0770 -- /srv/shop"]);
    const gone = files({ path: "/srv/shop" }, { want: "absent" });
    assert.deepEqual((await host.apply("directory", "remove", [gone])).steps, []);
  });
});

Deno.test("changing a directory's path keeps the old directory until the item is removed", async () => {
  await PluginHost.with({}, async (host) => {
    await host.apply("directory", "reconcile", [files()]);
    const moved = await host.apply("directory", "reconcile", [files({ path: "/srv/new" })]);
    assert.deepEqual(commands(moved.steps), ["mkdir -p -m 0755 -- /srv/new"]);
    assert.deepEqual(moved.items[0].owned, ["directory:/srv/new", `directory:${path}`]);
    const { steps } = await host.apply("directory", "remove", [files({}, { want: "absent" })]);
    assert.equal(steps.length, 2);
  });
});

Deno.test("the directory plugin rejects a path that is a file or contains ..", async () => {
  await PluginHost.with({}, async (host) => {
    host.machine.disk.makeDirectory("/srv", 0o755, true);
    host.machine.disk.writeNew("/srv/file", new TextEncoder().encode("x"), 0o644);
    const { items, steps } = await host.call("directory", "reconcile", [
      files({ path: "/srv/file" }),
    ]);
    assert.deepEqual(steps, []);
    assert.deepEqual([items[0].phase, items[0].why], ["failed", '"/srv/file" is not a directory']);
    await assert.rejects(
      host.call("directory", "place", [files({ path: "/srv/../etc" })]),
      ({ problem }: { problem: { why: string } } & Error) =>
        problem.why.includes('path must be absolute and without ".."'),
    );
  });
});

const share = "/srv/web-pages";
const unit = "srv-web\\x2dpages.mount";
const unitPath = `/etc/systemd/system/${unit}`;

function mounted(properties: Item["properties"] = {}, parts: Partial<Item> = {}): Item {
  const types = ["org.khutulun:1.0::Directory"];
  return files({ path: share, source: "nas:/export/web", ...properties }, { types, ...parts });
}

const keys = (steps: readonly { key: string }[]) => steps.map((step) => step.key);

Deno.test("the directory plugin mounts a source, remounts it if necessary, and unmounts it on removal", async () => {
  await PluginHost.with({}, async (host) => {
    const made = await host.apply("directory", "reconcile", [mounted({ owner: "web" })]);
    assert.deepEqual(keys(made.steps), [
      `make directory ${share}`,
      `write ${unit}`,
      `enable ${unit}`,
      "daemon-reload",
      `start ${unit}`,
      `set owner of ${share}`,
    ]);
    assert.equal(
      host.machine.disk.texts()[unitPath],
      `# khutulun.shop.files-0
[Unit]
Description=files-0 of shop

[Mount]
What=nas:/export/web
Where=${share}
Type=nfs

[Install]
WantedBy=remote-fs.target
`,
    );
    assert.deepEqual(made.items[0].phase, "ready");
    assert.deepEqual(made.items[0].owned, [
      `unit:${unit}`,
      `file:${unitPath}`,
      `other:mount-point:${share}`,
      `other:set-directory:owner web ${share}`,
    ]);
    const other = mounted({ owner: "web", options: "ro,vers=4.2" }, { revision: 2 });
    const changed = await host.apply("directory", "reconcile", [other]);
    assert.deepEqual(keys(changed.steps), [`write ${unit}`, "daemon-reload", `restart ${unit}`]);
    assert.match(host.machine.disk.texts()[unitPath], /^Options=ro,vers=4.2$/m);
    host.machine.systemd!.run(["systemctl", "stop", unit]);
    const again = await host.apply("directory", "reconcile", [other]);
    assert.deepEqual(keys(again.steps), [`start ${unit}`]);
    const gone = files({}, { want: "absent", properties: {} });
    const { steps } = await host.apply("directory", "remove", [gone]);
    assert.deepEqual(keys(steps).at(-1), `remove mount point ${share}`);
    assert.deepEqual(commands(steps.slice(-1)), [`rmdir -- ${share}`]);
    assert.deepEqual(host.machine.disk.texts()[unitPath], undefined);
  });
});

Deno.test("the directory plugin uses an existing mount without changing or unmounting it", async () => {
  for (const systemd of ["system", "user", "none"] as const) {
    await PluginHost.with({ systemd }, async (host) => {
      mountByHand(host, `nas:/export/web/`);
      const { items, steps } = await host.apply("directory", "reconcile", [mounted()]);
      assert.deepEqual(steps, []);
      assert.deepEqual([items[0].phase, items[0].owned], ["ready", []]);
      mountByHand(host, "old:/export/web");
      const [other] = (await host.call("directory", "observe", [mounted()])).items;
      assert.deepEqual([other.phase, other.why], [
        "failed",
        `"old:/export/web" is mounted on "${share}", and not "nas:/export/web"`,
      ]);
    });
  }
});

function mountByHand({ machine: { disk } }: PluginHost, source: string): void {
  disk.makeDirectory(share, 0o755, true);
  disk.makeDirectory("/proc/self", 0o555, true);
  disk.removeAll("/proc/self/mountinfo");
  const line = `30 20 0:30 / ${share} rw shared:1 - nfs4 ${source} rw\n`;
  disk.writeNew("/proc/self/mountinfo", new TextEncoder().encode(line), 0o444);
}

const refusal = (pattern: RegExp) => ({ problem }: { problem: { why: string } } & Error) =>
  pattern.test(problem.why);

Deno.test("the directory plugin rejects a mount that it cannot perform or that would hide the service's files", async () => {
  for (
    const [systemd, who] of [["user", "runs as root"], [
      "none",
      "is on a host with systemd",
    ]] as const
  ) {
    await PluginHost.with({ systemd }, async (host) => {
      await assert.rejects(
        host.call("directory", "reconcile", [mounted()]),
        refusal(
          new RegExp(`nothing is mounted on "/srv/web-pages", and only an agent that ${who}`),
        ),
      );
    });
  }
  const find = () => ({ stdout: `${share}\n` });
  await PluginHost.with({ commands: { find } }, async (host) => {
    const local = mounted({ source: "/dev/sdb1" });
    await assert.rejects(
      host.call("directory", "reconcile", [local]),
      refusal(/source "\/dev\/sdb1" needs the property filesystem/),
    );
    await host.apply("directory", "reconcile", [files({ path: share })]);
    await assert.rejects(
      host.call("directory", "reconcile", [mounted()]),
      refusal(/"\/srv\/web-pages" has files that the service wrote before/),
    );
    await assert.rejects(
      host.call("directory", "reconcile", [mounted({ path: "/srv/other" })]),
      refusal(/"\/srv\/web-pages" has files that the service wrote before/),
    );
    const { steps } = await host.call("directory", "reconcile", [mounted({ content: "scratch" })]);
    assert(keys(steps).includes(`start ${unit}`));
  });
  await PluginHost.with({}, async (host) => {
    const text = new TextEncoder().encode("[Mount]\n");
    host.machine.disk.writeNew(unitPath, text, 0o644);
    await assert.rejects(
      host.call("directory", "reconcile", [mounted()]),
      refusal(/has its own unit for it: systemctl start/),
    );
  });
});

Deno.test("the directory plugin does not unmount a mount that another service requires", async () => {
  // The second unit belongs to a namespace with the same name as the service.
  for (const user of ["khutulun.wiki.web-0.service", "khutulun.shop.wiki.web-0.service"]) {
    await PluginHost.with({}, async (host) => {
      await host.apply("directory", "reconcile", [mounted()]);
      const text = `[Unit]\nRequiresMountsFor=${share}/wiki\n[Service]\nExecStart=/bin/wiki\n`;
      const path = `/etc/systemd/system/${user}`;
      host.machine.disk.writeNew(path, new TextEncoder().encode(text), 0o644);
      host.machine.systemd!.run(["systemctl", "start", user]);
      const gone = files({}, { want: "absent", properties: {} });
      assert.deepEqual((await host.call("directory", "remove", [gone])).steps, []);
    });
  }
});

Deno.test("the directory plugin unmounts nested mounts of one service together", async () => {
  await PluginHost.with({}, async (host) => {
    const below = { id: "logs-0", name: "khutulun.shop.logs-0" };
    await host.apply("directory", "reconcile", [
      mounted(),
      mounted({ path: `${share}/logs`, source: "nas:/export/logs" }, below),
    ]);
    // Model the dependency that systemd adds from a nested mount to its parent.
    const path = "/etc/systemd/system/srv-web\\x2dpages-logs.mount";
    const text = host.machine.disk.texts()[path].replace(
      "[Unit]",
      `$&\nRequiresMountsFor=${share}`,
    );
    host.machine.disk.remove(path);
    host.machine.disk.writeNew(path, new TextEncoder().encode(text), 0o644);
    host.machine.systemd!.run(["systemctl", "daemon-reload"]);
    const gone = { want: "absent", properties: {} } as const;
    const alone = await host.call("directory", "remove", [files({}, gone)]);
    assert.deepEqual(alone.steps, []);
    const both = await host.call("directory", "remove", [
      files({}, gone),
      files({}, { ...gone, ...below }),
    ]);
    assert(keys(both.steps).includes(`stop ${unit}`));
  });
});

Deno.test("the directory plugin unmounts the old path after a path change, and ignores a derived type's own source property", async () => {
  await PluginHost.with({}, async (host) => {
    await host.apply("directory", "reconcile", [mounted()]);
    const moved = await host.apply("directory", "reconcile", [mounted({ path: "/srv/new" })]);
    assert(keys(moved.steps).includes(`stop ${unit}`));
    assert(keys(moved.steps).includes("start srv-new.mount"));
    const types = ["Checkout", "org.khutulun:1.0::Directory"];
    const plain = files({ path: "/srv/new", source: "https://example.org/pages" }, { types });
    const last = await host.apply("directory", "reconcile", [plain]);
    assert(keys(last.steps).includes("stop srv-new.mount"));
    assert.deepEqual(last.items[0].owned, ["directory:/srv/new"]);
    const others: Item["properties"][] = [
      { source: "backup:/srv/new" },
      { source: "/srv/all", filesystem: 3 },
    ];
    for (const own of others) {
      const { steps } = await host.call("directory", "reconcile", [
        files({ path: "/srv/new", ...own }, { types }),
      ]);
      assert.deepEqual(steps, []);
    }
  });
});

Deno.test("the directory plugin keeps the old path mounted while a program of the service uses it", async () => {
  await PluginHost.with({}, async (host) => {
    await host.apply("directory", "reconcile", [mounted()]);
    const user = "khutulun.shop.web-0.service";
    const text = `[Unit]\nRequiresMountsFor=${share}\n[Service]\nExecStart=/bin/web\n`;
    const path = `/etc/systemd/system/${user}`;
    host.machine.disk.writeNew(path, new TextEncoder().encode(text), 0o644);
    host.machine.systemd!.run(["systemctl", "start", user]);
    const move = async () =>
      keys((await host.apply("directory", "reconcile", [mounted({ path: "/srv/new" })])).steps);
    assert(!(await move()).includes(`stop ${unit}`));
    host.machine.systemd!.run(["systemctl", "stop", user]);
    assert((await move()).includes(`stop ${unit}`));
  });
});

Deno.test("directory widens a mode to the default only if the template had set it", async () => {
  await PluginHost.with({}, async (host) => {
    await host.apply("directory", "reconcile", [files({ mode: "0750" })]);
    const unset = await host.apply("directory", "reconcile", [files()]);
    assert.deepEqual(commands(unset.steps), [`chmod 0755 -- ${path}`]);
    host.machine.disk.change(path, { mode: 0o700 });
    assert.deepEqual((await host.apply("directory", "reconcile", [files()])).steps, []);
    host.machine.disk.change(path, { mode: 0o777 });
    const opened = await host.apply("directory", "reconcile", [files()]);
    assert.deepEqual(commands(opened.steps), [`chmod 0755 -- ${path}`]);
  });
});

Deno.test("directory never widens a mode to the default of the profile 1.1", async () => {
  await PluginHost.with({}, async (host) => {
    await host.apply("directory", "reconcile", [files({ mode: "750" })]);
    const closed = files({ mode: "0755", is_closed: true });
    assert.deepEqual((await host.apply("directory", "reconcile", [closed])).steps, []);
  });
});
