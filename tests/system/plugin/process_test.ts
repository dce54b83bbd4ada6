import assert from "node:assert/strict";
import * as fc from "fast-check";
import type { JsonObject, ProblemCode, ProblemError } from "../../../core/base/mod.ts";
import { sha256 } from "../../../core/store/files/sha256.ts";
import type { Item } from "../../../core/plugin/mod.ts";
import type { FakeCommand } from "../../../core/sim/mod.ts";
import { PluginHost, type PluginHostOptions } from "../../support/plugins/plugin_host.ts";
import { item, relation } from "../../support/plugins/plugin_requests.ts";
import { testWith } from "../../support/needs.ts";

const script = "print('hello')\n";
const scriptPath = "/mnt/khutulun/templates/hello/web.py";

function web(properties: Item["properties"] = {}, parts: Partial<Item> = {}): Item {
  const hostPath = "/var/lib/khutulun/data/khutulun.shop.web-0/web.py";
  return item({
    id: "web-0",
    types: ["org.khutulun:1.0::Process"],
    properties: {
      command: ["python3", hostPath],
      environment: { GREETING: "hello world" },
      restart: "on-failure",
      restart_delay: "1.0 s",
      stop_timeout: "10.0 s",
      ...properties,
    },
    artifacts: {
      script: {
        types: [],
        path: scriptPath,
        digest: sha256(script),
        fileName: "web.py",
        hostPath,
        properties: {},
      },
    },
    ...parts,
  });
}

async function onHost(
  options: PluginHostOptions,
  run: (host: PluginHost) => Promise<void>,
): Promise<void> {
  await PluginHost.with(options, async (host) => {
    host.machine.disk.makeDirectory("/mnt/khutulun/templates/hello", 0o755, true);
    host.machine.disk.writeNew(scriptPath, new TextEncoder().encode(script), 0o644);
    await run(host);
  });
}

/** Returns a golden file. If `UPDATE_GOLDEN` is set, overwrites the file with `found` first. */
async function readGolden(name: string, found: string): Promise<string> {
  const url = new URL(`../../golden/${name}`, import.meta.url);
  if (Deno.env.get("UPDATE_GOLDEN")) await Deno.writeTextFile(url, found);
  return await Deno.readTextFile(url);
}

const keys = (steps: readonly { key: string }[]) => steps.map((step) => step.key);

const directory = "/var/lib/khutulun/data/khutulun.shop.web-0";
const other = item({ id: "db-0", properties: { command: ["/usr/bin/db"] } });
const unit = "khutulun.shop.web-0.service";
const variables = "/etc/systemd/system/khutulun.shop.web-0.env";

Deno.test("the process plugin's reconcile verb writes a short, conventional unit file and starts the unit", async () => {
  await onHost({}, async (host) => {
    const { steps, items } = await host.apply("process", "reconcile", [web()]);
    assert.deepEqual(keys(steps), [
      "write /var/lib/khutulun/data/khutulun.shop.web-0/web.py",
      `write ${variables}`,
      `write ${unit}`,
      `enable ${unit}`,
      "daemon-reload",
      `start ${unit}`,
    ]);
    const texts = host.machine.disk.texts();
    const golden = await readGolden("web-0.service", texts[`/etc/systemd/system/${unit}`]);
    assert.equal(texts[`/etc/systemd/system/${unit}`], golden);
    assert(golden.trimEnd().split("\n").length <= 16);
    assert.equal(texts["/var/lib/khutulun/data/khutulun.shop.web-0/web.py"], script);
    const [process] = host.machine.running();
    assert.deepEqual(process.argv, web().properties.command);
    assert.deepEqual(process.env, { GREETING: "hello world" });
    assert.deepEqual(items[0].attributes, {
      host: "h1",
      address: "10.0.0.1",
      unit,
      pid: process.pid,
    });
    assert.equal(items[0].phase, "ready");
  });
});

Deno.test("the process plugin's reconcile verb binds an exclusive process to the fence, and does not enable it at boot", async () => {
  await onHost({}, async (host) => {
    await host.apply("process", "reconcile", [web()]);
    const exclusive = web({ exclusive: true });
    const { steps } = await host.apply("process", "reconcile", [exclusive]);
    assert.deepEqual(keys(steps).filter((key) => /able/.test(key)), [`disable ${unit}`]);
    const text = host.machine.disk.texts()[`/etc/systemd/system/${unit}`];
    assert.match(text, /\nBindsTo=khutulun-fence\.service\nAfter=khutulun-fence\.service\n/);
    assert.doesNotMatch(text, /\[Install\]/);
    assert(text.trimEnd().split("\n").length <= 16);
  });
});

Deno.test("the process plugin's reconcile verb translates policies into systemd start limits and a binding to the fence", async () => {
  await onHost({}, async (host) => {
    const ruled = web({
      restart: "always",
      restart_delay: "0.5 s",
      restart_limit: 3,
      restart_within: "300 s",
      stops_when_isolated: true,
    });
    await host.apply("process", "reconcile", [ruled]);
    const text = host.machine.disk.texts()[`/etc/systemd/system/${unit}`];
    const [head, service] = text.split("[Service]");
    assert.match(head, /\nStartLimitIntervalSec=300s\nStartLimitBurst=3\n/);
    assert.match(head, /\nBindsTo=khutulun-fence\.service\n/);
    assert.match(service, /\nRestart=always\nRestartSec=500ms\n/);
    assert.doesNotMatch(text, /\[Install\]/);
    // A requested restart does not count against the start limit.
    const { steps } = await host.apply("process", "reconcile", [{ ...ruled, revision: 2 }]);
    assert.deepEqual(keys(steps).slice(-2), [`forget ${unit}`, `restart ${unit}`]);
  });
});

Deno.test("the process plugin's reconcile verb restarts a running process that is unhealthy", async () => {
  for (const systemd of ["system", "none"] as const) {
    await onHost({ systemd }, async (host) => {
      await host.apply("process", "reconcile", [web()]);
      const [{ pid }] = host.machine.running();
      const { steps } = await host.call("process", "reconcile", [web({ unwell: true })]);
      await host.carryOut(steps);
      assert.deepEqual(
        keys(steps),
        systemd === "none"
          ? ["end khutulun.shop.web-0", "start khutulun.shop.web-0"]
          : [`restart ${unit}`],
      );
      assert.notEqual(host.machine.running()[0].pid, pid);
      assert.deepEqual((await host.call("process", "reconcile", [web()])).steps, []);
    });
  }
});

Deno.test("without systemd, exit code 0 counts as an intended stop unless the process has restart: always or is fenced", async () => {
  const phaseOf = (properties: Item["properties"], code: number) => {
    let phase = "";
    return onHost({ systemd: "none" }, async (host) => {
      await host.apply("process", "reconcile", [web(properties)]);
      const [process] = host.machine.running();
      host.machine.exit(process, code);
      recordExit(host, code);
      const { items, steps } = await host.apply("process", "reconcile", [web(properties)]);
      phase = steps.length > 0 ? `${items[0].phase} again` : items[0].phase!;
    }).then(() => phase);
  };
  assert.equal(await phaseOf({}, 0), "stopped");
  assert.equal(await phaseOf({}, 1), "ready again");
  assert.equal(await phaseOf({ restart: "no" }, 1), "stopped");
  assert.equal(await phaseOf({ restart: "always" }, 0), "ready again");
  assert.equal(await phaseOf({ stops_when_isolated: true }, 0), "ready again");
});

/** Makes a program exit after each of the given uptimes, and returns each restart delay in seconds. */
async function restartDelays(
  properties: Item["properties"],
  ends: readonly { readonly afterMs: number; readonly code: number }[],
): Promise<readonly number[]> {
  const pauses: number[] = [];
  await onHost({}, async (host) => {
    await host.apply("process", "reconcile", [web(properties)]);
    for (const { afterMs, code } of ends) {
      await host.clock.advance(afterMs);
      host.machine.exit(host.machine.running()[0], code);
      const endedMs = host.clock.monotonicMs();
      // The agent reconciles when a unit exits, and once more after the restart.
      await host.apply("process", "reconcile", [web(properties)]);
      while (host.machine.running().length === 0) await host.clock.advance(500);
      pauses.push((host.clock.monotonicMs() - endedMs) / 1_000);
      assert.deepEqual((await host.call("process", "reconcile", [web(properties)])).steps, []);
    }
  });
  return pauses;
}

Deno.test("systemd keeps restarting a crashing program while the agent is down", async () => {
  await onHost({}, async (host) => {
    await host.apply("process", "reconcile", [web()]);
    // The program's database is down for 30 seconds.
    for (let second = 0; second < 30; second++) {
      const [process] = host.machine.running();
      assert(process, `it was given up after ${second} starts`);
      host.machine.exit(process, 1);
      await host.clock.advance(1_000);
    }
    assert.equal((await host.call("process", "observe", [web()])).items[0].phase, "ready");
  });
});

Deno.test("requested restarts do not count against the start limit", async () => {
  await onHost({}, async (host) => {
    const limited = { restart_limit: 2, restart_within: "300 s" };
    for (const properties of [{}, limited]) {
      for (let revision = 1; revision < 9; revision++) {
        await host.apply("process", "reconcile", [web(properties, { revision })]);
      }
      assert.equal(host.machine.running().length, 1);
    }
  });
});

const crash = { afterMs: 2_000, code: 1 };

Deno.test("a crashing program is restarted with exponential backoff, which resets after a minute of uptime", async () => {
  const crashes = Array(8).fill(crash);
  const late = { afterMs: 60_000, code: 1 };
  assert.deepEqual(
    await restartDelays({}, [...crashes, late, crash]),
    [1, 2, 4, 8, 16, 32, 60, 60, 1, 2],
  );
  assert.deepEqual(await restartDelays({ restart_delay: "90 s" }, [crash, crash, crash]), [
    90,
    90,
    90,
  ]);
});

Deno.test("the restart delay stays constant if the program exits successfully or its policy has a start limit", async () => {
  const well = { afterMs: 2_000, code: 0 };
  assert.deepEqual(await restartDelays({ restart: "always" }, Array(4).fill(well)), [1, 1, 1, 1]);
  const limited = { restart_limit: 10, restart_within: "300 s" };
  assert.deepEqual(await restartDelays(limited, Array(4).fill(crash)), [1, 1, 1, 1]);
});

Deno.test("a non-root program gets CAP_NET_BIND_SERVICE only if it has reserved a privileged port", async () => {
  for (const systemd of ["system", "none"] as const) {
    const lowPort = async (port: number, user?: string) => {
      let found = false;
      await onHost({ systemd }, async (host) => {
        const { other, ...relation } = relationTo("http-0", "h1", "Reserves");
        const relations = [{ ...relation, other: { ...other, attributes: { port } } }];
        const it = web(user === undefined ? {} : { user }, { relations });
        await host.apply("process", "reconcile", [it]);
        const text = Object.values(host.machine.disk.texts()).find((each) =>
          each.includes("[Service]")
        )!;
        found = text.includes("\nAmbientCapabilities=CAP_NET_BIND_SERVICE\n");
        const command = host.machine.running()[0].argv.join(" ");
        if (systemd === "none") {
          assert.equal(command.includes("--ambient-caps=+net_bind_service"), found);
        }
      });
      return found;
    };
    assert.equal(await lowPort(80, "web"), true);
    assert.equal(await lowPort(8080, "web"), false);
    assert.equal(await lowPort(80, "root"), false);
    assert.equal(await lowPort(80), false);
  }
});

Deno.test("granting the capability for a privileged port does not restart a running program", async () => {
  await onHost({}, async (host) => {
    const { other, ...relation } = relationTo("http-0", "h1", "Reserves");
    const relations = [{ ...relation, other: { ...other, attributes: { port: 80 } } }];
    await host.apply("process", "reconcile", [web({ user: "web" })]);
    const { steps } = await host.apply("process", "reconcile", [
      web({ user: "web" }, { relations }),
    ]);
    assert.deepEqual(keys(steps), [`write ${unit}`, "daemon-reload"]);
  });
});

Deno.test("without systemd, stopping or removing a process uses the template's stop_timeout", async () => {
  for (const verb of ["remove", "reconcile"] as const) {
    await onHost({ systemd: "none" }, async (host) => {
      await host.apply("process", "reconcile", [web({ stop_timeout: "60 s" })]);
      const gone = web({ stop_timeout: "60 s" }, {
        want: verb === "remove" ? "absent" : "stopped",
      });
      const { steps } = await host.call("process", verb, [gone]);
      const ends = steps.flatMap((step) => "end" in step.do ? [step.do.end.graceMs] : []);
      assert.deepEqual(ends, [60_000]);
    });
  }
});

Deno.test("the process plugin's observe verb suggests running in the foreground if a long-running program exits with code 0", async () => {
  for (const systemd of ["system", "none"] as const) {
    await onHost({ systemd }, async (host) => {
      const fixAfter = async (code: number, restart = "always") => {
        const it = web({ restart });
        await host.carryOut((await host.call("process", "reconcile", [it])).steps);
        host.machine.exit(host.machine.running()[0], code);
        if (systemd === "none") recordExit(host, code);
        const { fix } = (await host.call("process", "observe", [it])).items[0];
        await host.clock.advance(2_000);
        return fix;
      };
      assert.match((await fixAfter(0))!, /^Keep the program in the foreground/);
      assert.equal(await fixAfter(1), undefined);
      assert.match((await fixAfter(0, "on-failure"))!, /^Keep the program in the foreground/);
    });
  }
});

/** Appends the exit status to the pid file, as the process's supervisor does. */
function recordExit(host: PluginHost, code: number): void {
  const { disk } = host.machine;
  const path = Object.keys(disk.texts()).find((each) => each.endsWith(".pid"))!;
  const record = disk.texts()[path].trim();
  disk.remove(path);
  disk.writeNew(path, new TextEncoder().encode(`${record}\nexit ${code}\n`), 0o644);
}

/** The properties that a service manager can change without restarting the process. */
const appliedWithoutRestart = ["restart", "restart_delay", "restart_limit", "stop_timeout"];

const changes: readonly [string, Item["properties"]][] = [
  ["command", { command: ["python3", "-u", "/srv/web.py"] }],
  ["environment", { environment: { GREETING: "good bye" } }],
  ["working_directory", { working_directory: "/srv" }],
  ["user", { user: "web" }],
  ["group", { group: "web" }],
  ["restart", { restart: "always" }],
  ["restart_delay", { restart_delay: "2.5 s" }],
  ["restart_limit", { restart_limit: 4, restart_within: "60.0 s" }],
  ["stops_when_isolated", { stops_when_isolated: true }],
  ["stop_timeout", { stop_timeout: "1.0 m" }],
];

for (const systemd of ["system", "user", "none"] as const) {
  Deno.test(`with manager ${systemd}, changing a property affects only that process, and the applied steps match the plan`, async () => {
    await onHost({ systemd }, async (host) => {
      await host.apply("process", "reconcile", [web(), other]);
      for (const [name, properties] of changes) {
        if (systemd === "user" && /user|group/.test(name)) continue;
        const before = host.machine.started.length;
        const { steps } = await host.apply("process", "reconcile", [web(properties), other]);
        assert(steps.length > 0, `${name} makes a difference`);
        assert.deepEqual([...new Set(steps.map((step) => step.item))], ["web-0"], name);
        const starts = appliedWithoutRestart.includes(name) ? 0 : 1;
        assert.equal(host.machine.started.length, before + starts, `${name}: ${starts} restarts`);
        assert.equal(host.machine.running().length, 2);
        await host.apply("process", "reconcile", [web(), other]);
      }
      const raised = await host.apply("process", "reconcile", [web({}, { revision: 2 }), other]);
      assert.deepEqual([...new Set(raised.steps.map((step) => step.item))], ["web-0"]);
    });
  });

  Deno.test(`with manager ${systemd}, process remove leaves nothing behind and needs no properties`, async () => {
    await onHost({ systemd, unitsLinked: systemd === "user" }, async (host) => {
      const before = host.machine.disk.texts();
      await host.apply("process", "reconcile", [web(), other]);
      const gone = [web(), other].map((each) => ({
        ...each,
        want: "absent" as const,
        properties: {},
        artifacts: {},
      }));
      const { items } = await host.apply("process", "remove", gone);
      assert.deepEqual(items.map((each) => [each.phase, each.owned]), [["absent", []], [
        "absent",
        [],
      ]]);
      assert.deepEqual(host.machine.running(), []);
      assert.deepEqual(host.machine.disk.texts(), before);
      assert.equal(host.machine.disk.stat(directory), undefined);
    });
  });

  Deno.test(`with manager ${systemd}, process reconcile stops a process on request and starts it again`, async () => {
    await onHost({ systemd }, async (host) => {
      await host.apply("process", "reconcile", [web()]);
      const stopped = web({}, { want: "stopped" });
      const { items } = await host.apply("process", "reconcile", [stopped]);
      assert.equal(items[0].phase, "stopped");
      assert.deepEqual(host.machine.running(), []);
      await host.apply("process", "reconcile", [web()]);
      assert.equal(host.machine.running().length, 1);
    });
  });

  Deno.test(`with manager ${systemd}, process reconcile completes a restart that a crash interrupted after the unit was written`, async () => {
    await onHost({ systemd }, async (host) => {
      await host.apply("process", "reconcile", [web()]);
      const [old] = host.machine.running();
      await host.clock.advance(5_000);
      const changed = web({ environment: { GREETING: "good bye" } });
      const { steps } = await host.call("process", "reconcile", [changed]);
      const cut = steps.findIndex((step) => step.gate === "start");
      await host.carryOut(steps.slice(0, cut));
      assert.deepEqual(host.machine.running(), [old]);
      await host.apply("process", "reconcile", [changed]);
      assert.deepEqual(host.machine.running().map((each) => each.env), [{ GREETING: "good bye" }]);
    });
  });
}

Deno.test("the process plugin's reconcile verb does not restart a process because of its unit file's timestamp", async () => {
  await onHost({}, async (host) => {
    await host.apply("process", "reconcile", [web()]);
    const [process] = host.machine.running();
    // Imitate a boot after the clock went back: the unit file is newer than the process.
    const path = `/etc/systemd/system/${unit}`;
    const text = host.machine.disk.texts()[path];
    await host.clock.advance(180_000);
    host.machine.disk.remove(path);
    host.machine.disk.writeNew(path, new TextEncoder().encode(text), 0o644);
    assert.deepEqual((await host.call("process", "reconcile", [web()])).steps, []);
    assert.deepEqual(host.machine.running(), [process]);
  });
});

Deno.test("the process plugin's reconcile verb adds the start script and boot dependencies to a unit without restarting it", async () => {
  await onHost({}, async (host) => {
    await host.apply("process", "reconcile", [web()]);
    const [process] = host.machine.running();
    const script = "/var/lib/khutulun/boot/khutulun.shop.web-0/start";
    const boot = { isChecked: true, mounts: ["/srv/50 %", "/srv/web"], script };
    host.machine.disk.makeDirectory(script.slice(0, script.lastIndexOf("/")), 0o700, true);
    host.machine.disk.writeNew(script, new Uint8Array(), 0o600);
    const { steps } = await host.apply("process", "reconcile", [web({}, { boot })]);
    assert.deepEqual(keys(steps), [`write ${unit}`, "daemon-reload"]);
    assert.deepEqual(host.machine.running(), [process]);
    const text = host.machine.disk.texts()[`/etc/systemd/system/${unit}`];
    assert.match(
      text,
      /\nWants=khutulun-boot\.service\nAfter=network\.target khutulun-boot\.service\n/,
    );
    assert.match(text, /\nRequiresMountsFor="\/srv\/50 %%" \/srv\/web\n/);
    assert.match(
      text,
      /\nExecStartPre=\+\/bin\/sh \/var\/lib\/khutulun\/boot\/\S+\/start\nExecStart=/,
    );
    // Only the agent starts a fenced unit, so the unit does not depend on the boot gate.
    await host.apply("process", "reconcile", [web({ exclusive: true }, { boot })]);
    const fenced = host.machine.disk.texts()[`/etc/systemd/system/${unit}`];
    assert.doesNotMatch(fenced, /khutulun-boot/);
  });
});

Deno.test("a failed start script is reported and retried, regardless of the restart policy", async () => {
  await onHost({}, async (host) => {
    const boot = { script: "/var/lib/khutulun/boot/missing" };
    const once = web({ restart: "no" }, { boot });
    await host.carryOut((await host.call("process", "reconcile", [once])).steps);
    const [{ phase, why }] = (await host.call("process", "observe", [once])).items;
    assert.equal(phase, "failed");
    assert.match(why!, /^Preparing its start failed; see journalctl/);
    const { steps } = await host.call("process", "reconcile", [once]);
    assert.deepEqual(keys(steps), [`forget ${unit}`, `start ${unit}`]);
  });
});

Deno.test("without systemd, process reconcile keeps a process that an earlier version started", async () => {
  await onHost({ systemd: "none" }, async (host) => {
    await host.apply("process", "reconcile", [web()]);
    const disk = host.machine.disk;
    const specPath = Object.keys(disk.texts()).find((path) => path.endsWith(".service"))!;
    const pidPath = Object.keys(disk.texts()).find((path) => path.endsWith(".pid"))!;
    const rewrite = (path: string, text: string) => {
      disk.remove(path);
      disk.writeNew(path, new TextEncoder().encode(text), 0o644);
    };
    // The earlier version wrote different unit settings, and identified the program by a hash of the whole unit.
    const spec = disk.texts()[specPath].replace("After=network.target", "After=basic.target");
    rewrite(specPath, spec);
    const [pid, ticks] = disk.texts()[pidPath].split(" ");
    rewrite(pidPath, `${pid} ${ticks} ${fnv1a(spec)}\n`);
    assert.deepEqual((await host.call("process", "reconcile", [web()])).steps, []);
    const { steps } = await host.apply("process", "reconcile", [web({}, { revision: 2 })]);
    assert.ok(steps.length > 0);
  });
});

function fnv1a(text: string): string {
  let hash = 0xcbf29ce484222325n;
  for (let at = 0; at < text.length; at++) {
    hash = BigInt.asUintN(64, (hash ^ BigInt(text.charCodeAt(at))) * 0x100000001b3n);
  }
  return hash.toString(16).padStart(16, "0");
}

Deno.test("the process plugin's reconcile verb links units that are outside the manager's search path", async () => {
  await onHost({ systemd: "user", unitsLinked: true }, async (host) => {
    const { steps } = await host.apply("process", "reconcile", [web()]);
    assert.deepEqual(keys(steps), [
      `write ${directory}/web.py`,
      "write /root/units/khutulun.shop.web-0.env",
      `write ${unit}`,
      `link ${unit}`,
      `enable ${unit}`,
      "daemon-reload",
      `start ${unit}`,
    ]);
    assert.deepEqual(
      steps.flatMap((step) => "exec" in step.do ? [step.do.exec.argv.join(" ")] : []),
      [
        `systemctl --user --no-reload link /root/units/${unit}`,
        `systemctl --user --no-reload enable ${unit}`,
        "systemctl --user daemon-reload",
        `systemctl --user start ${unit}`,
      ],
    );
  });
});

Deno.test("the process plugin's reconcile verb needs one daemon-reload and one status query for many units", async () => {
  await onHost({}, async (host) => {
    const many = Array.from(
      { length: 20 },
      (_, index) => item({ id: `many-${index}`, properties: { command: ["sleep", "1"] } }),
    );
    const { steps } = await host.apply("process", "reconcile", many);
    assert.equal(host.machine.systemd!.reloads, 1);
    assert.equal(steps.length, 20 * 3 + 1);
    host.processes.commandLines.length = 0;
    await host.call("process", "reconcile", many);
    assert.equal(host.processes.commandLines.length, 1);
  });
});

Deno.test("the process plugin's reconcile verb queries new units by a glob pattern, so that systemd does not load them from disk", async () => {
  await onHost({}, async (host) => {
    const it = item({ id: "new-0", properties: { command: ["sleep", "1"] } });
    const asked = async () => {
      host.processes.commandLines.length = 0;
      const { steps } = await host.call("process", "reconcile", [it]);
      return [host.processes.commandLines[0].split(" ").at(-1), steps.at(-1)?.key];
    };
    const unit = "khutulun.shop.new-0.service";
    assert.deepEqual(await asked(), [`[k]${unit.slice(1)}`, `start ${unit}`]);
    await host.apply("process", "reconcile", [it]);
    assert.deepEqual(await asked(), [unit, undefined]);
    // A running unit is found even without a unit file or a ledger entry.
    host.ledger.clear();
    host.machine.disk.remove(`/etc/systemd/system/${unit}`);
    assert.deepEqual(await asked(), [`[k]${unit.slice(1)}`, `restart ${unit}`]);
  });
});

Deno.test("the process plugin's observe verb reports a program's exit code, and reconcile obeys the restart policy", async () => {
  const dies = { exitsAfterMs: 10, exitCode: 3 };
  await onHost({ program: () => dies }, async (host) => {
    const check = async (restart: string, expected: [string, string | undefined, boolean]) => {
      const it = web({ restart });
      await host.carryOut((await host.call("process", "reconcile", [it])).steps);
      await host.clock.advance(20);
      const [{ phase, why }] = (await host.call("process", "observe", [it])).items;
      const { steps } = await host.call("process", "reconcile", [it]);
      assert.deepEqual([phase, why, steps.length > 0], expected);
    };
    const ended = `It ended with exit code 3; see journalctl --unit=${unit}`;
    await check("no", ["failed", ended, false]);
    const again = "It ended with exit code 3; systemd starts it again";
    await check("on-failure", ["starting", again, false]);
  });
});

Deno.test("the process plugin's observe verb recognises the auto-restart-queued state of newer systemd releases", async () => {
  const systemctl: FakeCommand = (argv, machine) => {
    const { stdout, ...rest } = machine.systemd!.run(argv);
    // systemd increments NRestarts when it queues the restart.
    const queued = stdout.replace("=auto-restart\n", "=auto-restart-queued\n")
      .replace("NRestarts=0\n", "NRestarts=1\n");
    return { ...rest, stdout: stdout.includes("=auto-restart\n") ? queued : stdout };
  };
  await onHost({ commands: { systemctl } }, async (host) => {
    await host.apply("process", "reconcile", [web()]);
    host.machine.exit(host.machine.running()[0], 3);
    const [{ why, attributes }] = (await host.call("process", "observe", [web()])).items;
    assert.equal(why, "It ended with exit code 3; systemd starts it again");
    assert.equal(attributes?.restarts, 1);
  });
});

Deno.test("the process plugin's reconcile verb restarts a process that stopped with its disk once the disk is mounted, but not one that exited by itself", async () => {
  await onHost({}, async (host) => {
    const it = web({}, { boot: { mounts: ["/srv/my-disk/web"] } });
    const phase = async () => (await host.apply("process", "reconcile", [it])).items[0].phase;
    const { systemd } = host.machine;
    systemd!.mount("/srv/my-disk", true);
    await host.apply("process", "reconcile", [it]);
    await host.clock.advance(5_000);
    systemd!.mount("/srv/my-disk", false);
    assert.equal(await phase(), "stopped");
    await host.clock.advance(5_000);
    systemd!.mount("/srv/my-disk", true);
    assert.equal(await phase(), "ready");
    await host.clock.advance(5_000);
    host.machine.exit(host.machine.running()[0], 0);
    systemd!.mount("/srv/my-disk", false);
    await host.clock.advance(5_000);
    systemd!.mount("/srv/my-disk", true);
    assert.equal(await phase(), "stopped");
  });
});

Deno.test("the process plugin's reconcile verb binds a unit to a mount, and restarts the process only if the mount is new", async () => {
  await onHost({}, async (host) => {
    const mount = "srv-my\\x2ddisk.mount";
    const types = ["org.khutulun:1.0::Uses", "org.khutulun:1.0::Dependency"];
    const using = (attributes: Item["attributes"]) =>
      web({}, { relations: [relation({ types, other: { id: "disk-0", attributes } })] });
    host.machine.systemd!.mount("/srv/my-disk", true);
    await host.apply("process", "reconcile", [using({})]);
    const { steps } = await host.apply("process", "reconcile", [using({ unit: mount })]);
    assert.deepEqual(keys(steps), [`write ${unit}`, "daemon-reload"]);
    const text = host.machine.disk.texts()[`/etc/systemd/system/${unit}`];
    assert(text.includes(`\nAfter=network.target ${mount}\nBindsTo=${mount}\n`), text);

    await host.apply("process", "reconcile", [using({})]);
    await host.clock.advance(1_000);
    host.machine.systemd!.mount("/srv/new", true);
    const later = await host.apply("process", "reconcile", [using({ unit: "srv-new.mount" })]);
    assert.deepEqual(keys(later.steps), [`write ${unit}`, "daemon-reload", `restart ${unit}`]);
  });
});

/** Puts the host's SELinux into enforcing mode. */
function enforce(host: PluginHost): void {
  host.machine.disk.makeDirectory("/sys/fs/selinux", 0o755, true);
  host.machine.disk.writeNew("/sys/fs/selinux/enforce", new TextEncoder().encode("1"), 0o444);
}

Deno.test("under SELinux, a program from the template is started through env, and the change restarts no process", async () => {
  await onHost({}, async (host) => {
    const own = web({ command: [`${directory}/web.py`, "--fast"] });
    const whole = item({ id: "db-0", properties: { command: ["/usr/bin/db"] } });
    await host.apply("process", "reconcile", [own, whole]);
    assert.deepEqual(host.machine.running()[0].argv, [`${directory}/web.py`, "--fast"]);
    enforce(host);
    const { steps } = await host.apply("process", "reconcile", [own, whole]);
    assert.deepEqual(keys(steps), [`write ${unit}`, "daemon-reload"]);
    const again = [{ ...own, revision: 2 }, { ...whole, revision: 2 }];
    const { items } = await host.apply("process", "reconcile", again);
    assert.deepEqual(items.map(({ phase }) => phase), ["ready", "ready"]);
    assert.deepEqual(host.machine.running().map(({ argv }) => argv), [
      ["/usr/bin/env", `${directory}/web.py`, "--fast"],
      ["/usr/bin/db"],
    ]);
  });
});

Deno.test("the process plugin's observe verb suggests a fix for a command that cannot be executed", async () => {
  await onHost({}, async (host) => {
    enforce(host);
    const it = web({ command: ["/var/lib/elsewhere/run"], restart: "no" });
    await host.carryOut((await host.call("process", "reconcile", [it])).steps);
    const [{ phase, why, fix }] = (await host.call("process", "observe", [it])).items;
    assert.deepEqual([phase, why], [
      "failed",
      `Its command cannot be executed; see journalctl --unit=${unit}`,
    ]);
    assert.match(fix!, /^Use the command's absolute path/);
  });
});

Deno.test("without systemd, process observe reports how a process exited, and reconcile obeys the restart policy", async () => {
  await onHost({ systemd: "none" }, async (host) => {
    await host.apply("process", "reconcile", [web()]);
    host.machine.exit(host.machine.running()[0], 1);
    const [{ phase, why }] = (await host.call("process", "observe", [web()])).items;
    assert.equal(phase, "failed");
    assert.match(why!, /has ended; see \/var\/log\/khutulun\/khutulun\.shop\.web-0\.log/);
    const once = web({ restart: "no" }, { revision: 2 });
    await host.carryOut((await host.call("process", "reconcile", [once])).steps);
    host.machine.exit(host.machine.running()[0], 1);
    const pidPath = "/run/khutulun/khutulun.shop.web-0.pid";
    const said = async (end: string) => {
      const [record] = host.machine.disk.texts()[pidPath].split("\n");
      host.machine.disk.remove(pidPath);
      host.machine.disk.writeNew(pidPath, new TextEncoder().encode(`${record}\n${end}`), 0o644);
      return (await host.call("process", "observe", [once])).items[0].why;
    };
    assert.equal(await said(""), "It has ended");
    assert.equal(await said("exit 3\n"), "It ended with exit code 3");
    assert.equal(await said("signal SIGKILL\n"), "It was ended by signal SIGKILL");
    assert.deepEqual((await host.call("process", "reconcile", [once])).steps, []);
    assert.equal((await host.call("process", "observe", [once])).items[0].phase, "stopped");
  });
});

Deno.test("the process plugin's reconcile verb restores a manually deleted artifact and restarts the process", async () => {
  await onHost({}, async (host) => {
    await host.apply("process", "reconcile", [web()]);
    host.machine.disk.remove(`${directory}/web.py`);
    const { steps } = await host.apply("process", "reconcile", [web()]);
    assert.deepEqual(keys(steps), [`write ${directory}/web.py`, `restart ${unit}`]);
  });
});

Deno.test("the process plugin's place verb lists the command that the host needs, and refuses invalid properties", async () => {
  await onHost({}, async (host) => {
    const [placed] = (await host.call("process", "place", [web()])).items;
    assert.deepEqual(placed.needsCommands, ["python3"]);
    const refused = async (
      properties: Item["properties"],
      why: RegExp,
      code: ProblemCode = "PLUGIN_REFUSED",
    ) => {
      await assert.rejects(
        host.call("process", "place", [web(properties)]),
        ({ problem }: ProblemError) => {
          assert.equal(problem.code, code);
          assert.match(problem.why!, why);
          const isOurs = code === "PLUGIN_PANIC";
          const what = isOurs ? 'Plugin "process" cannot place' : "Cannot create instance";
          return problem.what.startsWith(`${what} "web-0"`);
        },
      );
    };
    await refused({ command: ["-foo"] }, /^command must begin with a program/);
    await refused({ environment: { "A B": "1" } }, /"A B", which is not a valid variable name/);
    await refused(
      { environment: { A: 1 } },
      /environment.A must be a text, found a number/,
      "PLUGIN_PANIC",
    );
    await refused({ user: "a b" }, /user must be a name/);
    await refused({ stop_timeout: "soon" }, /must be a duration/);
    await refused({ command: "python3" }, /command must be a list, found a text/, "PLUGIN_PANIC");
  });
});

/** Returns an item's outgoing relation to the instance `id` on `host`. */
function relationTo(id: string, host: string, type = "Dependency"): Item["relations"][number] {
  return {
    side: "source",
    requirement: "dependency",
    index: 0,
    types: [`org.khutulun:1.0::${type}`],
    other: {
      id,
      host,
      address: "10.0.0.1",
      types: ["org.khutulun:1.0::Process"],
      properties: {},
      attributes: { unit: `khutulun.shop.${id}.service` },
    },
    properties: {},
    attributes: {},
  };
}

for (const [systemd, line] of [["system", "network.target "], ["user", ""]] as const) {
  Deno.test(`with manager ${systemd}, a unit is ordered after its dependencies on the same host`, async () => {
    await onHost({ systemd }, async (host) => {
      const relations = [
        ...[relationTo("db-0", "h1"), relationTo("cache-0", "h1"), relationTo("far-0", "h2")],
        relationTo("port-0", "h1", "Reserves"),
      ];
      await host.apply("process", "reconcile", [web({}, { relations })]);
      const text = Object.values(host.machine.disk.texts()).find((each) =>
        each.includes("[Service]")
      )!;
      assert.deepEqual(text.match(/^After=.*$/gm), [
        `After=${line}khutulun.shop.cache-0.service khutulun.shop.db-0.service`,
      ]);
    });
  });
}

Deno.test("the process plugin's reconcile verb restores a process whose removal was interrupted at any step", async () => {
  const hosts = ["system", "none"] as const;
  for (
    const [systemd, cut] of hosts.flatMap((each) =>
      [0, 1, 2, 3, 4, 5].map((cut) => [each, cut] as const)
    )
  ) {
    await onHost({ systemd }, async (host) => {
      await host.apply("process", "reconcile", [web()]);
      const removal = (await host.call("process", "remove", [web({}, { want: "absent" })])).steps;
      await host.carryOut(removal.slice(0, cut));
      for (let pass = 0; pass < 2; pass++) {
        const { items } = await host.call("process", "observe", [web()]);
        host.ledger.set("web-0", new Set(items[0].owned));
      }
      await host.apply("process", "reconcile", [web()]);
      const { items } = await host.call("process", "observe", [web()]);
      assert.equal(items[0].phase, "ready", `after ${keys(removal.slice(0, cut))}`);
    });
  }
});

Deno.test("a name or path cannot inject a line into a unit file", async () => {
  await onHost({}, async (host) => {
    const evil = "\n[Service]\nExecStartPre=/bin/evil\r";
    const id = `web${evil}-0`;
    const strange = relationTo("db-0", "h1");
    const relations = [
      relationTo("cache-0", "h1"),
      // A dependency's attributes come from its plugin, so they are untrusted too.
      { ...strange, other: { ...strange.other, attributes: { unit: `db${evil}` } } },
    ];
    const properties = { working_directory: "/srv\\", user: "nobody" };
    const { steps } = await host.call("process", "reconcile", [
      web(properties, { id, name: unit.slice(0, -8), relations, artifacts: {} }),
    ]);
    const [text] = steps.flatMap(({ do: it }) =>
      "write" in it && it.write.path.endsWith(".service") ? [it.write.text!] : []
    );
    const lines = text.split("\n");
    const isEvil = (line: string) => line.includes("evil");
    assert.deepEqual(lines.filter(isEvil), [
      "Description=web [Service] ExecStartPre=/bin/evil -0 of shop",
    ]);
    assert.deepEqual(text.match(/^After=.*$/gm), [
      "After=network.target khutulun.shop.cache-0.service",
    ]);
    // The space is needed because a trailing backslash would join the next line to the path.
    const at = lines.indexOf("WorkingDirectory=/srv\\ ");
    assert.equal(lines[at + 1], "User=nobody");
  });
});

const scope = ["systemd-run", "--scope", "--quiet", "--collect"];
const visits = {
  system: [
    ...[...scope, "--description=Command in web-0 of shop", `--property=PartOf=${unit}`],
    ...["--uid=web", "--", "sh", "-c", "id"],
  ],
  user: [
    ...["systemd-run", "--user", "--scope", "--quiet", "--collect"],
    ...["--description=Command in web-0 of shop", `--property=PartOf=${unit}`],
    ...["--", "sh", "-c", "id"],
  ],
  none: ["sh", "-c", "…", "web", "sh", "-c", "id"],
};

for (const [systemd, argv] of Object.entries(visits) as [keyof typeof visits, string[]][]) {
  Deno.test(`with manager ${systemd}, process interact runs a command with the process's user, directory and environment`, async () => {
    await onHost({ systemd }, async (host) => {
      const it = web({
        working_directory: "/srv",
        ...systemd !== "user" && { user: "web" },
        ...systemd === "none" && { group: "web" },
      });
      const options = { argv: ["sh", "-c", "id"] };
      const command = (await host.call("process", "interact", [it], options)).items[0].command!;
      // Without systemd, a script switches to the user.
      const found = command.argv.map((word) => word.includes("setpriv") ? "…" : word);
      assert.deepEqual({ ...command, argv: found }, {
        argv,
        env: { GREETING: "hello world" },
        cwd: "/srv",
      });
    });
  });
}

Deno.test("process interact disables systemd's variable expansion in the command", async () => {
  const wordsOf = async (systemdVersion: number) => {
    let words: readonly string[] = [];
    await onHost({ systemdVersion }, async (host) => {
      const options = { argv: ["sh", "-c", "echo ${HOME} $$"] };
      const { items } = await host.call("process", "interact", [web()], options);
      words = items[0].command!.argv;
    });
    assert.equal(words.at(-1), "echo ${HOME} $$");
    return words.slice(0, words.indexOf("--"));
  };
  const option = "--expand-environment=no";
  assert.equal((await wordsOf(253)).includes(option), false, "it knows no such option");
  for (const version of [254, 258]) assert((await wordsOf(version)).includes(option));
});

Deno.test("process interact runs a health check as the process's user, without a scope that systemd would log", async () => {
  await onHost({ systemd: "system" }, async (host) => {
    const options = { argv: ["probe"], check: true };
    const { items } = await host.call("process", "interact", [web({ user: "web" })], options);
    assert.deepEqual(items[0].command!.argv.slice(0, 2), ["sh", "-c"]);
    assert.deepEqual(items[0].command!.argv.slice(3), ["web", "probe"]);
  });
});

testWith(
  ["root", "setpriv"],
  "without systemd, a process gets its user's HOME, USER and LOGNAME, and the template can override HOME and SHELL",
  async () => {
    await onHost({ systemd: "none" }, async (host) => {
      const show = 'echo "$HOME $USER $LOGNAME $SHELL"';
      const say = async (properties: Item["properties"]) => {
        const it = web({ command: ["/bin/sh", "-c", show], ...properties });
        await host.apply("process", "reconcile", [it]);
        const { argv: [file, ...args], env } = host.machine.running()[0];
        const end = await new Deno.Command(`/bin/${file}`, { args, env, clearEnv: true }).output();
        return new TextDecoder().decode(end.stdout).trim();
      };
      assert.equal(await say({ user: "games" }), "/usr/games games games");
      assert.equal(await say({ user: "games", group: "nogroup" }), "/usr/games games games");
      const environment = { HOME: "/srv", SHELL: "/bin/dash" };
      assert.equal(await say({ user: "games", environment }), "/srv games games /bin/dash");
    });
  },
);

testWith(
  ["root", "setpriv"],
  "without systemd, a command runs with its user's primary group, and fails clearly for an unknown user",
  async () => {
    const endOf = (
      user: string,
      check: (code: number, stdout: string, stderr: string) => void,
    ) =>
      onHost({ systemd: "none" }, async (host) => {
        const options = { argv: ["/bin/sh", "-c", "/usr/bin/id -u; /usr/bin/id -g"] };
        const { items } = await host.call("process", "interact", [web({ user })], options);
        const [command, ...args] = items[0].command!.argv;
        const env = { PATH: "/nowhere" };
        const end = await new Deno.Command(`/bin/${command}`, { args, env }).output();
        const decode = (bytes: Uint8Array) => new TextDecoder().decode(bytes);
        check(end.code, decode(end.stdout), decode(end.stderr));
      });
    await endOf("nobody", (code, stdout) => {
      assert.deepEqual([code, stdout], [0, "65534\n65534\n"]);
    });
    await endOf("khutulun-nobody", (code, _stdout, stderr) => {
      assert.notEqual(code, 0);
      assert.match(stderr, /no such user/);
    });
  },
);

Deno.test("process interact finds the host's tools regardless of the process's PATH", async () => {
  await onHost({}, async (host) => {
    const it = web({ environment: { PATH: "/opt/bin", A: "b" } });
    const { command } = (await host.call("process", "interact", [it], { argv: ["id"] })).items[0];
    assert.deepEqual(command!.env, { A: "b" });
    assert.deepEqual(command!.argv.slice(-4), ["--", "env", "PATH=/opt/bin", "id"]);
  });
});

Deno.test("process logs returns a journalctl command for the unit", async () => {
  await onHost({}, async (host) => {
    const logs = await host.call("process", "logs", [web()], { lines: 10, follow: true });
    assert.deepEqual(
      logs.items[0].command!.argv.join(" "),
      `journalctl --output=cat --quiet --no-pager --lines=10 --follow _SYSTEMD_UNIT=${unit} + UNIT=${unit} _PID=1`,
    );
  });
});

Deno.test("process logs supports timestamps and a start time", async () => {
  const matches = `_SYSTEMD_UNIT=${unit} + UNIT=${unit} _PID=1`;
  const timed = "journalctl --output=json --output-fields=MESSAGE --all --quiet --no-pager";
  await onHost({}, async (host) => {
    const command = async (options: JsonObject) =>
      (await host.call("process", "logs", [web()], options)).items[0].command!;
    const last = await command({ lines: 10, follow: false, times: true });
    assert.deepEqual([last.lines, last.argv.join(" ")], [
      "journal",
      `${timed} --lines=10 ${matches}`,
    ]);
    const since = await command({
      lines: 10,
      follow: true,
      times: true,
      sinceMs: 1767323045067,
      all: true,
    });
    assert.equal(
      since.argv.join(" "),
      `${timed} --since=@1767323045.067 --follow --no-tail ${matches}`,
    );
  });
  // A log file has no timestamps, so its last lines are returned unchanged.
  await onHost({ systemd: "none" }, async (host) => {
    const options = { lines: 10, follow: false, times: true, sinceMs: 1767323045067 };
    const { command } = (await host.call("process", "logs", [web()], options)).items[0];
    assert.deepEqual([command!.lines, command!.argv.slice(0, 3)], [undefined, [
      "tail",
      "-n",
      "10",
    ]]);
  });
});

Deno.test("process logs includes the last output of a program that the journal identifies only by pid", async () => {
  const dies = { exitsAfterMs: 10, exitCode: 3 };
  await onHost({ systemd: "user", program: () => dies }, async (host) => {
    const { disk } = host.machine;
    disk.makeDirectory("/proc/sys/kernel/random", 0o755, true);
    const boot = new TextEncoder().encode("b0c0585e-364f-4b1e-bf7d-35e295dba404\n");
    disk.writeNew("/proc/sys/kernel/random/boot_id", boot, 0o644);
    const it = web({ restart: "no" });
    await host.carryOut((await host.call("process", "reconcile", [it])).steps);
    const [{ pid }] = host.machine.running();
    await host.clock.advance(20);
    const logs = await host.call("process", "logs", [it], { lines: 10, follow: false, own: true });
    assert.deepEqual(logs.items[0].command!.argv.slice(5), [
      ...[`_SYSTEMD_USER_UNIT=${unit}`, "+", `_PID=${pid}`, "_TRANSPORT=stdout"],
      "_BOOT_ID=b0c0585e364f4b1ebf7d35e295dba404",
    ]);
  });
});

Deno.test("the process plugin's reconcile verb refuses an environment variable that an old systemd would drop", async () => {
  const environment = { MOTTO: "one\r\ntwo" };
  await onHost({ systemdVersion: 248 }, async (host) => {
    await host.apply("process", "reconcile", [web({ environment })]);
    assert.deepEqual(host.machine.running()[0].env, environment);
  });
  await onHost({ systemdVersion: 239 }, async (host) => {
    const first = item({ id: "db-0", properties: { command: ["/usr/bin/db"] } });
    for (const items of [[web({ environment })], [first, web({ environment })]]) {
      await assert.rejects(
        host.call("process", "reconcile", items),
        ({ problem }: ProblemError) => /"MOTTO".* systemd 239 drops/.test(problem.why!),
      );
    }
    const plain = { MOTTO: "one\n\ttwo" };
    await host.apply("process", "reconcile", [web({ environment: plain })]);
    assert.deepEqual(host.machine.running()[0].env, plain);
  });
});

Deno.test("the process plugin's reconcile verb quotes any argument and variable so that systemd parses it unchanged", async () => {
  await onHost({}, async (host) => {
    const text = fc.string({
      unit: fc.constantFrom(..." \t\n\"'\\%$;#{}aé漢🦊\u007f~=-".split(/(?:)/u)),
      maxLength: 12,
    });
    await fc.assert(
      fc.property(fc.array(text, { maxLength: 5 }), text, async (args, value) => {
        // The simulated systemd, unlike the real one, also turns "$$" into "$" in variables.
        const variable = value.replaceAll(/\$+/g, () => "$");
        const command = ["/bin/echo", ...args];
        const it = web({ command, environment: { VALUE: variable } });
        await host.carryOut((await host.call("process", "reconcile", [it])).steps);
        const [process] = host.machine.running();
        assert.deepEqual(process.argv, command);
        assert.deepEqual(process.env, { VALUE: variable });
      }),
      { numRuns: 60 },
    );
  });
});
