import assert from "node:assert/strict";
import { ProblemError } from "../base/mod.ts";
import { createAgent } from "./create_agent.ts";
import {
  deleteHello,
  deployHello,
  helloRef,
  helloRequest,
  traces,
} from "../../tests/support/simulation/simulated_service.ts";
import { SimulatedHost } from "../../tests/support/simulation/simulated_host.ts";

async function codeOf(work: Promise<unknown>): Promise<string> {
  const error = await work.then(() => undefined, (error) => error);
  return error instanceof ProblemError ? error.problem.code : String(error);
}

Deno.test("createAgent() runs a service from deploy to delete, and leaves no files behind", async () => {
  const host = await SimulatedHost.seeded();
  const life = await host.start();
  const before = traces(host);
  const { answer, end } = await deployHello(host, life);
  assert.equal(end?.kind, "settled", JSON.stringify(end));
  assert.equal(answer.changed, true);
  const [{ claims }] = await host.clock.run(life.agent.handlers.hosts.list());
  const port = claims[0].claim.slice("tcp/".length);
  assert.deepEqual(host.machine.running().map(({ argv, env }) => [argv, env]), [
    [["web", "/own/data/khutulun.hello.web-0/serve.sh"], {
      PORT: port,
      SITE: "/own/data/khutulun.hello.site-0",
      GREETING: "hello",
    }],
    [["client"], { SERVER: port }],
  ]);
  const views = await host.clock.run(life.agent.handlers.services.instances({}));
  assert.deepEqual(views.map(({ id, phase, claims }) => [id, phase, claims]), [
    ["client-0", "ready", []],
    ["http-0", "ready", [`tcp/${port}`]],
    ["site-0", "ready", []],
    ["web-0", "ready", []],
  ]);
  assert.deepEqual(await host.clock.run(life.agent.handlers.services.outputs(helloRef)), {
    url: port,
  });

  const gone = await deleteHello(host, life);
  assert.equal(gone.end?.kind, "settled", JSON.stringify(gone.end));
  assert.equal(gone.end?.done, gone.end?.total);
  assert.deepEqual(host.machine.running(), []);
  assert.deepEqual((await host.clock.run(life.agent.handlers.hosts.list()))[0].claims, []);
  await life.stop();
  assert.deepEqual(traces(host), before);
});

Deno.test("createAgent() keeps a host's name after its machine is renamed, and reports the difference", async () => {
  const host = await SimulatedHost.seeded();
  const first = await host.start();
  await deployHello(host, first);
  await first.stop();
  Object.assign(host.options, { hostName: "gamma" });
  const life = await host.start();
  const { handlers } = life.agent;
  const [{ id, name }] = await host.clock.run(handlers.hosts.list());
  assert.deepEqual([id, name], ["alpha", "alpha"]);
  const instances = await host.clock.run(handlers.services.instances({}));
  assert.deepEqual([...new Set(instances.map((each) => each.host))], ["alpha"]);
  const findings = await host.clock.run(handlers.doctor());
  const [found] = findings.filter(({ message }) => message.includes("gamma"));
  assert.equal(found.status, "warning");
  assert.match(
    found.message,
    /^This machine was renamed to "gamma", but its cluster still knows it as host "alpha"/,
  );
  assert.match(
    found.fix!,
    /^Nothing to do\. To rename the host to "gamma": khutulun host drain alpha/,
  );
  assert.ok(
    life.logger.lines.some(({ level, message }) => level === "warning" && /gamma/.test(message)),
  );
  assert.equal((await deleteHello(host, life)).end?.kind, "settled");
  await life.stop();
});

Deno.test("deploy() of an unchanged service has no steps and writes no files", async () => {
  const host = await SimulatedHost.seeded();
  const life = await host.start();
  const first = await deployHello(host, life);
  const before = host.machine.disk.texts();
  const second = await host.clock.run(life.agent.handlers.services.deploy(helloRequest()));
  assert.deepEqual([second.changed, second.generation], [false, first.answer.generation]);
  assert.deepEqual(second.plan?.hosts.flatMap(({ steps }) => steps), []);
  const after = host.machine.disk.texts();
  const changed = Object.keys(after).filter((path) => after[path] !== before[path]);
  assert.deepEqual(changed.filter((path) => !path.endsWith("/heartbeat")), []);
  await life.stop();
});

Deno.test("deploy() changes only the affected instance when one property changes", async () => {
  const host = await SimulatedHost.seeded();
  const life = await host.start();
  await deployHello(host, life);
  const [web, client] = host.machine.running();
  const { answer, end } = await deployHello(host, life, { greeting: "good evening" });
  assert.equal(end?.kind, "settled");
  const items = answer.plan!.hosts.flatMap(({ steps }) => steps.map(({ item }) => item));
  assert.deepEqual([...new Set(items)], ["web-0"]);
  const changes = answer.plan!.service.changes.filter(({ change }) => change !== "unchanged");
  assert.deepEqual(changes.map(({ id, change }) => [id, change]), [["web-0", "update"]]);
  assert.equal(host.machine.isRunning(web), false);
  assert.equal(host.machine.isRunning(client), true);
  await life.stop();
});

Deno.test("deploy() starts a client only when the server's health check has passed", async () => {
  const host = await SimulatedHost.seeded({
    program: (argv, env) =>
      argv[0] === "web" && env.GREETING !== "none" ? { listens: [`tcp/${env.PORT}`] } : {},
  });
  const life = await host.start();
  const policies = [{
    name: "answers",
    types: ["org.khutulun:1.0::HealthCheck"],
    properties: { port: "http" },
    targets: ["web"],
  }];
  const { end } = await deployHello(host, life, { greeting: "none", policies });
  assert.equal(end?.kind, "failed");
  assert.match(end!.problem!.why!, /health check failed: \S+:\d+: connection refused/);
  assert.deepEqual(host.machine.started.map(({ argv }) => argv[0]), ["web"]);

  const right = await deployHello(host, life, { policies });
  assert.equal(right.end?.kind, "settled", JSON.stringify(right.end));
  assert.deepEqual(host.machine.running().map(({ argv }) => argv[0]), ["web", "client"]);
  await life.stop();
});

Deno.test("why() reports which health check a deploy is waiting for, and since when", async () => {
  const host = await SimulatedHost.seeded();
  const life = await host.start();
  const policies = [{
    name: "answers",
    types: ["org.khutulun:1.0::HealthCheck"],
    properties: { port: "http" },
    targets: ["web"],
  }];
  const { handlers } = life.agent;
  const request = helloRequest({ policies });
  await host.clock.run(handlers.services.deploy(request));
  await host.clock.advance(10_000);
  const { phase, lines } = await host.clock.run(handlers.why("hello/client-0", "default"));
  assert.equal(phase, "pending");
  const since = /^web-0 is starting since (\S+): its health check failed: \S+:\d+: connection/;
  const found = lines.map((line) => since.exec(line)?.[1]).find(Boolean);
  assert.ok(found, lines.join("\n"));
  const waitedMs = host.clock.nowMs() - Date.parse(found);
  assert.ok(waitedMs > 8_000 && waitedMs <= 10_000, `since ${waitedMs} ms`);
  await life.stop();
});

Deno.test("deploy() shows the last log lines of a process that exits immediately", async () => {
  const host = await SimulatedHost.seeded({
    program: (argv) =>
      argv[0] === "web"
        ? { exitsAfterMs: 50, exitCode: 1, output: "starting\nno such module: web\n" }
        : {},
  });
  const life = await host.start();
  const { end } = await deployHello(host, life);
  assert.equal(end?.kind, "failed");
  assert.equal(end?.problem?.code, "AGENT_PROCESS_DIED");
  assert.match(end!.problem!.why!, /starting\n +no such module: web/);
  const why = await host.clock.run(life.agent.handlers.why("client", "default"));
  assert.match(why.lines.join("\n"), /client-0 is pending.*\n.*web-0 is failed.*no such module/s);
  assert(why.fix);
  await life.stop();
});

Deno.test("run() restarts a killed process with exponential backoff, and reports the restarts", async () => {
  const host = await SimulatedHost.seeded();
  const life = await host.start();
  await deployHello(host, life);
  const [web] = host.machine.running();
  host.machine.exit(web);
  await host.clock.advance(900);
  assert.equal(host.machine.running().length, 1, "the first restart is delayed by one second");
  await host.clock.advance(3_000);
  assert.deepEqual(host.machine.running().map(({ argv }) => argv[0]).sort(), ["client", "web"]);
  const events = await host.clock.run(life.agent.handlers.events({ item: "web-0" }));
  assert.deepEqual(events.map(({ type }) => type), ["ready", "failed", "restarted", "ready"]);
  await life.stop();
});

Deno.test("run() changes no processes or files after the agent restarts", async () => {
  const host = await SimulatedHost.seeded();
  const first = await host.start();
  await deployHello(host, first);
  await host.clock.advance(15_000); // until the status is mirrored
  first.faults.stop(); // like kill -9
  const started = [...host.machine.started];
  const texts = traces(host).map((path) => [path, host.files()[path]]);
  const second = await host.start();
  await host.clock.advance(120_000);
  assert.deepEqual(host.machine.started, started);
  assert.deepEqual(host.machine.running(), started);
  assert.deepEqual(traces(host).map((path) => [path, host.files()[path]]), texts);
  await second.stop();
});

Deno.test("run() executes almost no commands while the host is idle", async () => {
  const host = await SimulatedHost.seeded();
  const life = await host.start();
  await deployHello(host, life);
  await host.clock.advance(10_000);
  const before = life.processes.commandLines.length;
  await host.clock.advance(300_000);
  const commands = life.processes.commandLines.slice(before);
  assert(commands.length <= 10, `${commands.length} commands in five minutes: ${commands}`);
  await life.stop();
});

Deno.test("createAgent() fails if another agent is already running on the host", async () => {
  const host = await SimulatedHost.seeded();
  const life = await host.start();
  assert.equal(await codeOf(host.start()), "AGENT_ALREADY_RUNNING");
  await life.stop();
  await (await host.start()).stop();
});

Deno.test("createAgent() refuses to use another machine's host identity if both machines share the same files", async () => {
  const host = new SimulatedHost();
  Object.assign(host.options, { mode: "user" });
  await host.seed();
  const startOn = async (machine: string) => {
    const { ports } = host.ports();
    const options = { ...host.options, machine };
    await (await host.clock.run(createAgent(ports, options, host.language))).close();
  };
  const ownFile = () => host.files()["/etc/khutulun/agent.yaml"];
  await startOn("m1");
  assert.match(ownFile(), /^machine: m1$/m);
  host.machine.disk.makeDirectory("/proc/self", 0o755, true);
  const mounts = "20 1 8:1 / / rw - ext4 /dev/sda1 rw\n" +
    "21 20 0:50 / /etc/khutulun rw - nfs4 nas:/home rw\n";
  host.machine.disk.writeNew("/proc/self/mountinfo", new TextEncoder().encode(mounts), 0o444);
  const before = ownFile();
  assert.equal(await codeOf(startOn("m2")), "AGENT_OTHER_MACHINE");
  assert.equal(ownFile(), before);
  await startOn("m1");
  host.machine.disk.removeAll("/proc/self/mountinfo");
  await startOn("m2");
  assert.match(ownFile(), /^machine: m2$/m, "its disk has got another id, or another machine");
});

Deno.test("deploy() rejects a stale saved plan and applies a valid saved plan", async () => {
  const host = await SimulatedHost.seeded();
  const life = await host.start();
  const { handlers } = life.agent;
  const plan = await host.clock.run(handlers.services.plan(helloRequest()));
  const other = await host.clock.run(handlers.services.plan(helloRequest({ greeting: "hi" })));
  const answer = await host.clock.run(
    handlers.services.deploy({ ref: helloRef, plan: plan.saved }),
  );
  assert.equal(answer.changed, true);
  assert.deepEqual(answer.plan?.hosts, plan.hosts);
  const late = host.clock.run(handlers.services.deploy({ ref: helloRef, plan: other.saved }));
  assert.equal(await codeOf(late), "AGENT_STALE_PLAN");
  await life.stop();
});

Deno.test("deploy() removes only the nodes that the new template omits", async () => {
  const host = await SimulatedHost.seeded();
  const life = await host.start();
  await deployHello(host, life, { isAlone: true });
  const alone = traces(host).filter((path) => !path.startsWith("/state/"));
  await deployHello(host, life);
  const [web, client] = host.machine.running();
  const { end } = await deployHello(host, life, { isAlone: true });
  assert.equal(end?.kind, "settled", JSON.stringify(end));
  assert.deepEqual(host.machine.running(), [web]);
  assert.equal(host.machine.isRunning(client), false);
  assert.deepEqual(traces(host).filter((path) => !path.startsWith("/state/")), alone);
  const views = await host.clock.run(life.agent.handlers.services.instances({}));
  assert.deepEqual(views.map(({ id }) => id), ["http-0", "site-0", "web-0"]);
  await life.stop();
});

Deno.test("deploy() of a newer generation does not wait for a stuck earlier generation", async () => {
  const host = await SimulatedHost.seeded({
    program: (argv, env) =>
      argv[0] === "web" && env.GREETING !== "none" ? { listens: [`tcp/${env.PORT}`] } : {},
  });
  const life = await host.start();
  const policies = [{
    name: "answers",
    types: ["org.khutulun:1.0::HealthCheck"],
    properties: { port: "http" },
    targets: ["web"],
  }];
  const { handlers } = life.agent;
  await host.clock.run(handlers.services.deploy(helloRequest({ greeting: "none", policies })));
  await host.clock.advance(5_000);
  const beginMs = host.clock.monotonicMs();
  const { end } = await deployHello(host, life, { policies });
  assert.equal(end?.kind, "settled");
  assert(host.clock.monotonicMs() - beginMs < 5_000, "it does not wait for the health check");
  await life.stop();
});

Deno.test("deploy() runs the desired number of instances, each with its own port", async () => {
  const host = await SimulatedHost.seeded();
  const life = await host.start();
  const redundancy = (count: number) => [{
    name: "many",
    types: ["org.khutulun:1.0::Redundancy"],
    properties: { min: count, max: count },
    targets: ["web"],
  }];
  const ports = () =>
    host.machine.running().filter(({ argv }) => argv[0] === "web").map(({ env }) => env.PORT);
  const { end } = await deployHello(host, life, { policies: redundancy(3) });
  assert.equal(end?.kind, "settled", JSON.stringify(end));
  assert.equal(new Set(ports()).size, 3);
  const kept = ports()[0];
  await deployHello(host, life, { policies: redundancy(1) });
  assert.deepEqual(ports(), [kept]);
  await deleteHello(host, life);
  assert.deepEqual(host.machine.running(), []);
  await life.stop();
});

Deno.test("concurrent deploy() and delete() calls leave the complete result of one of the calls", async () => {
  const host = await SimulatedHost.seeded();
  const life = await host.start();
  await deployHello(host, life);
  const { handlers } = life.agent;
  const both = Promise.allSettled([
    handlers.services.deploy(helloRequest({ greeting: "one" })),
    handlers.services.deploy(helloRequest({ greeting: "two" })),
    handlers.services.delete(helloRef, {}),
  ]);
  const results = await host.clock.run(both);
  assert.deepEqual(results.map(({ status }) => status), ["fulfilled", "fulfilled", "fulfilled"]);
  await host.clock.advance(60_000);
  const services = await host.clock.run(handlers.services.list());
  const running = host.machine.running().map(({ argv }) => argv[0]).sort();
  assert.deepEqual(running, services.length === 0 ? [] : ["client", "web"]);
  await life.stop();
});

Deno.test("deploy() reports the problem with an invalid request and changes no files", async () => {
  const host = await SimulatedHost.seeded();
  const life = await host.start();
  // The agent writes its own files just after its start.
  await host.clock.advance(1_000);
  const before = host.files();
  const { handlers } = life.agent;
  const codes: string[] = [];
  const deploy = (request: Parameters<typeof handlers.services.deploy>[0]) =>
    codeOf(host.clock.run(handlers.services.deploy(request)));
  codes.push(await deploy({ ref: helloRef }));
  codes.push(await deploy({ ref: helloRef, template: { name: "nothing" } }));
  codes.push(await deploy({ ...helloRequest(), ref: { namespace: "default", service: "A b" } }));
  codes.push(await deploy({ ref: helloRef, template: { upload: { files: {} } } }));
  assert.deepEqual(codes, [
    "AGENT_TEMPLATE_MISSING",
    "AGENT_PACKAGE_UNKNOWN",
    "AGENT_NAME_INVALID",
    "AGENT_UPLOAD_INVALID",
  ]);
  const after = host.files();
  const changed = Object.keys({ ...before, ...after }).filter((path) =>
    before[path] !== after[path] && !path.startsWith("/state/hosts/")
  );
  assert.deepEqual(changed, []);
  await life.stop();
});

Deno.test("delete() of an unknown service fails with AGENT_SERVICE_UNKNOWN", async () => {
  const host = await SimulatedHost.seeded();
  const life = await host.start();
  const work = host.clock.run(life.agent.handlers.services.delete(helloRef, {}));
  assert.equal(await codeOf(work), "AGENT_SERVICE_UNKNOWN");
  await life.stop();
});
