/** Measures, in virtual time, the work of idle agents and the effect of one service's change on other services. */
import assert from "node:assert/strict";
import type { Attempt } from "../sim/mod.ts";
import { TestCluster } from "../../tests/support/simulation/test_cluster.ts";
import { helloRequest } from "../../tests/support/simulation/simulated_service.ts";
import { testSize } from "../../tests/support/test_size.ts";

const minutes = 10;

/** A cluster whose services have converged, with counters of the agents' activity since then. */
class IdleCluster {
  /** Number of timers fired and packets received. */
  wakeUps = 0;
  /** The file operations and commands performed, such as `stat /state/cluster.yaml`. */
  readonly operations: string[] = [];

  private constructor(readonly cluster: TestCluster) {}

  static async started(hosts: number, services: number): Promise<IdleCluster> {
    const quiet = new IdleCluster(await TestCluster.started(hosts));
    for (let index = 0; index < services; index++) await quiet.deploy(`s${index}`, index);
    // Skip the first periodic checks of each service, which run soon after its deploy.
    await quiet.cluster.clock.advance(600_000);
    quiet.#watch();
    return quiet;
  }

  async deploy(service: string, index: number, greeting = "hello"): Promise<void> {
    const request = helloRequest({
      isAlone: true,
      port: { port: 10_000 + index },
      greeting,
      // The budgets are those of one busy host and hosts without services.
      policies: [{
        name: "here",
        types: ["org.khutulun:1.0::Placement"],
        properties: { hosts: ["alpha"] },
        targets: ["web"],
      }],
      properties: { exclusive: index === 0 },
    });
    const ref = { namespace: "default", service };
    const { services } = this.cluster.agent("alpha").handlers;
    const { problems } = await this.cluster.clock.run(services.deploy({ ...request, ref }));
    assert.deepEqual(problems, []);
    await this.cluster.clock.advance(5_000);
  }

  #watch(): void {
    const { clock, hosts } = this.cluster;
    const schedule = clock.schedule.bind(clock);
    clock.schedule = (durationMs, callback) =>
      schedule(durationMs, () => {
        this.wakeUps++;
        callback();
      });
    for (const { faults } of hosts.map(({ life }) => life!)) {
      const attempt = faults.attempt.bind(faults);
      faults.attempt = <T>(each: Attempt<T>) => {
        this.operations.push(`${each.operation} ${each.subject}`);
        return attempt(each);
      };
    }
  }
}

for (const [hosts, wakeUpsMax, operationsMax] of [[1, 365, 3_200], [3, 6_900, 7_000]]) {
  Deno.test(`idle agents on ${hosts} hosts wake up for little more than their heartbeats`, async () => {
    const quiet = await IdleCluster.started(hosts, 20);
    const { traffic } = quiet.cluster.network;
    traffic.streams = 0;
    await quiet.cluster.clock.advance(minutes * 60_000);
    const { operations } = quiet;
    // The simulated network has its own timers for a connection: the dial timeout, and one to close each direction.
    const wakeUps = quiet.wakeUps - 3 * traffic.streams;
    assert.ok(wakeUps > 0 && operations.length > 0, "the counters record activity");
    assert.ok(wakeUps <= wakeUpsMax, `${wakeUps} in ${minutes} minutes`);
    assert.ok(operations.length <= operationsMax, `${operations.length} in ${minutes} minutes`);
    await quiet.cluster.close();
  });
}

Deno.test("deploying or changing one service causes no work for other services", async () => {
  const quiet = await IdleCluster.started(1, testSize({ sample: 50, full: 1_000 }));
  await quiet.deploy("own", 1_000);
  await quiet.deploy("own", 1_000, "good evening");
  assert.notEqual(quiet.operations.length, 0);
  // Ignore the periodic resync, which may run in this period and lists each service's directory.
  const others = quiet.operations.filter((each) =>
    /\bs\d+\b/.test(each) && !/^list .*\/s\d+$/.test(each)
  );
  assert.deepEqual(others, []);
  await quiet.cluster.close();
});
