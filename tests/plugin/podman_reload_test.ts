/** Tests for containers that reload rendered files on a signal. */
import assert from "node:assert/strict";
import type { Item } from "../../core/plugin/mod.ts";
import { sha256 } from "../../core/store/files/sha256.ts";
import { item, relation } from "../support/plugins/plugin_requests.ts";
import { withPodman } from "../support/plugins/podman_host.ts";

const unit = "khutulun.shop.balancer-0.service";
const folder = "/var/lib/khutulun/data/khutulun.shop.balancer-0";
const copies = "/run/khutulun/files/khutulun.shop.balancer-0";
const inside = "/usr/local/etc/haproxy/haproxy.cfg";
const write = `write ${folder}/web.cfg`;

const type = (name: string) => `org.khutulun:1.0::${name}`;

const pod = relation({
  requirement: "pod",
  types: [type("Inside"), type("Dependency")],
  other: { id: "front-0", types: [type("Pod")], attributes: { unit: "front" } },
});

function balancer(text: string, properties: Item["properties"] = {}): Item {
  return item({
    id: "balancer-0",
    types: [type("Container"), type("Workload")],
    properties: {
      image: "localhost/haproxy:3",
      files: { [inside]: "config" },
      reload_signal: "USR2",
      stop_timeout: "10.0 s",
      restart_delay: "1.0 s",
      ...properties,
    },
    relations: [pod],
    artifacts: {
      config: {
        types: [type("RenderedFile"), type("File")],
        path: `/packages/${text}`,
        digest: sha256(text),
        fileName: "web.cfg",
        hostPath: `${folder}/web.cfg`,
        properties: { mode: "0640" },
      },
    },
  });
}

for (const version of ["5.4.2", "4.3.1"]) {
  const onHost = (
    run: (reconcile: (asked: Item) => Promise<string[]>, text: () => string) => Promise<void>,
  ) =>
    withPodman({ version }, async (host) => {
      const { clock, machine: { disk } } = host;
      for (const folder of ["/packages", "/proc"]) disk.makeDirectory(folder, 0o755, true);
      for (const text of ["one", "two"]) {
        disk.writeNew(`/packages/${text}`, new TextEncoder().encode(text), 0o644);
      }
      await run(async (asked) => {
        await clock.advance(60_000);
        if (disk.find("/proc/uptime")) disk.remove("/proc/uptime");
        const uptime = `${clock.monotonicMs() / 1_000} 0.00\n`;
        disk.writeNew("/proc/uptime", new TextEncoder().encode(uptime), 0o444);
        const { steps } = await host.call("podman", "reconcile", [asked]);
        await host.carryOut(steps);
        const { items: [{ owned }] } = await host.call("podman", "observe", [asked]);
        host.ledger.set(asked.id, new Set(owned));
        return steps.map(({ key }) => key);
      }, () => {
        const path = version === "5.4.2"
          ? "/etc/containers/systemd/khutulun.shop.balancer-0.container"
          : `/etc/systemd/system/${unit}`;
        return disk.texts()[path];
      });
    });

  Deno.test(`podman ${version} reloads a container's changed files without a restart`, async () => {
    await onHost(async (reconcile, text) => {
      const first = await reconcile(balancer("one"));
      assert(
        first.indexOf("pull localhost/haproxy:3") < first.indexOf(write),
        "its check may need it",
      );
      assert.equal(first.at(-1), `start ${unit}`);
      assert(text().includes(`${copies}/web.cfg:${inside}:ro`));
      assert.deepEqual(
        text().split("\n").filter((line) => /install|ExecReload|recursive/.test(line)),
        [
          `ExecStartPre=install -d --mode=0700 ${copies}`,
          `ExecStartPre=install -D --mode=0640 ${folder}/web.cfg ${copies}/web.cfg`,
          `ExecReload=cp ${folder}/web.cfg ${copies}/web.cfg`,
          "ExecReload=/usr/bin/podman kill --signal=USR2 khutulun.shop.balancer-0",
          `ExecStopPost=-rm --recursive ${copies}`,
        ],
      );
      assert.deepEqual(await reconcile(balancer("one")), []);
      assert.deepEqual(await reconcile(balancer("two")), [write, `reload ${unit}`]);
      assert.deepEqual(await reconcile(balancer("two")), [`reload ${unit}`], "once more");
      assert.deepEqual(await reconcile(balancer("two")), []);
    });
  });

  Deno.test(`podman ${version} restarts a container if a changed file cannot be reloaded`, async () => {
    const variables = { environment_files: ["config"], files: {} };
    for (const properties of [{ reload_signal: "" }, variables]) {
      await onHost(async (reconcile, text) => {
        await reconcile(balancer("one", properties));
        assert(!text().includes(copies));
        assert.equal((await reconcile(balancer("two", properties))).at(-1), `restart ${unit}`);
        assert.deepEqual(await reconcile(balancer("two", properties)), []);
      });
    }
  });
}
