/** Tests for processes that replace a pre-existing systemd service. */
import assert from "node:assert/strict";
import type { ProblemError } from "../../core/base/mod.ts";
import type { Item } from "../../core/plugin/mod.ts";
import type { FakeCommand } from "../../core/sim/mod.ts";
import { PluginHost } from "../support/plugins/plugin_host.ts";
import { item, relation, request } from "../support/plugins/plugin_requests.ts";
import { readGolden } from "../support/plugins/podman_host.ts";

const unit = "khutulun.shop.web-0.service";
const units = "/etc/systemd/system";

function web(properties: Item["properties"] = {}, parts: Partial<Item> = {}): Item {
  return item({
    id: "web-0",
    types: ["org.khutulun:1.0::Process"],
    properties: { command: ["serve"], replaces: "nginx", ...properties },
    ...parts,
  });
}

const nginx = "[Service]\nExecStart=/usr/sbin/nginx\n\n[Install]\nWantedBy=multi-user.target\n";

/** Calls `run` with a host on which nginx was manually started and enabled. */
async function withNginx(run: (host: PluginHost) => Promise<void>): Promise<void> {
  await PluginHost.with({}, async (host) => {
    host.machine.disk.writeNew(`${units}/nginx.service`, new TextEncoder().encode(nginx), 0o644);
    await byHand(host, "enable");
    await run(host);
  });
}

async function byHand(host: PluginHost, verb: "enable" | "disable"): Promise<void> {
  await host.processes.run({ argv: ["systemctl", verb, "--now", "nginx"], timeoutMs: 1_000 });
}

const keys = (steps: readonly { key: string }[]) => steps.map((step) => step.key);
const running = (host: PluginHost) => host.machine.running().map(({ argv }) => argv[0]).sort();

Deno.test("a replaced service is stopped and disabled before the new unit is written, and keeps its unit file", async () => {
  await withNginx(async (host) => {
    const unitLines = {
      environment_files: ["/etc/default/nginx"],
      settings: { PrivateTmp: "true", LimitNOFILE: "65536" },
    };
    const { steps, items } = await host.apply("process", "reconcile", [web(unitLines)]);
    assert.deepEqual(keys(steps), [
      "replace nginx.service",
      `write ${unit}`,
      `enable ${unit}`,
      "daemon-reload after replace nginx.service",
      `start ${unit}`,
    ]);
    assert.deepEqual(steps[0].why, "stop and disable nginx.service, which web-0 replaces");
    assert.equal(items[0].attributes?.replaced, "nginx");
    assert.deepEqual(running(host), ["serve"]);
    host.machine.boot();
    assert.deepEqual(running(host), ["serve"]);
    const texts = host.machine.disk.texts();
    assert.equal(texts[`${units}/nginx.service`], nginx);
    const written = texts[`${units}/${unit}`];
    assert.equal(written, await readGolden("replacing.service", written));
  });
});

Deno.test("a service is replaced only after the package that provides it is installed", async () => {
  const needing = (attributes: Item["attributes"]) =>
    web({}, {
      relations: [relation({ other: { types: ["org.khutulun:1.0::Package"], attributes } })],
    });
  await PluginHost.with({}, async (host) => {
    const early = await host.call("process", "reconcile", [needing({})]);
    assert.deepEqual(early.steps, []);
    assert.equal(early.items[0].why, "It replaces nginx.service after its packages are installed");
    host.machine.disk.writeNew(`${units}/nginx.service`, new TextEncoder().encode(nginx), 0o644);
    await byHand(host, "enable");
    await host.apply("process", "reconcile", [needing({ version: "1" })]);
    assert.deepEqual(running(host), ["serve"]);
  });
});

Deno.test("a replaced service that is manually started again is left alone by later changes", async () => {
  await withNginx(async (host) => {
    await host.apply("process", "reconcile", [web()]);
    await byHand(host, "enable");
    const changed = [
      web({ command: ["serve", "more"] }),
      web({}, { want: "stopped" }),
      web({}, { revision: 2 }),
    ];
    for (const each of changed) {
      const { steps } = await host.apply("process", "reconcile", [each]);
      assert.deepEqual(keys(steps).filter((key) => /nginx/.test(key)), []);
    }
    assert(running(host).includes("/usr/sbin/nginx"));
  });
});

Deno.test("an interrupted replacement resumes, and the old and new programs never run at the same time", async () => {
  for (let done = 0; done <= 5; done++) {
    await withNginx(async (host) => {
      const { steps } = await host.call("process", "reconcile", [web()]);
      await host.carryOut(steps.slice(0, done));
      host.machine.boot();
      assert(running(host).length <= 1, `they run side by side after ${done} steps and a boot`);
      await host.apply("process", "reconcile", [web()]);
      assert.deepEqual(running(host), ["serve"]);
    });
  }
});

Deno.test("adding or removing replaces does not restart a running process", async () => {
  await withNginx(async (host) => {
    await host.apply("process", "reconcile", [web({ replaces: "" })]);
    const { steps } = await host.apply("process", "reconcile", [web()]);
    assert.deepEqual(keys(steps), [
      "replace nginx.service",
      `write ${unit}`,
      "daemon-reload after replace nginx.service",
    ]);
    const after = await host.apply("process", "reconcile", [web({ replaces: "" })]);
    assert.deepEqual(keys(after.steps), [`write ${unit}`, "daemon-reload"]);
  });
});

Deno.test("replacing a service masks a generated unit, and disables the sockets and timers that trigger it", async () => {
  const shown = (facts: string): FakeCommand => (argv) => ({
    stdout: argv.includes("nginx.service") ? `LoadState=loaded\nActiveState=active\n${facts}` : "",
  });
  const cases = {
    "Id=nginx.service\nUnitFileState=generated\n": ["mask --now nginx.service"],
    // A timer with a unit file cannot be masked.
    "Id=nginx.service\nUnitFileState=generated\nTriggeredBy=nginx.timer\n": [
      "disable --now nginx.timer",
      "mask --now nginx.service",
    ],
    'Id=www.service\nUnitFileState=static\nTriggeredBy=www.socket "my\\\\x2dwww.timer"\n': [
      "disable --now www.service www.socket my\\x2dwww.timer",
    ],
  };
  for (const [facts, commands] of Object.entries(cases)) {
    await PluginHost.with({ commands: { systemctl: shown(facts) } }, async (host) => {
      const { steps } = await host.call("process", "reconcile", [web()]);
      const lines = steps.flatMap(({ key, do: effect }) =>
        key.startsWith("replace ") && "exec" in effect ? [effect.exec.argv.join(" ")] : []
      );
      assert.deepEqual(lines, commands.map((each) => `systemctl --no-reload ${each}`));
    });
  }
});

Deno.test("the process plugin refuses to replace Khutulun's own units, transient units and units that are not services", async () => {
  const own = "it cannot replace khutulun.blog.web-0.service, which is Khutulun's own";
  const wrong: [replaces: string, facts: string, why: string][] = [
    ["khutulun.blog.web-0", "", own],
    ["blog", "Id=khutulun.blog.web-0.service\n", own],
    [
      "job",
      "LoadState=loaded\nUnitFileState=transient\n",
      "it cannot replace job.service, which systemd-run created: stopping a transient unit would delete it",
    ],
    ["srv.mount", "", 'replaces must be the name of a service, such as nginx, found "srv.mount"'],
    ["a b", "", 'replaces must be the name of a service, such as nginx, found "a b"'],
  ];
  for (const [replaces, stdout, why] of wrong) {
    await PluginHost.with({ commands: { systemctl: () => ({ stdout }) } }, async (host) => {
      await assert.rejects(
        host.call("process", "reconcile", [web({ replaces })]),
        ({ problem }: ProblemError) => (assert.equal(problem.why, why), true),
      );
    });
  }
});

/** Returns the phase of a port on which pid 7 listens from this control group. */
async function phaseOf(
  { user, group, commands = {} }: {
    readonly user: Parameters<typeof relation>[0]["other"];
    readonly group: string;
    readonly commands?: Record<string, FakeCommand>;
  },
) {
  let phase: string | undefined;
  const ss: FakeCommand = () => ({
    stdout: `tcp LISTEN 0 5 0.0.0.0:80 0.0.0.0:* users:(("nginx",pid=7,fd=3))\n`,
  });
  await PluginHost.with({ commands: { ss, ...commands } }, async ({ machine, invoker }) => {
    machine.disk.makeDirectory("/proc/7", 0o755, true);
    machine.disk.writeNew("/proc/7/cgroup", new TextEncoder().encode(`0::${group}\n`), 0o444);
    const port = item({
      id: "http-0",
      types: ["org.khutulun:1.0::Port"],
      claims: { port: "80" },
      relations: [relation({ side: "target", other: user })],
    });
    const { response } = await invoker.call({ name: "tcp" }, request("observe", [port]));
    phase = response.items[0].phase;
  });
  return phase;
}

Deno.test("a port held by the service to be replaced counts as free until the replacement is done", async () => {
  const group = "/system.slice/nginx.service";
  const systemctl: FakeCommand = (argv) => ({
    stdout: argv.at(-1) === "nginx" ? `ControlGroup=${group}\n` : "ControlGroup=\n",
  });
  const commands = { systemctl };
  const user = { types: ["org.khutulun:1.0::Process"], properties: { replaces: "nginx" } };
  assert.equal(await phaseOf({ user, group, commands }), "ready");
  assert.equal(await phaseOf({ user, group: "/system.slice/apache2.service", commands }), "failed");
  const done = { ...user, attributes: { replaced: "nginx" } };
  assert.equal(await phaseOf({ user: done, group, commands }), "failed");
});

Deno.test("a port held by the container to be replaced counts as free", async () => {
  const id = "cedfd28255823a3a98124f444d4275f66cdbf046f2cf5db93d3b9315bc4c6197";
  const podman = (ports: string): FakeCommand => (argv) =>
    argv.at(-1) === "web" ? { stdout: `${id} ${ports}\n` } : { exit: 125 };
  const types = ["org.khutulun:1.0::Container", "org.khutulun:1.0::Workload"];
  const user = { types, properties: { replaces: "web" } };
  const cases = [
    {
      ports: '{"80/tcp":[{"HostIp":"","HostPort":"80"}],"81/tcp":null}',
      group: "/x",
      phase: "ready",
    },
    { ports: '{"80/udp":[{"HostIp":"","HostPort":"80"}]}', group: "/x", phase: "failed" },
    { ports: "null", group: `/machine.slice/libpod-${id}.scope`, phase: "ready" },
  ];
  for (const { ports, group, phase } of cases) {
    assert.equal(await phaseOf({ user, group, commands: { podman: podman(ports) } }), phase, ports);
  }
});
