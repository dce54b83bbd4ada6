/** Tests of workflow runs while hosts fail and return. */
import assert from "node:assert/strict";
import { Faults, MemoryDisk, MemoryFiles, MemoryLocks, SeededRandom } from "../../core/sim/mod.ts";
import { openStore } from "../../core/store/mod.ts";
import { TestCluster } from "../support/simulation/test_cluster.ts";
import { uploadOf } from "../support/simulation/simulated_host.ts";
import { follow, helloRef } from "../support/simulation/simulated_service.ts";

const typed = (name: string) => `org.khutulun:1.0::${name}`;

const graphOf = (version: string) => ({
  format: 1,
  policies: [],
  outputs: {},
  workflows: [{
    name: "note",
    inputs: {},
    steps: [{ name: "save", target: "db", activities: [], onSuccess: [], onFailure: [] }],
  }],
  vertexes: [{
    id: "db",
    name: "db",
    index: 0,
    count: 1,
    types: ["Process", "Workload"].map(typed),
    properties: { command: ["client"], environment: { VERSION: version } },
  }],
});

/** Returns a store that writes to shared storage as the given host. */
function storeOf({ clock, shared }: TestCluster, host: string) {
  const faults = new Faults({ clock });
  const files = new MemoryFiles(new MemoryDisk(() => clock.nowMs()), faults, [{
    at: "/state",
    disk: shared,
  }]);
  const locks = new MemoryLocks(files, faults);
  const writer = { host, boot: "before" };
  const random = new SeededRandom("cut short");
  return openStore({ clock, random, files, locks, root: "/state", writer });
}

Deno.test("a host abandons its interrupted task for an instance that moved to another host before the agent stopped", async () => {
  const cluster = await TestCluster.started(3);
  const { clock } = cluster;
  const deploy = async (name: string, version: string) => {
    const text = JSON.stringify(graphOf(version));
    const { handlers } = cluster.agent(name);
    const { generation } = await handlers.services.deploy({
      ref: helloRef,
      template: { upload: uploadOf({ "service.yaml": text }) },
    });
    await follow(handlers, generation);
  };
  await clock.run(deploy("alpha", "1"));
  const [home] = cluster.running("client");
  const other = cluster.hosts.find(({ name }) => name !== home)!.name;

  await cluster.powerOff(home);
  await clock.advance(600_000);
  await cluster.boot(home);
  await clock.advance(300_000);
  assert.notDeepEqual(cluster.running("client"), [home]);

  // Kill the agent during a script that it started before the instance moved.
  await cluster.killAgent(home);
  const at = "2026-01-01T00:00:00.000Z";
  const task = { id: "save/db-0", does: "set", name: "saved", instance: "db-0", host: home };
  const steps = [{
    name: "save",
    activities: [{ tasks: [task] }],
    onSuccess: [],
    onFailure: [],
  }];
  await clock.run((async () => {
    const { runs } = await storeOf(cluster, home);
    await runs.prepare(helloRef, "abc", [home]);
    await runs.of(helloRef, "abc").write(
      { name: "note", asked: { at, by: "eva" }, inputs: {}, steps },
      0,
    );
    await runs.results(helloRef, "abc", home).write({
      tasks: { [task.id]: { state: "running", at } },
    });
  })());
  cluster.of(home).host.machine.disk.makeDirectory("/own/runs/default.hello.abc", 0o700, true);

  // After this deploy, the service no longer refers to the instance's former host.
  await clock.run(deploy(other, "2"));
  const run = () => clock.run(cluster.agent(other).handlers.services.runOf(helloRef, "abc"));
  assert.equal((await run()).state, "running");
  await cluster.boot(home);
  await clock.advance(300_000);
  assert.equal((await run()).state, "done");
  await cluster.close();
});
