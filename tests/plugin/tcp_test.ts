import assert from "node:assert/strict";
import { PluginInvoker } from "../../core/plugin_host/mod.ts";
import { ExtismRuntime } from "../../core/platform/extism/mod.ts";
import type { ProblemError } from "../../core/base/mod.ts";
import type { Item, ItemResponse } from "../../core/plugin/mod.ts";
import {
  type FakeCommand,
  FakeMachine,
  FakeProcesses,
  MemoryFiles,
  RecordingLogger,
  VirtualClock,
} from "../../core/sim/mod.ts";
import { item, relation, request } from "../support/plugins/plugin_requests.ts";
import { builtPlugins } from "../support/plugins/plugins.ts";

const port = (parts: Partial<Item> = {}) =>
  item({ id: "http-0", types: ["org.khutulun:1.0::Port"], claims: { port: "9001" }, ...parts });

async function withTcp(
  run: (invoker: PluginInvoker, machine: FakeMachine) => Promise<void>,
  ss: FakeCommand = () => ({}),
): Promise<void> {
  const machine = new FakeMachine({ clock: new VirtualClock() });
  const runtime = new ExtismRuntime();
  const invoker = new PluginInvoker(
    new MemoryFiles(machine.disk),
    new FakeProcesses(machine, undefined, { ss }),
    runtime,
    new RecordingLogger(),
    await builtPlugins(),
  );
  try {
    await run(invoker, machine);
  } finally {
    await runtime.close();
  }
}

const listening = (line: string): FakeCommand => () => ({ stdout: `${line}\n` });

Deno.test("tcp observe names the foreign program that holds a port", async () => {
  await withTcp(async (invoker) => {
    const { response } = await invoker.call({ name: "tcp" }, request("reconcile", [port()]));
    assert.deepEqual(response.items, [{
      id: "http-0",
      phase: "failed",
      why: "Port 9001 is held by nginx (pid 7)",
      fix: "Stop that program, or use another port",
      data: { fix: "Stop that program, or use another port" },
      attributes: { port: 9001, address: "10.0.0.1" },
      owned: ["claim:tcp/9001"],
    }]);
  }, listening(`tcp LISTEN 0 5 0.0.0.0:9001 0.0.0.0:* users:(("nginx",pid=7,fd=3))`));
});

Deno.test("tcp observe suggests replacing the service that holds a port", async () => {
  await withTcp(async (invoker, machine) => {
    machine.disk.makeDirectory("/proc/7", 0o755, true);
    const other = { id: "web-0", types: ["org.khutulun:1.0::Process"] };
    const fixFor = async (group: string) => {
      machine.disk.removeAll("/proc/7/cgroup");
      machine.disk.writeNew("/proc/7/cgroup", new TextEncoder().encode(`0::${group}\n`), 0o444);
      const held = port({ relations: [relation({ side: "target", other })] });
      return (await invoker.call({ name: "tcp" }, request("observe", [held]))).response.items[0]
        .fix!;
    };
    assert.match(await fixFor("/system.slice/nginx.service"), /"web".*replaces: nginx\.service$/);
    for (
      const group of [
        "/system.slice/khutulun.blog.web-0.service",
        "/user.slice/user-1000.slice/user@1000.service/app.slice/nginx.service",
        "/user.slice/user-0.slice/session-1.scope",
      ]
    ) assert.doesNotMatch(await fixFor(group), /replaces/);
  }, listening(`tcp LISTEN 0 5 0.0.0.0:9001 0.0.0.0:* users:(("nginx",pid=7,fd=3))`));
});

Deno.test("tcp observe accepts a listener in the control group of the workload that reserved the port", async () => {
  await withTcp(async (invoker, machine) => {
    machine.disk.makeDirectory("/proc/7", 0o755, true);
    const cgroup = "0::/system.slice/khutulun.shop.web-0.service\n";
    machine.disk.writeNew("/proc/7/cgroup", new TextEncoder().encode(cgroup), 0o444);
    const user = (unit: string) =>
      port({ relations: [relation({ side: "target", other: { attributes: { unit } } })] });
    const phases = async (unit: string) =>
      (await invoker.call({ name: "tcp" }, request("observe", [user(unit)]))).response.items
        .map((each) => each.phase);
    assert.deepEqual(await phases("khutulun.shop.web-0.service"), ["ready"]);
    assert.deepEqual(await phases("khutulun.shop.api-0.service"), ["failed"]);
  }, listening(`tcp LISTEN 0 5 [::]:9001 [::]:* users:(("python3",pid=7,fd=3))`));
});

for (const [change, first] of [["exited", 'users:(("haproxy",pid=6,fd=3))'], ["started", ""]]) {
  Deno.test(`tcp observe lists the sockets again if a port's holder has ${change} during the listing`, async () => {
    const holders = [first, 'users:(("haproxy",pid=7,fd=3))'];
    await withTcp(
      async (invoker, machine) => {
        const unit = "khutulun.shop.web-0.service";
        machine.disk.makeDirectory("/proc/7", 0o755, true);
        machine.disk.writeNew("/proc/7/cgroup", new TextEncoder().encode(`0::/${unit}\n`), 0o444);
        const held = port({
          relations: [relation({ side: "target", other: { attributes: { unit } } })],
        });
        const { response } = await invoker.call({ name: "tcp" }, request("observe", [held]));
        assert.deepEqual([response.items[0].phase, holders], ["ready", []]);
      },
      () => ({ stdout: `tcp LISTEN 0 5 *:9001 *:* ${holders.shift()}\n` }),
    );
  });
}

Deno.test("tcp place gives a connection the port that its target reserved", async () => {
  await withTcp(async (invoker) => {
    const reserved = relation({
      types: ["org.khutulun:1.0::Reserves"],
      other: { id: "http-0", attributes: { port: 9001, address: "10.0.0.1" } },
    });
    const edge = (properties: Item["properties"]) =>
      item({
        id: "client-0.server.0",
        kind: "edge",
        side: "source",
        properties,
        relations: [relation({ other: { id: "web-0", relations: [reserved] } })],
      });
    const place = async (properties: Item["properties"]) =>
      (await invoker.call({ name: "tcp" }, request("place", [edge(properties)]))).response.items[0];
    const attributes = { port: 9001, address: "10.0.0.1" };
    assert.deepEqual(await place({}), { id: "client-0.server.0", phase: "ready", attributes });
    assert.deepEqual((await place({ port_name: "http" })).attributes, attributes);
    assert.equal((await place({ port_name: "admin" })).why, `web-0 reserves no port "admin"`);
  });
});

Deno.test("tcp place returns a port's claim, and returns its attributes after the claim is granted", async () => {
  await withTcp(async (invoker) => {
    const { response, steps } = await invoker.call(
      { name: "tcp" },
      request("place", [
        port({ id: "a-0", claims: {}, properties: { port: 8080 } }),
        port({ id: "b-0", claims: {}, properties: { from: 30000, to: 30010, protocol: "udp" } }),
        port({ id: "c-0", claims: { port: "20000" }, properties: { address: "127.0.0.1" } }),
      ]),
    );
    assert.deepEqual(steps, []);
    assert.deepEqual(response.items, [
      { id: "a-0", claims: [{ name: "port", kind: "tcp", want: { key: "8080" } }] },
      { id: "b-0", claims: [{ name: "port", kind: "udp", want: { range: [30000, 30010] } }] },
      {
        id: "c-0",
        claims: [{ name: "port", kind: "tcp", want: { range: [20000, 29999] } }],
        attributes: { port: 20000, address: "127.0.0.1" },
      },
    ]);
  });
});

const noSocketStatistics: FakeCommand = () => ({ exit: undefined, failure: "not-found" });

Deno.test("tcp observe reads /proc/net if ss is not installed", async () => {
  await withTcp(async (invoker, machine) => {
    const write = (path: string, text: string) => {
      machine.disk.makeDirectory(path.slice(0, path.lastIndexOf("/")), 0o755, true);
      machine.disk.writeNew(path, new TextEncoder().encode(text), 0o444);
    };
    write(
      "/proc/net/tcp",
      "  sl  local_address rem_address   st tx_queue rx_queue tr tm->when retrnsmt   uid\n" +
        "   0: 0100007F:2329 00000000:0000 0A 00000000:00000000 00:00000000 00000000  1000 0 7\n" +
        "   1: 0100007F:232A 00000000:0000 01 00000000:00000000 00:00000000 00000000  1000 0 8\n",
    );
    const look = async (parts: Partial<Item>) =>
      (await invoker.call({ name: "tcp" }, request("observe", [port(parts)]))).response.items[0];
    assert.match((await look({})).why!, /^Port 9001 is held by a process of user 1000/);
    assert.equal((await look({ claims: { port: "9002" } })).phase, "ready", "a connection is none");
    assert.equal((await look({ properties: { address: "10.0.0.1" } })).phase, "ready");
    write("/run/khutulun/khutulun.shop.web-0.pid", "7 100 abc\n");
    const user = {
      side: "target",
      other: { attributes: { unit: "khutulun.shop.web-0" } },
    } as const;
    assert.equal((await look({ relations: [relation(user)] })).phase, "failed", "it has ended");
    write("/proc/7/stat", "7 (sh) S 1 7 7 0\n");
    assert.equal((await look({ relations: [relation(user)] })).phase, "ready");
  }, noSocketStatistics);
});

/** Starts a unit that reserved the port, and returns the port's status while the unit runs and after it stops. */
async function phasesWithUnit(
  ss: FakeCommand,
  properties: Item["properties"] = {},
): Promise<readonly ItemResponse[]> {
  const found: ItemResponse[] = [];
  await withTcp(async (invoker, machine) => {
    const write = (path: string, text: string) => {
      machine.disk.makeDirectory(path.slice(0, path.lastIndexOf("/")), 0o755, true);
      machine.disk.writeNew(path, new TextEncoder().encode(text), 0o444);
    };
    const unit = "khutulun.shop.web-0.service";
    write(`/etc/systemd/system/${unit}`, "[Service]\nExecStart=/usr/bin/docker run web\n");
    write(
      "/proc/net/tcp",
      "  sl  local_address rem_address   st tx_queue rx_queue tr tm->when retrnsmt   uid\n" +
        "   0: 00000000:2329 00000000:0000 0A 00000000:00000000 00:00000000 00000000  0 0 7\n",
    );
    const other = { id: "web-0", attributes: { unit }, properties };
    const it = port({ relations: [relation({ side: "target", other })] });
    for (const verb of ["start", "stop"]) {
      machine.systemd!.run(["systemctl", verb, unit]);
      found.push((await invoker.call({ name: "tcp" }, request("observe", [it]))).response.items[0]);
    }
  }, ss);
  return found;
}

Deno.test("without ss, tcp observe attributes a port to its workload while the workload runs", async () => {
  const phases = (await phasesWithUnit(noSocketStatistics)).map(({ phase }) => phase);
  assert.deepEqual(phases, ["ready", "failed"]);
});

Deno.test("tcp observe accepts a proxy listed in fronts, and suggests fronts for an unlisted proxy", async () => {
  const proxy = listening(`tcp LISTEN 0 5 *:9001 *:* users:(("docker-proxy",pid=7,fd=3))`);
  const [unnamed] = await phasesWithUnit(proxy);
  assert.equal(unnamed.phase, "failed");
  assert.match(
    unnamed.fix!,
    /listens for web-0, add this property to that node: fronts: \[ docker-proxy \]$/,
  );
  const named = await phasesWithUnit(proxy, { fronts: ["docker-proxy"] });
  assert.deepEqual(named.map(({ phase }) => phase), ["ready", "failed"]);
});

Deno.test("tcp observe accepts a listener in the session of a supervised process", async () => {
  await withTcp(async (invoker, machine) => {
    const write = (path: string, text: string) => {
      machine.disk.makeDirectory(path.slice(0, path.lastIndexOf("/")), 0o755, true);
      machine.disk.writeNew(path, new TextEncoder().encode(text), 0o444);
    };
    write("/run/khutulun/khutulun.shop.web-0.pid", "70 100 abc\n");
    write("/run/khutulun/khutulun.shop.api-0.pid", "80 100 abc\n");
    write("/proc/71/stat", "71 (a (b) c) S 70 70 70 0\n");
    const phase = async (unit: string) => {
      const relations = [relation({ side: "target", other: { attributes: { unit } } })];
      const asked = request("observe", [port({ relations })]);
      return (await invoker.call({ name: "tcp" }, asked)).response.items[0].phase;
    };
    assert.equal(await phase("khutulun.shop.web-0"), "ready");
    assert.equal(await phase("khutulun.shop.api-0"), "failed");
  }, listening(`tcp LISTEN 0 5 0.0.0.0:9001 0.0.0.0:* users:(("a (b) c",pid=71,fd=3))`));
});

Deno.test("reserving a port needs only a claim and never a step", async () => {
  await withTcp(async (invoker) => {
    const each: Item["properties"][] = [
      {},
      { port: 9001 },
      { protocol: "udp" },
      { address: "10.0.0.1" },
    ];
    for (const properties of each) {
      for (const want of ["running", "stopped", "absent"] as const) {
        const verb = want === "absent" ? "remove" : "reconcile";
        const asked = request(verb, [port({ properties, want })]);
        const { response, steps } = await invoker.call({ name: "tcp" }, asked);
        assert.deepEqual(steps, []);
        assert.equal(response.items[0].phase, want === "absent" ? "absent" : "ready");
      }
    }
  });
});

Deno.test("tcp place rejects invalid port numbers, ranges and protocols", async () => {
  await withTcp(async (invoker) => {
    const wrong: [Item["properties"], RegExp][] = [
      [{ port: 70_000 }, /port must be in 1–65535, found 70000/],
      [{ from: 10, to: 5 }, /"from" \(10\) is greater than "to" \(5\)/],
      [{ protocol: "sctp" }, /protocol must be "tcp" or "udp", found "sctp"/],
      [{ port: "http" }, /properties\.port must be a number, found a text/],
    ];
    for (const [properties, why] of wrong) {
      await assert.rejects(
        invoker.call({ name: "tcp" }, request("place", [port({ properties })])),
        ({ problem }: ProblemError) => why.test(problem.why!),
        `${why}`,
      );
    }
  });
});
