/** Tests for containers that replace a pre-existing container or systemd service. */
import assert from "node:assert/strict";
import type { ProblemError } from "../../core/base/mod.ts";
import type { Item } from "../../core/plugin/mod.ts";
import { item } from "../support/plugins/plugin_requests.ts";
import { readGolden, withPodman } from "../support/plugins/podman_host.ts";

const image = "localhost/web:1";
const unit = "khutulun.shop.web-0.service";

function web(properties: Item["properties"] = {}): Item {
  const types = ["org.khutulun:1.0::Container", "org.khutulun:1.0::Workload"];
  return item({ id: "web-0", types, properties: { image, replaces: "web", ...properties } });
}

for (const version of ["5.4.2", "4.3.1"]) {
  Deno.test(`podman ${version} stops and renames a replaced container after the new image is pulled`, async () => {
    await withPodman({ version }, async (host, podman) => {
      podman.containers.set("web", "false||\n");
      const { steps, items } = await host.apply("podman", "reconcile", [web()]);
      const lines = steps.flatMap(({ do: effect }) =>
        "exec" in effect ? [effect.exec.argv.join(" ")] : []
      );
      assert.deepEqual(lines.slice(0, 4), [
        `podman pull ${image}`,
        `flock /run/khutulun.images.lock podman tag ${image} localhost/khutulun.shop.web:web-1-0196aa80-0.1`,
        "podman stop web",
        "podman rename web web.before",
      ]);
      assert.deepEqual([...podman.containers.keys()], ["web.before"]);
      assert.equal(items[0].attributes?.replaced, "web");
      // A user creates another container with that name, or restores the old container.
      podman.containers.set("web", "false||\n");
      const changed = await host.apply("podman", "reconcile", [web({ command: ["serve"] })]);
      assert.deepEqual(changed.steps.filter(({ key }) => /replace|rename/.test(key)), []);
    });
  });
}

Deno.test("a container's quadlet records which container it replaced", async () => {
  await withPodman({}, async (host, podman) => {
    podman.containers.set("web", "false|always|\n");
    const { steps } = await host.apply("podman", "reconcile", [web()]);
    assert(steps.some(({ key }) => key === "keep web stopped"));
    const text = host.machine.disk.texts()["/etc/containers/systemd/khutulun.shop.web-0.container"];
    assert.equal(text, await readGolden("replacing.container", text));
  });
});

Deno.test("an interrupted container replacement resumes at the next reconcile", async () => {
  for (const done of [1, 2, 3, 4, 5]) {
    await withPodman({}, async (host, podman) => {
      podman.containers.set("web", "false||\n");
      const { steps } = await host.call("podman", "reconcile", [web()]);
      await host.carryOut(steps.slice(0, done));
      await host.apply("podman", "reconcile", [web()]);
      assert.deepEqual([...podman.containers.keys()], ["web.before"]);
    });
  }
});

Deno.test("replaces stops the named systemd service, or the service that runs the named container", async () => {
  for (const replaces of ["web", "www.service"]) {
    await withPodman({}, async (host, podman) => {
      podman.containers.set("web", "true||www.service\n");
      const text = "[Service]\nExecStart=/usr/bin/podman run --rm --name web web:0\n";
      const file = "/etc/systemd/system/www.service";
      host.machine.disk.writeNew(file, new TextEncoder().encode(text), 0o644);
      await host.processes.run({ argv: ["systemctl", "start", "www"], timeoutMs: 1_000 });
      const { steps } = await host.apply("podman", "reconcile", [web({ replaces })]);
      const keys = steps.map(({ key }) => key);
      assert(keys.indexOf(`pull ${image}`) < keys.indexOf("replace www.service"), keys.join());
      assert(keys.indexOf("replace www.service") < keys.indexOf(`write ${unit}`), keys.join());
      assert.equal(host.machine.running().length, 1);
    });
  }
});

Deno.test("replacing one of a service's several containers is rejected, unless the labelled service does not exist", async () => {
  await withPodman({}, async (host, podman) => {
    // podman-compose labels each container with a service, even if that service does not exist.
    const unit = "podman-compose@site.service";
    for (const name of ["web", "site_db_1"]) podman.containers.set(name, `false||${unit}\n`);
    const file = `/etc/systemd/system/${unit}`;
    const text = "[Service]\nExecStart=/usr/bin/podman-compose wait\n";
    host.machine.disk.writeNew(file, new TextEncoder().encode(text), 0o644);
    host.machine.systemd!.run(["systemctl", "start", unit]);
    await assert.rejects(
      host.call("podman", "reconcile", [web()]),
      ({ problem }: ProblemError) => problem.why!.endsWith(`alone: ${unit} runs site_db_1 too`),
    );
    host.machine.systemd!.run(["systemctl", "stop", unit]);
    host.machine.disk.remove(file);
    await host.apply("podman", "reconcile", [web()]);
    assert.deepEqual([...podman.containers.keys()], ["site_db_1", "web.before"]);
  });
});

Deno.test("the podman plugin refuses to replace a container that would be deleted, would restart at boot, or belongs to Khutulun", async () => {
  const wrong: [
    version: string,
    replaces: string,
    containers: Record<string, string>,
    why: RegExp,
  ][] = [
    ["5.4.2", "web", { web: "true||" }, /created with --rm: stopping it would delete it/],
    [
      "5.4.2",
      "web",
      { web: "false||", "web.before": "false||" },
      /a container with that name exists$/,
    ],
    [
      "4.3.1",
      "web",
      { web: "false|always|" },
      /podman-restart.service would restart that container/,
    ],
    ["5.4.2", "khutulun.blog.web-0", {}, /which is Khutulun's own$/],
    ["5.4.2", "--all", {}, /must be the name of a container or a service, found "--all"$/],
  ];
  for (const [version, replaces, containers, why] of wrong) {
    await withPodman({ version }, async (host, podman) => {
      for (const [name, facts] of Object.entries(containers)) podman.containers.set(name, facts);
      const text = "[Service]\nExecStart=/bin/true\n\n[Install]\nWantedBy=multi-user.target\n";
      const file = "/etc/systemd/system/podman-restart.service";
      host.machine.disk.writeNew(file, new TextEncoder().encode(text), 0o644);
      await host.processes.run({
        argv: ["systemctl", "enable", "podman-restart"],
        timeoutMs: 1_000,
      });
      await assert.rejects(
        host.call("podman", "reconcile", [web({ replaces })]),
        ({ problem }: ProblemError) => (assert.match(problem.why!, why), true),
      );
    });
  }
});
