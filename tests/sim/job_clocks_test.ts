/** Tests that job schedules follow changes of the wall clock, with and without systemd. */
import assert from "node:assert/strict";
import { processWithJobs } from "../support/plugins/job_model.ts";
import { IncludedPluginsHost } from "../support/simulation/included_plugins_host.ts";
import { SimulatedHost, uploadOf } from "../support/simulation/simulated_host.ts";
import { follow, helloRef } from "../support/simulation/simulated_service.ts";

const minuteMs = 60_000;
const hourMs = 60 * minuteMs;
const yearMs = 365 * 24 * hourMs;

const program = () => ({ exitsAfterMs: 2_000 });

/** Starts a service with one job, at a quarter past the hour. */
async function started(host: SimulatedHost, schedule: string) {
  await host.clock.advance(hourMs - (host.clock.nowMs() % hourMs) + 15 * minuteMs);
  const life = await host.start();
  const { services, jobs } = life.agent.handlers;
  const vertex = {
    id: "job",
    name: "job",
    index: 0,
    count: 1,
    types: ["org.khutulun:1.0::Process", "org.khutulun:1.0::Workload"],
    properties: { command: ["client", "job"], schedule },
  };
  const graph = { format: 1, policies: [], outputs: {}, vertexes: [vertex] };
  const upload = uploadOf({ "service.yaml": JSON.stringify(graph) });
  await host.clock.run((async () => {
    const { generation } = await services.deploy({ ref: helloRef, template: { upload } });
    await follow(life.agent.handlers, generation);
  })());
  return {
    life,
    setClock(byMs: number): void {
      host.clock.stepWall(byMs);
      host.machine.systemd?.clockSet();
    },
    /** Advances time, and returns the job's new runs with their time, trigger and number of skipped runs. */
    async within(durationMs: number): Promise<string[]> {
      const known = await host.clock.run(jobs.history(helloRef, "job"));
      await host.clock.advance(durationMs);
      const runs = await host.clock.run(jobs.history(helloRef, "job"));
      return runs.filter(({ number }) => number > (known.at(-1)?.number ?? 0)).map((run) => {
        assert.equal(run.result, "succeeded", JSON.stringify(run));
        return `${run.begun.slice(0, 16)} ${run.by}${run.leftOut ? ` and ${run.leftOut}` : ""}`;
      });
    },
  };
}

const dateOf = (ms: number) => new Date(ms).toISOString().slice(0, 16);

async function check(host: SimulatedHost): Promise<void> {
  const { life, setClock, within } = await started(host, "hourly");
  const hour = () => Math.floor(host.clock.nowMs() / hourMs) * hourMs;
  let next = hour() + hourMs;
  const due = () => `${dateOf(next)} schedule`;
  assert.deepEqual(await within(hourMs), [due()], "before");

  for (const [name, byMs] of Object.entries({ hour: hourMs, day: 24 * hourMs, year: yearMs })) {
    setClock(-byMs);
    next = hour() + hourMs;
    assert.deepEqual(await within(hourMs), [due()], `after it is set back by one ${name}`);
  }
  setClock(yearMs);
  const [first, ...more] = await within(30 * minuteMs);
  assert.match(first, / schedule and 1000$/, "one run stands for all that were due");
  assert.deepEqual(more, []);
  // Simulate a time server that corrects its own error.
  setClock(-yearMs);
  next = hour() + hourMs;
  assert.deepEqual(await within(hourMs), [due()], "after it was wrong for half an hour");
  await life.stop();
}

Deno.test("jobs scheduled by the agent follow the new time after the clock is set", async () => {
  await check(await SimulatedHost.seeded({ program }, { process: processWithJobs }));
});

Deno.test("jobs scheduled by systemd follow the new time after the clock is set", async () => {
  await IncludedPluginsHost.with(async (seeded) => check(await seeded(program)));
});
