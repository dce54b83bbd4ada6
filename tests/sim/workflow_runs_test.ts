/** Tests of workflow runs whose tasks span several hosts, while agents and hosts fail. */
import assert from "node:assert/strict";
import type { FakeCommand } from "../../core/sim/mod.ts";
import { TestCluster } from "../support/simulation/test_cluster.ts";
import { uploadOf } from "../support/simulation/simulated_host.ts";
import { follow, helloRef } from "../support/simulation/simulated_service.ts";
import { makeAgentOlder } from "../support/simulation/older_agent.ts";

const typed = (...names: string[]) => names.map((name) => `org.khutulun:1.0::${name}`);
const source = { file: "service.yaml", line: 1, column: 1 };

/** How long a script takes. */
const scriptMs = 10_000;

function call(name: string) {
  return { kind: "call_operation", name };
}

interface GraphOptions {
  readonly triggers?: readonly object[];
  /** Allows node "two" to be placed on any host. */
  readonly isFree?: boolean;
  /** The value of an environment variable of node "two". */
  readonly colour?: string;
}

/** Returns a template with three programs on separate hosts, and a workflow that runs their scripts in sequence. */
function graph({ triggers = [], isFree = false, colour = "" }: GraphOptions): string {
  const script = { implementation: { primary: "save.sh" } };
  const interfaces = { admin: { types: ["Admin"], operations: { save: script, tell: script } } };
  const vertexes = ["one", "two", "three"].map((name) => ({
    ...{ id: name, name, index: 0, count: 1, types: typed("Process"), interfaces },
    properties: { command: ["web"], environment: name === "two" ? { COLOUR: colour } : {} },
  }));
  const edge = {
    ...{ name: "uses", index: 0, target: "one", capability: "feature", types: typed("Dependency") },
    interfaces: { link: { types: ["Link"], operations: { hello: script } } },
  };
  const linked = vertexes.map((each) => each.name === "two" ? { ...each, edges: [edge] } : each);
  const greeting = { name: "greet", target: "two", requirement: "uses" };
  const greet = { ...greeting, activities: [call("link.hello")] };
  const workflows = [{ name: "greet", steps: [greet] }];
  const steps = vertexes.map(({ name }, at) => ({
    name,
    target: name,
    activities: [call("admin.save")],
    onSuccess: vertexes.slice(at + 1, at + 2).map((each) => each.name),
  }));
  const policies = [["one", "alpha"], ["two", "bravo"], ["three", "charlie"]].filter(
    ([target]) => !isFree || target !== "two",
  ).map(([target, host]) => ({
    ...{ name: `place-${target}`, types: typed("Placement"), targets: [target] },
    properties: { hosts: [host] },
  }));
  const watching = { name: "watch", types: typed("Control"), targets: ["two"], triggers };
  return JSON.stringify({
    ...{ format: 1, tellsOwn: true, vertexes: linked },
    workflows: [{ name: "all", steps }, ...workflows],
    policies: [...policies, ...(triggers.length > 0 ? [watching] : [])],
  });
}

/** A test cluster that logs the start and end of each script, such as `alpha begins one-0`. */
class WorkflowCluster {
  readonly log: string[] = [];
  /** The environment variables of the most recently started script. */
  variables: Readonly<Record<string, string>> | undefined;

  private constructor(readonly cluster: TestCluster) {}

  static async started(options: GraphOptions = {}): Promise<WorkflowCluster> {
    const cluster = await TestCluster.started(3);
    const fixture = new WorkflowCluster(cluster);
    for (const { host, name } of cluster.hosts) {
      await cluster.stopAgent(name);
      host.surroundings = { ...host.surroundings, commands: { run: fixture.#script(name) } };
      await cluster.boot(name);
    }
    await cluster.clock.advance(15_000);
    await fixture.deploy(options);
    return fixture;
  }

  async deploy(options: GraphOptions): Promise<void> {
    const files = { "service.yaml": graph(options), "save.sh": "#!/bin/sh\n" };
    const { handlers } = this.cluster.agent("alpha");
    const answer = await this.cluster.clock.run(
      handlers.services.deploy({ ref: helloRef, template: { upload: uploadOf(files) } }),
    );
    assert.deepEqual(answer.problems.filter(({ severity }) => severity === "error"), []);
    await this.cluster.clock.run(follow(handlers, answer.generation));
  }

  async hostOf(instance: string): Promise<string> {
    const { services } = this.cluster.agent("alpha").handlers;
    const all = await this.cluster.clock.run(services.instances({}));
    return all.find(({ id, want }) => id === instance && want !== "absent")!.host;
  }

  /** Simulates the script runner, which records a script's success and does not run the script again. */
  #script(host: string): FakeCommand {
    return ([path], { disk }, { env }) => {
      this.variables = env;
      const done = `${path.slice(0, path.lastIndexOf("/"))}/done`;
      if (disk.find(done)) return {};
      const instance = path.match(/%2f([^/]+)/)![1];
      this.log.push(`${host} begins ${instance}`);
      const end = () => {
        disk.writeNew(done, new TextEncoder().encode(`from=${host}\n`), 0o644);
        this.log.push(`${host} ends ${instance}`);
      };
      return { lasts: { forMs: scriptMs, end } };
    };
  }

  async run(name: string, from = "alpha", more: object = {}) {
    const { services } = this.cluster.agent(from).handlers;
    return await this.cluster.clock.run(services.run(helloRef, { name, ...more }));
  }

  async state(id: string, from = "alpha") {
    const { services } = this.cluster.agent(from).handlers;
    return await this.cluster.clock.run(services.runOf(helloRef, id));
  }
}

const order = ["alpha", "bravo", "charlie"].flatMap((host, at) =>
  ["begins", "ends"].map((word) => `${host} ${word} ${["one", "two", "three"][at]}-0`)
);

Deno.test("each host runs the workflow steps of its own instances, in order", async () => {
  const fixture = await WorkflowCluster.started();
  const { id } = await fixture.run("all", "charlie");
  await fixture.cluster.clock.advance(3 * scriptMs + 5_000);
  const { state, tasks } = await fixture.state(id);
  assert.deepEqual([state, fixture.log], ["done", order]);
  assert.deepEqual(tasks.map(({ outputs }) => outputs?.from), ["alpha", "bravo", "charlie"]);
  await fixture.cluster.close();
});

Deno.test("a run continues if the agent that started it is killed, and no successful step runs twice", async () => {
  const fixture = await WorkflowCluster.started();
  const { cluster } = fixture;
  const { id } = await fixture.run("all");
  await cluster.clock.advance(scriptMs + 2_000);
  await cluster.killAgent("alpha");
  await cluster.clock.advance(2 * scriptMs + 30_000);
  assert.deepEqual([(await fixture.state(id, "bravo")).state, fixture.log], ["done", order]);
  await cluster.boot("alpha");
  await cluster.clock.advance(60_000);
  assert.deepEqual(fixture.log, order);
  await cluster.close();
});

Deno.test("a failed write of a script's result is retried without rerunning the script", async () => {
  const fixture = await WorkflowCluster.started();
  const { faults, processes } = fixture.cluster.of("alpha").life!;
  const result = { operations: ["writeNew"], subject: /\/runs\/.*alpha/, skip: 2, times: 1 };
  faults.add({ ...result, fault: { fail: "EIO" } });
  const { id } = await fixture.run("admin.save", "bravo", { instances: ["one-0"] });
  await fixture.cluster.clock.advance(scriptMs + 20_000);
  assert.equal((await fixture.state(id, "bravo")).state, "done");
  const calls = processes.commandLines.filter((line) => line.includes("/run ./files/save.sh"));
  assert.equal(calls.length, 1);
  await fixture.cluster.close();
});

Deno.test("a script whose agent is killed is rerun after the agent restarts, and later steps wait for it", async () => {
  const fixture = await WorkflowCluster.started();
  const { cluster } = fixture;
  const { id } = await fixture.run("all");
  await cluster.clock.advance(scriptMs + scriptMs / 2);
  await cluster.killAgent("bravo");
  await cluster.clock.advance(120_000);
  const { state, tasks } = await fixture.state(id);
  assert.deepEqual([state, tasks[1].state, tasks[2].state], ["running", "running", "waiting"]);
  await cluster.boot("bravo");
  await cluster.clock.advance(2 * scriptMs + 30_000);
  assert.equal((await fixture.state(id)).state, "done");
  assert.deepEqual(fixture.log, [...order.slice(0, 3), ...order.slice(2)]);
  await cluster.close();
});

Deno.test("the tasks of a lost host are skipped at the user's request", async () => {
  const fixture = await WorkflowCluster.started();
  const { cluster } = fixture;
  await cluster.powerOff("bravo");
  const { id } = await fixture.run("all");
  await cluster.clock.advance(60_000);
  assert.equal((await fixture.state(id)).state, "running");
  const { services, why } = cluster.agent("charlie").handlers;
  const { lines, fix } = await cluster.clock.run(why("hello", "default"));
  const waits = `"all", which alpha asked for (run ${id}), waits for host "bravo", which is down`;
  assert.ok(lines.includes(waits), lines.join("\n"));
  assert.match(fix!, /Start/);
  await cluster.clock.run(services.changeRun(helloRef, id, { forget: ["bravo"] }));
  await cluster.clock.advance(scriptMs + 10_000);
  const { state, tasks } = await fixture.state(id);
  assert.deepEqual([state, tasks[1].state], ["done", "skipped"]);
  assert.deepEqual(fixture.log, [...order.slice(0, 2), ...order.slice(4)]);
  await cluster.close();
});

Deno.test("a relationship step runs its script on the source's host, with variables for the source and the target", async () => {
  const fixture = await WorkflowCluster.started();
  const { id } = await fixture.run("greet");
  await fixture.cluster.clock.advance(scriptMs + 5_000);
  const { state, tasks: [{ host, instance }] } = await fixture.state(id);
  assert.deepEqual([state, host, instance], ["done", "bravo", "two-0"]);
  assert.deepEqual(fixture.log, ["bravo begins two-0.uses.0", "bravo ends two-0.uses.0"]);
  const { SOURCE, TARGET, TARGET_ADDRESS } = fixture.variables!;
  assert.deepEqual([SOURCE, TARGET, TARGET_ADDRESS], ["two-0", "one-0", "10.0.0.1"]);
  await fixture.cluster.close();
});

Deno.test("a run that needs a host with an older agent is rejected with that host's name", async () => {
  const fixture = await WorkflowCluster.started();
  makeAgentOlder(fixture.cluster, "bravo", "runs");
  await assert.rejects(
    fixture.run("all"),
    /AGENT_HOST_OLDER: Cannot run anything on host "bravo" yet/,
  );
  assert.equal(
    (await fixture.run("admin.save", "alpha", { instances: ["one-0"] })).state,
    "running",
  );
  await fixture.cluster.close();
});

Deno.test("a run is not delayed by cached directory listings on a network file system", async () => {
  const fixture = await WorkflowCluster.started();
  const { clock, hosts } = fixture.cluster;
  await fixture.run("admin.save", "alpha", { instances: ["one-0"] });
  await clock.advance(scriptMs + 5_000);
  fixture.log.length = 0;
  for (const { life } of hosts) {
    life!.faults.add({
      operations: ["list"],
      subject: /\/runs/,
      fault: { staleListMs: 10 * 60_000 },
    });
  }
  const { id } = await fixture.run("all");
  await clock.advance(3 * scriptMs + 5_000);
  assert.deepEqual([(await fixture.state(id)).state, fixture.log], ["done", order]);
  await fixture.cluster.close();
});

Deno.test("a cancelled run starts no more tasks", async () => {
  const fixture = await WorkflowCluster.started();
  const { id } = await fixture.run("all");
  await fixture.cluster.clock.advance(scriptMs / 2);
  const { services } = fixture.cluster.agent("bravo").handlers;
  await fixture.cluster.clock.run(services.changeRun(helloRef, id, { cancel: true }));
  await fixture.cluster.clock.advance(4 * scriptMs);
  assert.deepEqual([(await fixture.state(id)).state, fixture.log], [
    "cancelled",
    order.slice(0, 2),
  ]);
  await fixture.cluster.close();
});

Deno.test("a trigger fires once per event across all hosts, and repeated firing is limited", async () => {
  const fixture = await WorkflowCluster.started({
    triggers: [{ name: "up", event: "standard.ready", action: [call("admin.tell")], source }],
  });
  const { cluster } = fixture;
  await cluster.clock.advance(scriptMs + 5_000);
  assert.deepEqual(fixture.log, ["bravo begins two-0", "bravo ends two-0"]);
  const { services } = cluster.agent("alpha").handlers;
  for (let time = 0; time < 8; time++) {
    await cluster.clock.run(services.restart(helloRef, ["two-0"]));
    await cluster.clock.advance(60_000);
  }
  assert.equal(fixture.log.length, 2 * 5);
  const events = await cluster.clock.run(
    cluster.agent("alpha").handlers.events({ ref: helloRef, limit: 200 }),
  );
  assert.equal(events.filter(({ type }) => type === "trigger-held").length, 1);
  await cluster.close();
});

Deno.test("a standard.changed trigger fires on a change but not on the first deploy", async () => {
  const changed = { name: "new", event: "standard.changed", action: [call("admin.tell")], source };
  const fixture = await WorkflowCluster.started({ triggers: [changed] });
  const { clock } = fixture.cluster;
  await clock.advance(30_000);
  assert.deepEqual(fixture.log, []);
  await fixture.deploy({ triggers: [changed], colour: "red" });
  await clock.advance(30_000);
  assert.deepEqual(fixture.log, ["bravo begins two-0", "bravo ends two-0"]);
  await fixture.cluster.close();
});

for (const how of ["moves", "is taken over"]) {
  Deno.test(`a pending task follows its instance to another host if the instance ${how}`, async () => {
    const fixture = await WorkflowCluster.started({ isFree: true });
    const { cluster } = fixture;
    const before = await fixture.hostOf("two-0");
    const asked = before === "alpha" ? "bravo" : "alpha";
    const { id } = await fixture.run("all", asked);
    await cluster.clock.advance(1_000);
    if (how === "moves") {
      const { services } = cluster.agent(asked).handlers;
      const to = ["alpha", "bravo", "charlie"].find((each) => each !== before)!;
      await cluster.clock.run(services.move(helloRef, { instance: "two-0", to }));
    } else {
      // The run could not finish if the lost host had other instances with tasks.
      assert.equal(before, "bravo", "the instance is the only one on its host");
      await cluster.powerOff(before);
    }
    await cluster.clock.advance(300_000);
    assert.equal((await fixture.state(id, asked)).state, "done");
    const [begins, ...more] = fixture.log.filter((each) => /begins two-0/.test(each));
    assert.deepEqual([begins, more], [`${await fixture.hostOf("two-0")} begins two-0`, []]);
    assert.notEqual(begins, `${before} begins two-0`);
    await cluster.close();
  });
}
