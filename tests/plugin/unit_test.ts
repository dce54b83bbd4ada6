/** Tests for the unit plugin, which adopts pre-existing services. */
import assert from "node:assert/strict";
import type { ProblemError } from "../../core/base/mod.ts";
import type { Item } from "../../core/plugin/mod.ts";
import type { FakeCommand } from "../../core/sim/mod.ts";
import { PluginHost } from "../support/plugins/plugin_host.ts";
import { item } from "../support/plugins/plugin_requests.ts";

const units = "/etc/systemd/system";
const nginx = "[Service]\nExecStart=/usr/sbin/nginx\n\n[Install]\nWantedBy=multi-user.target\n";

function web(parts: Partial<Item> = {}): Item {
  return item({
    id: "web-0",
    types: ["org.khutulun:1.0::Unit"],
    properties: { unit: "nginx.service" },
    ...parts,
  });
}

async function withNginx(
  isRunning: boolean,
  run: (host: PluginHost) => Promise<void>,
): Promise<void> {
  await PluginHost.with({}, async (host) => {
    host.machine.disk.writeNew(`${units}/nginx.service`, new TextEncoder().encode(nginx), 0o644);
    if (isRunning) await byHand(host, "enable", "--now");
    await run(host);
  });
}

async function byHand(host: PluginHost, ...words: string[]): Promise<void> {
  await host.processes.run({ argv: ["systemctl", ...words, "nginx.service"], timeoutMs: 1_000 });
}

const keys = (steps: readonly { key: string }[]) => steps.map((step) => step.key);
const pids = (host: PluginHost) => host.machine.running().map(({ pid }) => pid);

Deno.test("adopting a running service does not restart it, and removing the item leaves it running", async () => {
  await withNginx(true, async (host) => {
    const before = pids(host);
    const { steps, items } = await host.apply("unit", "reconcile", [web()]);
    assert.deepEqual(steps, []);
    assert.deepEqual([items[0].phase, items[0].attributes?.unit], ["ready", "nginx.service"]);
    assert.equal(items[0].attributes?.pid, before[0]);
    assert.deepEqual((await host.apply("unit", "remove", [web({ want: "absent" })])).steps, []);
    assert.deepEqual(pids(host), before);
    assert.equal(host.machine.disk.texts()[`${units}/nginx.service`], nginx);
  });
});

Deno.test("an adopted service that was not running is started, and is stopped again on removal", async () => {
  await withNginx(false, async (host) => {
    const { steps } = await host.apply("unit", "reconcile", [web()]);
    assert.deepEqual(keys(steps), ["start nginx.service"]);
    const left = await host.apply("unit", "remove", [web({ want: "absent" })]);
    assert.deepEqual(keys(left.steps), ["stop nginx.service"]);
    assert.deepEqual(pids(host), []);
  });
});

Deno.test("an adopted service is stopped, started and restarted exactly once per request", async () => {
  await withNginx(true, async (host) => {
    await host.apply("unit", "reconcile", [web()]);
    const asked = [
      [web({ want: "stopped" }), "stop"],
      [web(), "start"],
      [web({ revision: 2 }), "restart"],
      [web({ revision: 2, properties: { unit: "nginx.service", unwell: true } }), undefined],
    ] as const;
    for (const [each, verb] of asked.slice(0, 3)) {
      const { steps } = await host.apply("unit", "reconcile", [each]);
      assert.deepEqual(keys(steps), [`${verb} nginx.service`]);
    }
    const { steps } = await host.call("unit", "reconcile", [asked[3][0]]);
    assert.deepEqual(keys(steps), ["restart nginx.service"]);
    assert.deepEqual((await host.apply("unit", "remove", [web({ want: "absent" })])).steps, []);
    assert.equal(pids(host).length, 1);
  });
});

Deno.test("exec runs with an adopted service's privileges, and logs shows that service's journal", async () => {
  await withNginx(true, async (host) => {
    const asked = { argv: ["id", "-un"] };
    const { items: [entered] } = await host.call("unit", "interact", [web()], asked);
    const argv = entered.command?.argv ?? [];
    assert.deepEqual(
      [argv[0], argv.includes("--property=PartOf=nginx.service"), ...argv.slice(-2)],
      ["systemd-run", true, "id", "-un"],
    );
    const { items: [log] } = await host.call("unit", "logs", [web()], { lines: 5 });
    assert(log.command?.argv.includes("_SYSTEMD_UNIT=nginx.service"));
  });
});

Deno.test("an adopted service that an administrator stopped is not restarted", async () => {
  await withNginx(true, async (host) => {
    await host.apply("unit", "reconcile", [web()]);
    await byHand(host, "stop");
    assert.deepEqual((await host.apply("unit", "reconcile", [web()])).steps, []);
  });
});

Deno.test("limits for an adopted service are written to a drop-in, which is deleted on removal", async () => {
  await withNginx(true, async (host) => {
    const properties = { unit: "nginx.service", memory_limit: "1048576 B", cpu_limit: 0.5 };
    const { steps } = await host.apply("unit", "reconcile", [web({ properties })]);
    const path = `${units}/nginx.service.d/50-khutulun.conf`;
    assert.deepEqual(keys(steps), [`write ${path}`, "daemon-reload"]);
    assert.match(host.machine.disk.texts()[path], /MemoryMax=1048576\nCPUQuota=50%\n/);
    await host.apply("unit", "remove", [web({ want: "absent", properties })]);
    assert.equal(host.machine.disk.texts()[path], undefined);
  });
});

Deno.test("an adopted service's drop-in and start are undone after its node is removed from the template", async () => {
  const former = web({ want: "absent", properties: {}, types: [] });
  for (const limits of [{}, { cpu_limit: 0.5 }] as Item["properties"][]) {
    await withNginx(false, async (host) => {
      const before = host.machine.disk.texts();
      const properties = { unit: "nginx.service", ...limits };
      await host.apply("unit", "reconcile", [web({ properties })]);
      await host.apply("unit", "remove", [former]);
      assert.deepEqual([pids(host), host.machine.disk.texts()], [[], before]);
    });
  }
});

Deno.test("an adopted container gets its restart policy back after its node is removed from the template", async () => {
  const podman: FakeCommand = ([, verb]) => ({
    stdout: verb === "container" ? "running|/run/shop.pid|false|always|\n" : "--restart string\n",
  });
  await PluginHost.with({ commands: { podman } }, async (host) => {
    const made = await host.call("unit", "reconcile", [web({ properties: { container: "shop" } })]);
    await host.carryOut(made.steps);
    const { steps } = await host.call("unit", "remove", [web({ want: "absent", properties: {} })]);
    assert.deepEqual(steps[0].do, {
      exec: { argv: ["podman", "update", "--restart=always", "shop"], okExit: [0, 125] },
    });
    await host.carryOut(steps);
    assert.equal(host.machine.disk.texts()[`${units}/khutulun.shop.web-0.service`], undefined);
  });
});

Deno.test("adopting a container is rejected in user mode, because systemd would kill the container", async () => {
  await PluginHost.with({ systemd: "user" }, async (host) => {
    const properties = { container: "shop" };
    for (const verb of ["place", "reconcile"] as const) {
      await assert.rejects(
        () => host.call("unit", verb, [web({ properties })]),
        ({ problem }: ProblemError) => /manager of a user/.test(problem.why ?? ""),
      );
    }
  });
});

Deno.test("adopting essential, oneshot and socket-activated services is rejected", async () => {
  const shown: FakeCommand = (argv) => ({
    stdout: `LoadState=loaded\nActiveState=active\n${
      argv.includes("job.service") ? "Type=oneshot" : "TriggeredBy=docker.socket"
    }\n`,
  });
  const cases = {
    "ssh.service": /the host itself needs ssh.service/,
    "systemd-journald.service": /the host itself needs/,
    "khutulun.service": /Khutulun's own/,
    "khutulun.shop.db-0.service": /Khutulun's own/,
    "nginx": /must be the name of a service/,
    "job.service": /Type=oneshot/,
    "docker.service": /docker.socket starts docker.service/,
  };
  await PluginHost.with({ commands: { systemctl: shown } }, async (host) => {
    for (const [unit, why] of Object.entries(cases)) {
      await assert.rejects(
        () => host.call("unit", "reconcile", [web({ properties: { unit } })]),
        ({ problem }: ProblemError) => why.test(problem.why ?? ""),
        unit,
      );
    }
  });
});
