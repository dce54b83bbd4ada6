/** Tests of a program that reloads its rendered file on a signal, with systemd and the built-in plugins. */
import assert from "node:assert/strict";
import type { JsonObject } from "../../core/base/mod.ts";
import { IncludedPluginsHost } from "../support/simulation/included_plugins_host.ts";
import { uploadOf } from "../support/simulation/simulated_host.ts";
import { follow, helloRef } from "../support/simulation/simulated_service.ts";

const typed = (...names: string[]) => names.map((name) => `org.khutulun:1.0::${name}`);

/** Returns a request for replicas of "web" and a load balancer whose file lists the replicas. */
function requestOf(
  count: number,
  more: JsonObject = {},
  others: readonly JsonObject[] = [],
  ofBalancer = {},
) {
  const toAll = { "khutulun.leads_to": "all" };
  const balancer = {
    ...{ id: "balancer", name: "balancer", index: 0, count: 1, types: typed("Process") },
    properties: { command: ["client"], reload_signal: "USR2", ...ofBalancer },
    artifacts: { config: { types: typed("RenderedFile", "File"), file: "web.cfg.j2" } },
    edges: [{
      ...{ name: "connection", index: 0, target: "web", capability: "feature", metadata: toAll },
      types: typed("Connections", "Connection", "Dependency"),
    }],
  };
  const web = {
    ...{ id: "web", name: "web", index: 0, count: 1, types: typed("Process") },
    properties: { command: ["web"], ...more },
    edges: [{
      ...{ name: "port", index: 0, target: "http", capability: "feature" },
      types: typed("Reserves", "Dependency"),
    }],
  };
  const http = {
    ...{ id: "http", name: "http", index: 0, count: 1, types: typed("Port") },
    metadata: { "khutulun.follows": "instance" },
    properties: { from: 20_000, to: 20_009 },
  };
  const vertexes = [http, web, balancer];
  const copies = { name: "copies", types: typed("Redundancy"), targets: ["web"] };
  const policies = [{ ...copies, properties: { min: 1, max: count } }, ...others];
  const graph = JSON.stringify({ format: 1, policies, outputs: {}, vertexes });
  const files = { "service.yaml": graph, "web.cfg.j2": "" };
  return { ref: helloRef, template: { upload: uploadOf({ ...files }) } };
}

/** Renders the load balancer's file as a list of replica names. */
const renderer = {
  render: (_file: unknown, { to }: JsonObject) => {
    const { web } = to as unknown as { readonly web: readonly { instance: string }[] };
    return Promise.resolve(web.map(({ instance }) => `${instance}\n`).join(""));
  },
  close: () => Promise.resolve(),
};

Deno.test("replicas restart one at a time, each after the load balancer has reloaded a file that omits the replica", async () => {
  await IncludedPluginsHost.with(async (seeded) => {
    const host = await seeded();
    host.surroundings = { renderer };
    const { agent, processes, stop } = await host.start();
    const { services } = agent.handlers;
    const { generation } = await host.clock.run(services.deploy(requestOf(3)));
    await host.clock.run(follow(agent.handlers, generation));
    await host.clock.advance(60_000);
    const file = () =>
      Object.entries(host.files()).find(([path]) => path.endsWith("balancer-0/web.cfg"))![1];
    const commands = () => processes.commandLines.filter((line) => / (reload|restart) /.test(line));
    let told = file();
    let seen = commands().length;
    const restarted: string[] = [];
    const balancer = host.machine.running().find(({ argv }) => argv[0] === "client")!.pid;
    const restarting = services.restart(helloRef, ["web-0", "web-1", "web-2"]);
    for (let ms = 0; ms < 90_000; ms += 20) {
      await host.clock.advance(20);
      for (const line of commands().slice(seen)) {
        seen++;
        const copy = line.match(/ restart .*\.(web-\d)/)?.[1];
        if (copy === undefined) told = file();
        else {
          assert.doesNotMatch(told, new RegExp(copy), `${copy} restarts while it gets work`);
          assert.equal(told.trim().split("\n").length, 2, "the others serve");
          restarted.push(copy);
        }
      }
    }
    await host.clock.run(restarting);
    assert.deepEqual(restarted, ["web-0", "web-1", "web-2"]);
    assert.equal(told, "web-0\nweb-1\nweb-2\n");
    assert.ok(host.machine.running().some(({ pid }) => pid === balancer));
    await stop();
  });
});

Deno.test("in a start-first update, the load balancer's loaded file lists only replicas that are not being stopped", async () => {
  await IncludedPluginsHost.with(async (seeded) => {
    const host = await seeded();
    host.surroundings = { renderer };
    const { agent, processes, stop } = await host.start();
    const order = { name: "order", types: typed("Update"), targets: ["web"] };
    const deploy = async (version: string) => {
      const policies = [{ ...order, properties: { order: "start-first" } }];
      const request = requestOf(1, { environment: { VERSION: version } }, policies);
      return await follow(
        agent.handlers,
        (await agent.handlers.services.deploy(request)).generation,
      );
    };
    await host.clock.run(deploy("one"));
    await host.clock.advance(10_000);
    const file = () =>
      Object.entries(host.files()).find(([path]) => path.endsWith("balancer-0/web.cfg"))![1];
    const events: string[] = [];
    let [seen, loaded, isDone] = [processes.commandLines.length, file(), false];
    const updated = deploy("two").finally(() => isDone = true);
    while (!isDone) {
      await host.clock.advance(20);
      for (const line of processes.commandLines.slice(seen)) {
        seen++;
        const [, verb, instance] = line.match(/ (reload|restart|stop) .*\.(\w+-\d)/) ?? [];
        if (verb === "reload") loaded = file();
        else if (verb) events.push(`${verb} ${instance}, listed: ${loaded.trim()}`);
      }
    }
    assert.equal((await updated)?.kind, "settled");
    assert.deepEqual(events, ["stop web-0, listed: web-0"]);
    const servers = host.machine.started.filter(({ argv }) => argv[0] === "web");
    assert.deepEqual(servers.map(({ unit }) => unit?.split(".")[2]), ["web-0", "web-0b"]);
    const [{ argv }] = await host.clock.run(
      agent.handlers.services.logs(helloRef, "web-0", { follow: false }),
    );
    assert.match(
      argv.join(" "),
      /web-0b\.service.* \+ .*web-0\.service/,
      "the log includes the old version",
    );
    await stop();
  });
});

Deno.test("a replica keeps serving the load balancers that wait for their turn in a rolling update", async () => {
  await IncludedPluginsHost.with(async (seeded) => {
    const host = await seeded();
    host.surroundings = { renderer };
    const { agent: { handlers }, processes, stop } = await host.start();
    const deploy = async (VERSION: string, ...policies: JsonObject[]) => {
      const three = { name: "three", types: typed("Redundancy"), properties: { min: 1, max: 3 } };
      const all = [three, ...policies].map((each) => ({ ...each, targets: ["balancer"] }));
      const changed = { environment: { VERSION } };
      const { generation } = await handlers.services.deploy(requestOf(2, changed, all, changed));
      return await follow(handlers, generation);
    };
    await host.clock.run(deploy("one"));
    await host.clock.advance(10_000);
    const restarts: string[][] = [];
    let [seen, isDone] = [processes.commandLines.length, false];
    const slow = { name: "slow", types: typed("Update"), properties: { min_uptime: "20 s" } };
    const updated = deploy("two", slow).finally(() => isDone = true);
    for (let ms = 0; !isDone && ms < 300_000; ms += 200) {
      await host.clock.advance(200);
      if (ms === 15_000) {
        const [, text] = Object.entries(host.files()).find(([path]) =>
          path.endsWith("balancer-0/web.cfg")
        );
        assert.equal(text, "web-0\nweb-1\n", "the updated balancer uses both replicas meanwhile");
      }
      for (const line of processes.commandLines.slice(seen)) {
        seen++;
        const replica = line.match(/ restart .*\.(web-\d)/)?.[1];
        if (replica === undefined) continue;
        const listing = Object.entries(host.files())
          .filter(([path, text]) => /balancer-\d\/web.cfg$/.test(path) && text.includes(replica));
        restarts.push([replica, ...listing.map(([path]) => path)]);
      }
    }
    assert.deepEqual(restarts, [["web-0"], ["web-1"]]);
    assert.equal((await updated)?.kind, "settled");
    await stop();
  });
});

Deno.test("a load balancer receives two reload signals for each change of its file, and is never restarted", async () => {
  await IncludedPluginsHost.with(async (seeded) => {
    const host = await seeded();
    host.surroundings = { renderer };
    const { agent, processes, stop } = await host.start();
    const deploy = async (count: number) => {
      const { generation } = await agent.handlers.services.deploy(requestOf(count));
      return (await follow(agent.handlers, generation))?.kind;
    };
    const file = () =>
      Object.entries(host.files()).find(([path]) => path.endsWith("balancer-0/web.cfg"))?.[1];
    const pid = () => host.machine.running().find(({ argv }) => argv[0] === "client")?.pid;
    const reloads = () => processes.commandLines.filter((line) => / reload /.test(line)).length;
    assert.equal(await host.clock.run(deploy(1)), "settled");
    await host.clock.advance(60_000);
    assert.deepEqual([file(), reloads()], ["web-0\n", 0]);
    const before = pid();
    assert.equal(await host.clock.run(deploy(2)), "settled");
    await host.clock.advance(120_000);
    assert.deepEqual([file(), reloads(), pid()], ["web-0\nweb-1\n", 2, before]);
    assert.equal(await host.clock.run(deploy(1)), "settled");
    await host.clock.advance(120_000);
    assert.deepEqual([file(), reloads(), pid()], ["web-0\n", 4, before]);
    await stop();
  });
});

Deno.test("a failed reload is explained by the program's output, without its access log", async () => {
  await IncludedPluginsHost.with(async (seeded) => {
    const host = await seeded();
    host.surroundings = { renderer };
    const { agent: { handlers }, processes, stop } = await host.start();
    const deploy = async (count) =>
      await follow(handlers, (await handlers.services.deploy(requestOf(count))).generation);
    await host.clock.run(deploy(1));
    await host.clock.advance(60_000);
    const run = processes.run.bind(processes);
    processes.run = async (command, signal) => {
      const { argv } = command;
      const result = await run(command, signal);
      if (argv[1] === "reload") return { ...result, exit: 1, stderr: "Job failed" };
      if (argv[0] !== "journalctl") return result;
      const requests = argv[1] === "_TRANSPORT=stdout" ? "" : "GET /\n";
      return { ...result, stdout: `[ALERT] cannot bind socket\n${requests}` };
    };
    await host.clock.run(deploy(2));
    await host.clock.advance(10_000);
    const why = JSON.stringify(await host.clock.run(handlers.why(helloRef.service, "default")));
    assert.match(why, /The end of its log:\\n +\[ALERT\] cannot bind socket"/);
    await stop();
  });
});

Deno.test("a replica with an open connection keeps running and keeps its port until its drain_timeout", async () => {
  await IncludedPluginsHost.with(async (seeded) => {
    const host = await seeded();
    host.surroundings = { renderer };
    const { agent: { handlers }, stop } = await host.start();
    const deploy = async (count: number) => {
      const { generation } = await handlers.services.deploy(
        requestOf(count, { drain_timeout: "1m" }),
      );
      return generation;
    };
    await host.clock.run(follow(handlers, await host.clock.run(deploy(2))));
    const open = Array.from({ length: 10 }, (_, index) => {
      const port = (20_000 + index).toString(16);
      return `\n${index}: 0:${port} 0:C001 01 0`;
    });
    host.machine.disk.makeDirectory("/proc/net", 0o755, true);
    host.machine.disk.writeNew("/proc/net/tcp", new TextEncoder().encode(open.join("")), 0o444);
    const left = async () => {
      const events = await host.clock.run(handlers.events({ ref: helloRef, limit: 100 }));
      const removed = events.filter(({ type }) => type === "removed").map(({ item }) => item);
      return [host.machine.running().length, removed.sort()];
    };
    await host.clock.run(deploy(1));
    await host.clock.advance(50_000);
    assert.deepEqual(await left(), [3, []]);
    await host.clock.advance(15_000);
    assert.deepEqual(await left(), [2, ["http-1", "web-1"]]);
    await stop();
  });
});

Deno.test("a failed update is retried without a drain, and the retry that succeeds drains the replica first", async () => {
  await IncludedPluginsHost.with(async (seeded) => {
    const host = await seeded();
    host.surroundings = { renderer };
    const { agent: { handlers }, faults, processes, stop } = await host.start();
    const deploy = async (VERSION: string) => {
      const request = { ...requestOf(2, { environment: { VERSION } }), turns: { rollback: false } };
      return await follow(handlers, (await handlers.services.deploy(request)).generation);
    };
    const file = () =>
      Object.entries(host.files()).find(([path]) => path.endsWith("balancer-0/web.cfg"))![1];
    await host.clock.run(deploy("one"));
    const endFault = faults.add({
      operations: ["writeNew", "rename"],
      subject: /systemd.*(web-0|tmp)|web-0.*env/,
      fault: { fail: "EIO" },
    });
    assert.equal((await host.clock.run(deploy("two")))?.kind, "failed");
    await host.clock.advance(5_000);
    for (let ms = 0; ms < 15_000; ms += 100) {
      await host.clock.advance(100);
      assert.equal(file(), "web-0\nweb-1\n");
    }
    endFault();
    for (
      let ms = 0;
      !processes.commandLines.some((line) => / restart .*web-0/.test(line));
      ms += 50
    ) {
      assert.ok(ms < 120_000, "the update is retried");
      await host.clock.advance(50);
    }
    assert.equal(file(), "web-1\n");
    await stop();
  });
});
