/** Tests the notice of a host whose disk has returned to a snapshot. */
import { deepEqual, doesNotMatch, equal, match, ok, rejects } from "node:assert/strict";
import { DataCluster, onHosts } from "../support/simulation/data_cluster.ts";
import { takeSnapshot } from "../support/simulation/host_disks.ts";
import { helloRef } from "../support/simulation/simulated_service.ts";

const notice =
  /site-0 of "hello" on host "bravo" may be old[^]*hello site-0 --from BACKUP[^]*hello site-0 --accept/;

/** Returns the texts of `why`, `cluster status` and `doctor`, and the cluster's phase. */
async function statusOf(data: DataCluster) {
  const { cluster, handlers } = data;
  const { causes, phase } = await cluster.clock.run(handlers.cluster());
  const doctor = await cluster.clock.run(cluster.agent("bravo").handlers.doctor());
  const texts = [await data.why(), causes, doctor].map((each) =>
    JSON.stringify(each).replaceAll("\\", "")
  );
  return { phase, texts };
}

async function assertNotice(data: DataCluster): Promise<void> {
  const { phase, texts } = await statusOf(data);
  for (const each of texts) match(each, notice);
  equal(phase, "degraded");
}

async function assertNoNotice(data: DataCluster): Promise<void> {
  const { causes } = await data.cluster.clock.run(data.handlers.cluster());
  doesNotMatch(JSON.stringify(causes), /may be old/);
}

async function returnToSnapshot(data: DataCluster, meanwhile?: () => Promise<unknown>) {
  const revert = takeSnapshot(data.cluster, "bravo");
  await meanwhile?.();
  data.write("second");
  await data.cluster.clock.advance(40_000);
  await revert();
  await data.boot();
}

const empty = { directory: "site-0", empty: true } as const;

Deno.test("after a return to a snapshot, the data counts as old until it is accepted, restored or deleted", async () => {
  const endings: ((data: DataCluster) => Promise<unknown>)[] = [
    ({ handlers }) => handlers.data.restore(helloRef, { directory: "site-0", accept: true }),
    ({ handlers }) => handlers.data.restore(helloRef, empty),
    ({ handlers }) => handlers.services.delete(helloRef, {}),
  ];
  for (const end of endings) {
    await DataCluster.with({}, async (data) => {
      await returnToSnapshot(data);
      deepEqual([data.running, data.page], [["bravo"], "first"]);
      await assertNotice(data);
      await data.cluster.powerOff("bravo");
      await data.boot();
      await data.settle(data.handlers.services.restart(helloRef, []));
      await assertNotice(data);
      equal(data.events("data-old").length, 1);

      await data.settle(end(data));
      await assertNoNotice(data);
      await data.deploy();
      await data.cluster.powerOff("bravo");
      await data.boot();
      const { phase, texts } = await statusOf(data);
      doesNotMatch(texts.join(), /may be old/);
      equal(phase, "ready");
    });
  }
});

Deno.test("old data moves only after it has been accepted", () =>
  DataCluster.with({}, async (data) => {
    const { handlers } = data;
    const move = () =>
      data.settle(handlers.services.move(helloRef, { instance: "web-0", to: "charlie" }));
    await data.deploy({ policies: onHosts("bravo", "charlie") });
    await returnToSnapshot(data);
    await rejects(
      move(),
      ({ problem }) => /may be old[^]*--accept/.test(problem.why + problem.fix),
    );
    await assertNotice(data);
    await data.settle(handlers.data.restore(helloRef, { directory: "site-0", accept: true }));
    equal((await move()).changed, true);
  }));

Deno.test("a return to a snapshot does not repeat a later restore", () =>
  DataCluster.with({}, async (data) => {
    await returnToSnapshot(data, () => data.settle(data.handlers.data.restore(helloRef, empty)));
    await data.cluster.powerOff("bravo");
    await data.boot();
    deepEqual([data.running, data.page], [["bravo"], "first"]);
    await assertNotice(data);
  }));

Deno.test("--accept refuses an unknown directory, and changes nothing without a notice", () =>
  DataCluster.with({}, async (data) => {
    const accept = (directory: string) =>
      data.settle(data.handlers.data.restore(helloRef, { directory, accept: true }));
    await rejects(accept("side-0"), /has no directory "side-0"/);
    equal((await accept("site-0")).changed, false);
  }));

Deno.test("a crash or power cut at any write causes no notice, and loses none", () =>
  DataCluster.with({}, async (data) => {
    const { cluster } = data;
    const interrupt = async (writes: number, moment: "before" | "torn" | "after") => {
      const { faults } = cluster.of("bravo").life!;
      faults.add({ subject: /counter/, skip: writes, times: 1, fault: { stop: moment } });
      await cluster.clock.advance(35_000);
      const isStopped = faults.isStopped;
      await (writes % 2 === 0 ? cluster.powerOff("bravo") : cluster.killAgent("bravo"));
      await data.settle(cluster.startAgent("bravo"));
      return isStopped;
    };
    let writes = 0;
    for (; await interrupt(writes, "before"); writes++) await interrupt(writes, "after");
    ok(writes > 3, "the agent writes the counter");
    deepEqual(data.events("data-old"), []);

    const revert = takeSnapshot(cluster, "bravo");
    await cluster.clock.advance(40_000);
    await revert();
    const { host } = cluster.of("bravo");
    for (let effect = 1; data.events("data-old").length === 0; effect++) {
      ok(effect < 200, "the agent reports the old data");
      await host.die({ effect, moment: "after" }, () => cluster.clock.sleep(1_000));
      host.machine.powerLoss();
    }
    await data.boot();
    await assertNotice(data);
  }));
