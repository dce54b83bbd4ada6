/** Tests that a due job runs exactly once in a cluster, even if the job moves to another host. */
import assert from "node:assert/strict";
import type { PluginModel } from "../../../core/sim/mod.ts";
import { processWithJobs } from "../../support/plugins/job_model.ts";
import { TestCluster } from "../../support/simulation/test_cluster.ts";
import { uploadOf } from "../../support/simulation/simulated_host.ts";
import { follow, helloRef } from "../../support/simulation/simulated_service.ts";

const hourMs = 3_600_000;
const types = ["org.khutulun:1.0::Process", "org.khutulun:1.0::Workload"];

function requestOf(schedules: Readonly<Record<string, string>>) {
  const vertexes = Object.entries(schedules).map(([id, schedule]) => ({
    id,
    name: id,
    index: 0,
    count: 1,
    types,
    properties: { command: ["client", id], schedule },
  }));
  const graph = { format: 1, policies: [], outputs: {}, vertexes };
  return {
    ref: helloRef,
    template: { upload: uploadOf({ "service.yaml": JSON.stringify(graph) }) },
  };
}

const program = () => ({ exitsAfterMs: 60_000 });

/** Returns the name of the host for each start of a job. */
function startsOf({ hosts }: TestCluster, id: string): string[] {
  return hosts.flatMap(({ name, host }) =>
    host.machine.started.filter(({ argv }) => argv[1] === id)
      .map(({ startTicks }) => ({ name, startTicks }))
  ).sort((a, b) => a.startTicks - b.startTicks).map(({ name }) => name);
}

async function started(
  schedules: Readonly<Record<string, string>>,
  process: PluginModel = processWithJobs,
) {
  const cluster = await TestCluster.started(3, { process }, program);
  const { handlers } = cluster.agent("alpha");
  await cluster.clock.run((async () => {
    const { generation } = await handlers.services.deploy(requestOf(schedules));
    await follow(handlers, generation);
  })());
  const [{ host }] = await cluster.clock.run(handlers.jobs.list({}));
  const home = cluster.hosts.find((each) =>
    each.host.options.hostName === host || each.name === host
  )!;
  const witness = cluster.hosts.find((each) => each !== home)!.name;
  const historyOf = (job: string) =>
    cluster.clock.run(cluster.agent(witness).handlers.jobs.history(helloRef, job));
  return { cluster, home: home.name, witness, historyOf };
}

Deno.test("a completed one-time job does not run again after a failover", async () => {
  const { cluster, home, historyOf } = await started({ job: "once" });
  await cluster.clock.advance(120_000);
  await cluster.powerOff(home);
  await cluster.clock.advance(300_000);
  await cluster.boot(home);
  await cluster.clock.advance(120_000);
  assert.deepEqual(startsOf(cluster, "job"), [home]);
  assert.deepEqual((await historyOf("job")).map(({ result }) => result), ["succeeded"]);
  await cluster.close();
});

Deno.test("a job run interrupted by a host failure is repeated once by the host that takes over", async () => {
  const { cluster, home, historyOf } = await started({ job: "hourly" });
  await cluster.clock.advance(hourMs - (cluster.clock.nowMs() % hourMs) + 10_000);
  assert.deepEqual(startsOf(cluster, "job"), [home]);
  await cluster.powerOff(home);
  await cluster.clock.advance(300_000);
  const runs = await historyOf("job");
  assert.deepEqual(runs.map(({ number, result, repeats }) => [number, result, repeats]), [
    [1, "interrupted", undefined],
    [2, "succeeded", 1],
  ]);
  await cluster.boot(home);
  await cluster.clock.advance(300_000);
  assert.equal(startsOf(cluster, "job").length, 2);
  await cluster.close();
});

Deno.test("runs missed while all hosts were down cause one catch-up run, and a drain does not wait for a run", async () => {
  const { cluster, home, witness, historyOf } = await started({ job: "hourly" });
  const others = cluster.hosts.filter(({ name }) => name !== home).map(({ name }) => name);
  for (const name of [home, ...others]) await cluster.powerOff(name);
  await cluster.clock.advance(3 * hourMs);
  for (const name of others) await cluster.boot(name);
  await cluster.clock.advance(300_000);
  const runs = await historyOf("job");
  assert.deepEqual(runs.map(({ by, leftOut }) => [by, leftOut]), [["schedule", 2]]);

  await cluster.clock.advance(hourMs - (cluster.clock.nowMs() % hourMs) + 10_000);
  const now = startsOf(cluster, "job").at(-1)!;
  const { hosts } = cluster.agent(witness).handlers;
  const id = (await cluster.clock.run(hosts.list())).find(({ name }) => name === now)!.id;
  await cluster.clock.run(hosts.change(id, { drained: true }));
  await cluster.clock.advance(30_000);
  assert.deepEqual(cluster.running("client").filter((name) => name === now), []);
  await cluster.clock.advance(120_000);
  assert.deepEqual((await historyOf("job")).at(-1)?.repeats, 2);
  await cluster.close();
});

Deno.test("runs that become due during an active run cause one run after it finishes", async () => {
  let calls = 0;
  const { cluster, historyOf } = await started({ job: "*-*-* *:*:0/20" }, (request, host) => {
    calls++;
    return processWithJobs(request, host);
  });
  calls = 0;
  await cluster.clock.advance(600_000);
  assert.ok(calls < 300, `plugins are not called all the time: ${calls} calls`);
  const runs = (await historyOf("job")).filter(({ ended }) => ended !== undefined);
  assert.ok(runs.length >= 8, `${runs.length} runs`);
  for (const [at, run] of runs.slice(1).entries()) {
    const pauseMs = Date.parse(run.begun) - Date.parse(runs[at].ended!);
    assert.ok(pauseMs >= 0 && pauseMs < 5_000, `run ${run.number} begins ${pauseMs} ms after`);
    assert.equal(run.leftOut, 2);
  }
  await cluster.close();
});
