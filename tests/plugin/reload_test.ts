/** Tests for programs that reload rendered files on a signal. */
import assert from "node:assert/strict";
import type { Item } from "../../core/plugin/mod.ts";
import { sha256 } from "../../core/store/files/sha256.ts";
import { PluginHost, type PluginHostOptions } from "../support/plugins/plugin_host.ts";
import { item } from "../support/plugins/plugin_requests.ts";

const folder = "/var/lib/khutulun/data/khutulun.shop.balancer-0";
const unit = "khutulun.shop.balancer-0.service";
const write = `write ${folder}/web.cfg`;

function balancer(text: string, properties: Item["properties"] = {}): Item {
  return item({
    id: "balancer-0",
    types: ["org.khutulun:1.0::Process"],
    properties: { command: ["haproxy"], reload_signal: "USR2", ...properties },
    artifacts: {
      config: {
        types: ["org.khutulun:1.0::RenderedFile", "org.khutulun:1.0::File"],
        path: `/packages/${text}`,
        digest: sha256(text),
        fileName: "web.cfg",
        hostPath: `${folder}/web.cfg`,
        properties: {},
      },
    },
  });
}

async function onHost(
  options: PluginHostOptions,
  run: (host: PluginHost, reconcile: (text: string) => Promise<string[]>) => Promise<void>,
  /** The offset between /proc/uptime and systemd's monotonic clock. */
  laterMs = 0,
): Promise<void> {
  await PluginHost.with(options, async (host) => {
    const { clock, machine: { disk } } = host;
    for (const folder of ["/packages", "/proc"]) disk.makeDirectory(folder, 0o755, true);
    for (const text of ["one", "two", "three"]) {
      disk.writeNew(`/packages/${text}`, new TextEncoder().encode(text), 0o644);
    }
    await run(host, async (text) => {
      if (disk.find("/proc/uptime")) disk.remove("/proc/uptime");
      const uptime = `${(clock.monotonicMs() - laterMs) / 1_000} 0.00\n`;
      disk.writeNew("/proc/uptime", new TextEncoder().encode(uptime), 0o444);
      const { steps } = await host.call("process", "reconcile", [balancer(text)]);
      await host.carryOut(steps);
      return steps.map(({ key }) => key);
    });
  });
}

Deno.test("a changed file sends the reload signal twice, with a minimum delay before each signal", async () => {
  await onHost({}, async (host, reconcile) => {
    assert.deepEqual((await reconcile("one")).slice(-1), [`start ${unit}`]);
    const text = host.machine.disk.texts()[`/etc/systemd/system/${unit}`];
    assert.match(text, /^ExecReload=kill -USR2 \$MAINPID$/m);
    const [{ pid }] = host.machine.running();
    await host.clock.advance(60_000);
    assert.deepEqual(await reconcile("one"), [], "the program loaded the files at its start");
    assert.deepEqual(await reconcile("two"), [write, `reload ${unit}`]);
    assert.deepEqual(await reconcile("two"), []);
    const { items: [answer] } = await host.call("process", "reconcile", [balancer("two")]);
    assert(typeof answer.again === "object" && answer.again.afterMs > 4_000);
    await host.clock.advance(6_000);
    assert.deepEqual(await reconcile("two"), [`reload ${unit}`]);
    assert.deepEqual(await reconcile("three"), [write], "the last signal was sent just now");
    await host.clock.advance(6_000);
    assert.deepEqual(await reconcile("three"), [`reload ${unit}`]);
    await host.clock.advance(6_000);
    assert.deepEqual(await reconcile("three"), [`reload ${unit}`]);
    await host.clock.advance(60_000);
    assert.deepEqual(await reconcile("three"), []);
    assert.deepEqual(host.machine.running().map((each) => each.pid), [pid]);
  });
});

Deno.test("the reload signal is still sent if the agent crashed after writing the file", async () => {
  await onHost({}, async (host, reconcile) => {
    await reconcile("one");
    await host.clock.advance(60_000);
    const { steps } = await host.call("process", "reconcile", [balancer("two")]);
    await host.carryOut(steps.filter(({ key }) => key === write));
    assert.deepEqual(await reconcile("two"), [`reload ${unit}`]);
  });
});

Deno.test("a template's own ExecReload runs once and immediately, and runs again if it was interrupted", async () => {
  await onHost({}, async (host) => {
    const plan = async (text: string) => {
      await host.clock.advance(10);
      const settings = { ExecReload: "/usr/bin/reload" };
      return (await host.call("process", "reconcile", [balancer(text, { settings })])).steps;
    };
    const apply = async (text: string) => {
      const steps = await plan(text);
      await host.carryOut(steps);
      return steps.map(({ key }) => key);
    };
    await apply("one");
    const text = host.machine.disk.texts()[`/etc/systemd/system/${unit}`];
    assert.deepEqual(text.match(/^ExecReload=.*/gm), ["ExecReload=/usr/bin/reload"]);
    assert.deepEqual(await apply("one"), []);
    assert.deepEqual(await apply("two"), [write, `reload ${unit}`]);
    assert.deepEqual(await apply("two"), []);
    // The agent crashes after it has recorded the reload in its ledger.
    const [writing, reloading] = await plan("three");
    await host.carryOut([{ ...writing, owns: [...writing.owns, ...reloading.owns] }]);
    assert.deepEqual(await apply("three"), [`reload ${unit}`]);
    await host.clock.advance(60_000);
    assert.deepEqual(await apply("three"), []);
  });
});

Deno.test("a changed environment file restarts the program instead of reloading it", async () => {
  await PluginHost.with({}, async (host) => {
    host.machine.disk.makeDirectory("/packages", 0o755, true);
    host.machine.disk.writeNew("/packages/one", new TextEncoder().encode("one"), 0o644);
    const { steps } = await host.apply("process", "reconcile", [
      balancer("one", { environment_files: ["config"] }),
    ]);
    const text = host.machine.disk.texts()[`/etc/systemd/system/${unit}`];
    assert.match(text, /revision 1, web\.cfg [0-9a-f]+$/m);
    assert.equal(steps.at(-1)!.key, `start ${unit}`);
  });
});

Deno.test("without systemd, a changed file restarts the program instead of reloading it", async () => {
  await onHost({ systemd: "none" }, async (_host, reconcile) => {
    await reconcile("one");
    assert.deepEqual((await reconcile("two")).slice(-1), ["start khutulun.shop.balancer-0"]);
    assert.deepEqual(await reconcile("two"), []);
  });
});

Deno.test("reloading works in a system container, whose uptime differs from systemd's clock", async () => {
  const hourMs = 3_600_000;
  await onHost({}, async (host, reconcile) => {
    await host.clock.advance(hourMs);
    await reconcile("one");
    await host.clock.advance(60_000);
    assert.deepEqual(await reconcile("two"), [write, `reload ${unit}`]);
  }, hourMs);
});
