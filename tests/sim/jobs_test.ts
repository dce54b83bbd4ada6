/**
 * Tests of jobs on one host with systemd and the built-in plugins. Each due run happens once, even if the agent stops.
 */
import assert from "node:assert/strict";
import type { JobRunView } from "../../core/agent/mod.ts";
import type { Program } from "../../core/sim/mod.ts";
import { IncludedPluginsHost } from "../support/simulation/included_plugins_host.ts";
import type { AgentProcess, SimulatedHost } from "../support/simulation/simulated_host.ts";
import { uploadOf } from "../support/simulation/simulated_host.ts";
import { follow, helloRef } from "../support/simulation/simulated_service.ts";

const typed = (name: string) => `org.khutulun:1.0::${name}`;
const hourMs = 3_600_000;

type Properties = Record<string, string | number | Record<string, string>>;

/** Returns a request for a job and a process that depends on the job. */
function requestOf(job: Properties, web = "first") {
  const node = (id: string, properties: Properties, edges: object[] = []) => ({
    id,
    name: id,
    index: 0,
    count: 1,
    types: [typed("Process"), typed("Workload")],
    properties: { command: ["client", id], ...properties },
    edges,
  });
  const needed = { name: "dependency", index: 0, target: "job", capability: "feature" };
  const graph = {
    format: 1,
    policies: [],
    outputs: {},
    vertexes: [
      node("job", job),
      node("web", { environment: { WORD: web } }, [{ ...needed, types: [typed("Dependency")] }]),
    ],
  };
  return {
    ref: helloRef,
    template: { upload: uploadOf({ "service.yaml": JSON.stringify(graph) }) },
  };
}

async function deploy(host: SimulatedHost, life: AgentProcess, job: Properties, web?: string) {
  return await host.clock.run((async () => {
    const { generation, problems } = await life.agent.handlers.services.deploy(requestOf(job, web));
    assert.deepEqual(problems.filter(({ severity }) => severity === "error"), []);
    return await follow(life.agent.handlers, generation);
  })());
}

const history = (host: SimulatedHost, life: AgentProcess) =>
  host.clock.run(life.agent.handlers.jobs.history(helloRef, "job"));

const inShort = (runs: readonly JobRunView[]) =>
  runs.map(({ number, result, by }) => `${number} ${result} ${by}`);

const starts = (host: SimulatedHost, id: string) =>
  host.machine.started.filter(({ argv }) => argv.includes(id)).length;

/** A job that takes two seconds and exits with the code in `EXIT`. */
const program: Program = (argv, { EXIT = "0" }) =>
  argv.includes("job") ? { exitsAfterMs: 2_000, exitCode: Number(EXIT) } : {};

Deno.test("jobs on a host with systemd", async (test) => {
  await IncludedPluginsHost.with(async (seeded) => {
    await test.step("setting or changing a job's schedule, or stopping the job, does not trigger a run", async () => {
      const host = await seeded(program);
      const life = await host.start();
      const { handlers } = life.agent;
      const inHours = (hours: number) =>
        `${new Date(host.clock.nowMs() + hours * hourMs).toISOString().slice(11, 16)} UTC`;
      await deploy(host, life, { schedule: "by-hand" });
      const beforeMs = host.clock.nowMs();
      assert.equal((await deploy(host, life, { schedule: inHours(12) }))?.kind, "settled");
      assert.ok(host.clock.nowMs() - beforeMs < 10_000, "the job is ready at once");
      // The new scheduled time is in the past, but after the timer started.
      await host.clock.advance(180_000);
      assert.equal((await deploy(host, life, { schedule: inHours(-1 / 60) }))?.kind, "settled");
      const { generation } = await host.clock.run(handlers.services.stop(helloRef, {}));
      assert.equal((await host.clock.run(follow(handlers, generation)))?.kind, "settled");
      assert.equal(starts(host, "job"), 0);
      await life.stop();
    });

    await test.step("a one-time job blocks its dependents, and runs again only for a new version", async () => {
      const host = await seeded(program);
      let life = await host.start();
      assert.equal((await deploy(host, life, { schedule: "once" }))?.kind, "settled");
      assert.equal(starts(host, "job"), 1);
      assert.deepEqual(inShort(await history(host, life)), ["1 succeeded deploy"]);
      const [job, web] = host.machine.started.filter(({ argv }) => argv[0] === "client");
      assert.deepEqual([job.argv[1], web.argv[1]], ["job", "web"]);
      assert.ok((web.startTicks - job.startTicks) * 10 >= 2_000);

      assert.equal((await deploy(host, life, { schedule: "once" }, "second"))?.kind, "settled");
      assert.deepEqual([starts(host, "job"), starts(host, "web")], [1, 2]);
      await life.stop();
      host.machine.disk.syncAll();
      host.machine.powerLoss();
      host.machine.boot();
      life = await host.start();
      await host.clock.advance(300_000);
      assert.equal(starts(host, "job"), 1);
      const { phase } = await host.clock.run(life.agent.handlers.services.get(helloRef));
      assert.equal(phase, "ready");

      const changed = { schedule: "once", environment: { VERSION: "2" } };
      assert.equal((await deploy(host, life, changed, "second"))?.kind, "settled");
      assert.equal(starts(host, "job"), 2);
      await life.stop();
    });

    await test.step("a failed job is reported with its exit code, and blocks its dependents until it succeeds", async () => {
      const host = await seeded(program);
      const life = await host.start();
      const end = await deploy(host, life, { schedule: "once", environment: { EXIT: "3" } });
      assert.equal(end?.kind, "failed");
      assert.equal(starts(host, "web"), 0);
      const [run] = await history(host, life);
      assert.deepEqual([run.result, run.exit], ["failed", 3]);
      await host.clock.advance(120_000);
      assert.equal(starts(host, "job"), 1);
      const why = await host.clock.run(life.agent.handlers.why("hello", "default"));
      assert.match(why.lines.join("\n"), /exit code 3/);
      assert.match(why.fix ?? "", /khutulun job run hello job-0/);
      await life.stop();
    });

    await test.step("an hourly job runs every hour, even while the agent is stopped", async () => {
      const host = await seeded(program);
      let life = await host.start();
      assert.equal((await deploy(host, life, { schedule: "hourly" }))?.kind, "settled");
      assert.deepEqual([starts(host, "job"), starts(host, "web")], [0, 1]);
      await host.clock.advance(2 * hourMs + 10_000);
      assert.deepEqual(inShort(await history(host, life)), [
        "1 succeeded schedule",
        "2 succeeded schedule",
      ]);
      await life.stop();
      await host.clock.advance(hourMs);
      life = await host.start();
      await host.clock.advance(5_000);
      assert.equal(starts(host, "job"), 3);
      assert.equal((await history(host, life)).length, 3);
      await life.stop();
    });

    await test.step("runs missed while the host was off cause one catch-up run", async () => {
      const host = await seeded(program);
      let life = await host.start();
      await deploy(host, life, { schedule: "hourly" });
      await host.clock.advance(hourMs);
      await life.stop();
      host.machine.disk.syncAll();
      host.machine.powerLoss();
      await host.clock.advance(5 * hourMs);
      host.machine.boot();
      life = await host.start();
      await host.clock.advance(10_000);
      assert.equal(starts(host, "job"), 2);
      const last = (await history(host, life)).at(-1)!;
      assert.deepEqual([last.by, last.leftOut], ["schedule", 4]);
      await life.stop();
    });

    await test.step("a manual job runs on request, never concurrently with itself, and can be cancelled", async () => {
      const host = await seeded(program);
      const life = await host.start();
      const { jobs } = life.agent.handlers;
      await deploy(host, life, { schedule: "by-hand" });
      assert.equal(starts(host, "job"), 0);
      await host.clock.run(jobs.run(helloRef, "job", "admin:eva"));
      await host.clock.advance(1_000);
      await host.clock.run(
        assert.rejects(
          jobs.run(helloRef, "job", "admin:eva"),
          ({ problem }) => problem.code === "AGENT_JOB_RUNS",
        ),
      );
      await host.clock.advance(5_000);
      await host.clock.run(jobs.run(helloRef, "job-0", "admin:eva"));
      await host.clock.advance(1_000);
      await host.clock.run(jobs.cancel(helloRef, "job-0", "admin:tom"));
      await host.clock.advance(120_000);
      assert.deepEqual(inShort(await history(host, life)), [
        "1 succeeded admin:eva",
        "2 canceled admin:eva",
      ]);
      assert.equal(starts(host, "job"), 2);
      await life.stop();
    });

    await test.step("a manually requested run is not repeated after many later scheduled runs", async () => {
      const host = await seeded(program);
      const life = await host.start();
      await deploy(host, life, { schedule: "minutely" });
      await host.clock.run(life.agent.handlers.jobs.run(helloRef, "job", "admin:eva"));
      await host.clock.advance(55 * 60_000);
      const runs = await history(host, life);
      assert.equal(runs.length, 50);
      assert.deepEqual(runs.filter(({ by }) => by !== "schedule"), []);
      await life.stop();
    });

    await test.step("a one-time job is ready without rerunning if the service returns to an earlier version", async () => {
      const host = await seeded(program);
      const life = await host.start();
      const version = (VERSION: string) => ({ schedule: "once", environment: { VERSION } });
      for (const each of ["1", "2", "1"]) {
        assert.equal((await deploy(host, life, version(each)))?.kind, "settled");
      }
      assert.equal(starts(host, "job"), 2);
      await life.stop();
    });

    await test.step("a service whose last job run failed is degraded, but can still be changed", async () => {
      const host = await seeded(program);
      const life = await host.start();
      const job = { schedule: "by-hand", environment: { EXIT: "1" } };
      await deploy(host, life, job);
      await host.clock.run(life.agent.handlers.jobs.run(helloRef, "job", "admin:eva"));
      await host.clock.advance(10_000);
      const { phase } = await host.clock.run(life.agent.handlers.services.get(helloRef));
      assert.equal(phase, "degraded");
      assert.equal((await deploy(host, life, job, "second"))?.kind, "settled");
      assert.equal(starts(host, "web"), 2);
      await life.stop();
    });
  });
});
