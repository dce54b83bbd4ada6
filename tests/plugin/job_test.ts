/** Tests for jobs: their units and timers, and the steps that run them. */
import assert from "node:assert/strict";
import type { Item } from "../../core/plugin/mod.ts";
import { PluginHost } from "../support/plugins/plugin_host.ts";
import { item } from "../support/plugins/plugin_requests.ts";

const service = "khutulun.shop.backup-0.service";
const timer = "khutulun.shop.backup-0.timer";
const units = "/etc/systemd/system";

function job(properties: Item["properties"], order: Item["properties"] = {}): Item {
  return item({
    id: "backup-0",
    properties: { command: ["borg", "create"], job: order, ...properties },
  });
}

const keys = (steps: readonly { key: string }[]) => steps.map((step) => step.key);

Deno.test("a scheduled job gets a systemd service and a timer", async () => {
  await PluginHost.with({}, async (host) => {
    const nightly = { schedule: "*-*-* 03:15 Europe/Berlin", retries: 2, time_limit: "10800 s" };
    const { steps, items } = await host.apply("process", "reconcile", [job(nightly)]);
    assert.deepEqual(keys(steps), [
      `write ${service}`,
      `write ${timer}`,
      `enable ${timer}`,
      "daemon-reload",
      `start ${timer}`,
    ]);
    const texts = host.machine.disk.texts();
    assert.equal(
      texts[`${units}/${service}`],
      `# khutulun.shop.backup-0, revision 1
[Unit]
Description=backup-0 of shop
After=network.target
StartLimitIntervalSec=0

[Service]
Type=oneshot
ExecStart=/bin/sh -c "left=2; until \\"$$@\\"; do code=$$?; [ $$left -gt 0 ] || exit $$code; left=$$((left - 1)); sleep 10; done" job borg create
SyslogIdentifier=khutulun.shop.backup-0
TimeoutStartSec=10800s
TimeoutStopSec=10s
`,
    );
    assert.equal(
      texts[`${units}/${timer}`],
      `# khutulun.shop.backup-0
[Unit]
Description=Schedule of backup-0 of shop

[Timer]
OnCalendar=*-*-* 03:15 Europe/Berlin
Persistent=true
AccuracySec=1s

[Install]
WantedBy=timers.target
`,
    );
    assert.equal(items[0].phase, "ready");
    assert.deepEqual(host.machine.started, []);

    const later = await host.apply("process", "reconcile", [
      job({ ...nightly, schedule: "04:00" }, { since: 1_800_000_000 }),
    ]);
    assert.deepEqual(keys(later.steps), [
      `stop ${timer}`,
      `date ${timer}`,
      `write ${timer}`,
      "daemon-reload",
      `start ${timer}`,
    ]);
    await host.apply("process", "remove", [job(nightly)]);
    assert.deepEqual(
      Object.keys(host.machine.disk.texts()).filter((path) => /backup/.test(path)),
      [],
    );
  });
});

Deno.test("a by-hand job runs on request and not at boot", async () => {
  await PluginHost.with({}, async (host) => {
    await host.apply("process", "reconcile", [job({ schedule: "by-hand" })]);
    const { steps } = await host.call("process", "reconcile", [
      job({ schedule: "by-hand" }, { run: true }),
    ]);
    assert.deepEqual(keys(steps), [`run ${service}`]);
    await host.carryOut(steps);
    assert.equal(host.machine.started.length, 1);
    host.machine.boot();
    assert.equal(host.machine.started.length, 1);
    // The run has already finished.
    const stop = await host.call("process", "reconcile", [
      job({ schedule: "by-hand" }, { stop: true }),
    ]);
    assert.deepEqual(stop.steps, []);
  });
});

Deno.test("an exclusive job's timer is started by the agent, and its run stops with the fence", async () => {
  await PluginHost.with({}, async (host) => {
    const { steps } = await host.apply("process", "reconcile", [
      job({ schedule: "hourly", exclusive: true }),
    ]);
    assert.deepEqual(keys(steps), [
      `write ${service}`,
      `write ${timer}`,
      "daemon-reload",
      `start ${timer}`,
    ]);
    for (const unit of [service, timer]) {
      const text = host.machine.disk.texts()[`${units}/${unit}`];
      assert.match(text, /^BindsTo=khutulun-fence.service$/m);
      assert.doesNotMatch(text, /Install/);
    }
  });
});

Deno.test("a long-running process can be changed to a job and back", async () => {
  await PluginHost.with({}, async (host) => {
    const plain = item({ id: "backup-0", properties: { command: ["borg", "serve"] } });
    await host.apply("process", "reconcile", [plain]);
    assert.equal(host.machine.running().length, 1);
    await host.apply("process", "reconcile", [job({ schedule: "hourly" })]);
    assert.equal(host.machine.running().length, 0);
    await host.apply("process", "reconcile", [plain]);
    assert.equal(host.machine.running().length, 1);
    assert.equal(host.machine.disk.texts()[`${units}/${timer}`], undefined);
  });
});

Deno.test("a completed run-once job can be started by a timer after it gets a schedule", async () => {
  const program = () => ({ exitsAfterMs: 50 });
  await PluginHost.with({ program }, async (host) => {
    const { steps: first } = await host.call("process", "reconcile", [
      job({ schedule: "once" }, { run: true }),
    ]);
    await host.carryOut(first);
    await host.clock.advance(1_000);
    const { steps } = await host.apply("process", "reconcile", [job({ schedule: "minutely" })]);
    assert.equal(steps[0].key, `stop ${service}`);
    assert.equal(host.machine.started.length, 1);
    await host.clock.advance(60_000);
    assert.equal(host.machine.started.length, 2);
  });
});

Deno.test("without systemd, a job runs exactly once when the agent requests it", async () => {
  const program = () => ({ exitsAfterMs: 50, exitCode: 3 });
  await PluginHost.with({ systemd: "none", program }, async (host) => {
    const nightly = { schedule: "*-*-* 03:15", time_limit: "60 s" };
    await host.apply("process", "reconcile", [job(nightly)]);
    assert.deepEqual(host.machine.started, []);
    const { steps } = await host.call("process", "reconcile", [job(nightly, { run: true })]);
    await host.carryOut(steps);
    assert.deepEqual(host.machine.started.map(({ argv }) => argv), [
      ["timeout", "--kill-after=10", "60", "borg", "create"],
    ]);
    const { items } = await host.call("process", "observe", [job(nightly)]);
    assert.equal(items[0].phase, "ready");
  });
});

Deno.test("a job is rejected on a host whose agent does not support jobs", async () => {
  await PluginHost.with({}, async (host) => {
    const old = item({ id: "backup-0", properties: { command: ["borg"], schedule: "once" } });
    await assert.rejects(
      host.call("process", "reconcile", [old]),
      ({ problem }) =>
        problem.code === "PLUGIN_REFUSED" && /does not support jobs/.test(problem.why),
    );
  });
});

Deno.test("a stopped job still owns its timer, so that a removal deletes the timer", async () => {
  await PluginHost.with({}, async (host) => {
    const hourly = job({ schedule: "hourly" });
    await host.apply("process", "reconcile", [hourly]);
    await host.apply("process", "reconcile", [{ ...hourly, want: "stopped" }]);
    await host.apply("process", "remove", [hourly]);
    assert.deepEqual(
      Object.keys(host.machine.disk.texts()).filter((path) => /backup/.test(path)),
      [],
    );
  });
});
