/** Tests the fault-free phase of a simulation run with a self-modifying service. */
import assert from "node:assert/strict";
import { SeededRandom } from "../../core/sim/mod.ts";
import { MeshedCluster } from "../support/cluster/meshed_cluster.ts";
import { MeshSimulation } from "../support/cluster/mesh_simulation.ts";

/** Changes the service in the fault-free phase, and returns the log lines. */
async function runFaultFreePhase(meshed: MeshedCluster): Promise<string[]> {
  const { cluster, scripts, service, witness } = meshed;
  const lines: string[] = [];
  const story = new MeshSimulation(service, cluster, {
    witness,
    random: new SeededRandom(1),
    scripts,
    asked: {
      add: (change) => meshed.note(change),
      drop: (change) => void meshed.changes.splice(meshed.changes.indexOf(change), 1),
      say: (line) => void lines.push(line),
      fails: (what, error) => assert.fail(`${what}: ${error}`),
    },
  });
  await story.changeWithoutFaults(() => cluster.clock.advance(10_000));
  return lines;
}

Deno.test("changes in the fault-free phase wait for hosts that are slow to detect that shared storage is reachable again", async () => {
  const meshed = await MeshedCluster.started(1, {}, 2);
  const { clock, hosts } = meshed.cluster;
  const fault = { timesOutMs: 10_000, isDone: "never" } as const;
  const lifts = hosts.map((host) => host.injectFault({ subject: /\/state/, fault }));
  await clock.advance(25_000);
  for (const lift of lifts) lift();
  const lines = await runFaultFreePhase(meshed);
  assert.equal(lines.length, 3);
  for (const line of lines) assert.match(line, /is generation \d+$/);
});

Deno.test("changes that are rejected in the fault-free phase are dropped from the change history", async () => {
  const meshed = await MeshedCluster.started(1, {}, 2);
  for (const name of ["h1", "h2"]) {
    await meshed.ask(({ handlers }) => handlers.hosts.change(name, { cordoned: true }));
  }
  const [more] = await runFaultFreePhase(meshed);
  assert.match(more, /"count":3.* is refused: Cannot place/);
  const asked = meshed.changes.map(({ change }) => JSON.stringify(change));
  assert.ok(!asked.includes('{"part":{"count":3}}'));
});
