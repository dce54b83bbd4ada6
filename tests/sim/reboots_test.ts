/** Tests of rolling reboots in a simulated cluster. */
import { deepEqual, equal, match, ok, rejects } from "node:assert/strict";
import type { ApiHandlers } from "../../core/agent/mod.ts";
import { TestCluster } from "../support/simulation/test_cluster.ts";
import type { HelloOptions } from "../support/fixtures/hello_graph.ts";
import { deployAndFollow, helloRef } from "../support/simulation/simulated_service.ts";

const policies = [{
  name: "many",
  types: ["org.khutulun:1.0::Redundancy"],
  targets: ["web"],
  properties: { min: 3, max: 3 },
}];

/**
 * Starts three replicas on three hosts. `log` records the commands that the machines receive. Hosts in `gone` do not
 * return from a reboot.
 */
async function started(
  {
    needing = ["alpha", "bravo", "charlie"],
    gone = [""],
    failing = "",
    inhibitors = [] as string[],
    service = { policies, isAlone: true } as HelloOptions,
  } = {},
) {
  const cluster = new TestCluster();
  const { clock } = cluster;
  const log: string[] = [];
  const rebooting = new Set<string>();
  cluster.surroundingsOf = (name) => ({
    hostControl: {
      needsReboot: () => Promise.resolve(needing.includes(name)),
      run(id) {
        if (!log.includes(`run ${name} ${id}`)) log.push(`run ${name} ${id}`);
        return Promise.resolve(name === failing ? { why: "it ended with status 100" } : "done");
      },
      inhibitors: () => Promise.resolve(inhibitors),
      reboot() {
        log.push(`reboot ${name}`);
        rebooting.add(name);
        return Promise.resolve();
      },
    },
  });
  for (let count = 0; count < 3; count++) await cluster.add();
  await clock.advance(15_000);
  await clock.run(deployAndFollow(cluster.agent("alpha"), service));
  const ask = <T>(question: (agent: ApiHandlers) => Promise<T>) =>
    clock.run(question(cluster.agent("alpha").handlers));
  /**
   * Advances time until the rolling reboot ends, asserting that three replicas always run and at most one host is down.
   */
  const play = async (meanwhile = async (_second: number) => {}) => {
    for (let second = 0; second < 1_000; second++) {
      await clock.advance(1_000);
      await meanwhile(second);
      ok(rebooting.size <= 1);
      for (const name of rebooting) {
        await cluster.powerOff(name);
        equal(cluster.running("web").length, 3);
        await clock.advance(30_000);
        const { host } = cluster.of(name);
        host.options = { ...host.options, boot: "boot-2" };
        if (!gone.includes(name)) await cluster.boot(name);
      }
      rebooting.clear();
      ok(cluster.running("web").length >= 3);
      const round = await ask(({ reboots }) => reboots.get());
      if (round.state !== "running") return round;
    }
    throw new Error("The round does not end");
  };
  const cordoned = async () =>
    (await ask(({ hosts }) => hosts.list())).filter((each) => each.cordoned).map(({ id }) => id);
  const told = () => log.map((line) => line.split(" ").slice(0, 2).join(" "));
  return { cluster, ask, play, told, cordoned };
}

Deno.test("hosts reboot one at a time, the host that received the request reboots last, and existing cordons remain", async () => {
  const { cluster, ask, play, told, cordoned } = await started();
  await ask(({ hosts }) => hosts.change("charlie", { cordoned: true }));
  await ask(({ reboots }) => reboots.begin({ run: "upgrade" }));
  await rejects(ask(({ reboots }) => reboots.begin({})), /another one is in progress/);
  equal((await play()).state, "done");
  deepEqual(
    told(),
    ["bravo", "charlie", "alpha"].flatMap((name) => [`run ${name}`, `reboot ${name}`]),
  );
  deepEqual(await cordoned(), ["charlie"]);
  await cluster.close();
});

Deno.test("only hosts that need a reboot are rebooted, once each, even if their agents are killed repeatedly", async () => {
  const { cluster, ask, play, told, cordoned } = await started({ needing: ["bravo", "charlie"] });
  await ask(({ reboots }) => reboots.begin({ ifNeeded: true }));
  const round = await play(async (second) => {
    const name = ["bravo", "charlie"][second % 2];
    if (second > 40 || second % 3 > 0) return;
    await cluster.killAgent(name);
    await cluster.startAgent(name);
  });
  deepEqual(round.hosts.map(({ note }) => note), ["rebooted", "rebooted", "needs no reboot"]);
  deepEqual([...new Set(told())], ["reboot bravo", "reboot charlie"]);
  deepEqual(await cordoned(), []);
  await cluster.close();
});

Deno.test("a host that does not return stops the rolling reboot, and the cluster status reports this", async () => {
  const { cluster, ask, play, told } = await started({ gone: ["bravo"] });
  await ask(({ reboots }) => reboots.begin({ waitMs: 120_000 }));
  const { state, why } = await play();
  deepEqual([state, why], ["stopped", 'Host "bravo" has not come back after 2m']);
  await cluster.clock.advance(600_000);
  deepEqual(told(), ["reboot bravo"]);
  deepEqual((await ask((agent) => agent.cluster())).causes.map(({ kind }) => kind), [
    "host",
    "reboot",
  ]);
  await rejects(ask(({ reboots }) => reboots.begin({})), /on host "bravo"/);
  await cluster.close();
});

Deno.test("a failing command stops the rolling reboot before the host reboots, and cancelling undoes the drain", async () => {
  const { cluster, ask, play, told, cordoned } = await started({ failing: "bravo" });
  await ask(({ reboots }) => reboots.begin({ run: "upgrade" }));
  match((await play()).why!, /The command failed on "bravo"/);
  deepEqual([told(), await cordoned()], [["run bravo"], ["bravo"]]);
  await ask(({ reboots }) => reboots.cancel({}));
  await cluster.clock.advance(5_000);
  deepEqual([await cordoned(), (await ask((agent) => agent.cluster())).causes], [[], []]);
  await cluster.close();
});

for (const isLost of [false, true]) {
  Deno.test(`cancelling undoes the drain of a host that is ${isLost ? "lost, which stays lost" : "down"}`, async () => {
    const { cluster, ask, play } = await started({ gone: ["bravo"] });
    await ask(({ reboots }) => reboots.begin({ waitMs: 60_000 }));
    equal((await play()).state, "stopped");
    if (isLost) await ask(({ hosts }) => hosts.lose("bravo"));
    await ask(({ reboots }) => reboots.cancel({}));
    await cluster.clock.advance(5_000);
    const { cordoned, drained, lost = false } = await ask(({ hosts }) => hosts.get("bravo"));
    deepEqual({ cordoned, drained, lost }, { cordoned: isLost, drained: false, lost: isLost });
    await cluster.close();
  });
}

/** Returns the status notes that the first host of the rolling reboot shows within `seconds`. */
async function notesWithin({ cluster, ask }: Awaited<ReturnType<typeof started>>, seconds: number) {
  const notes = new Set<string | undefined>();
  for (let step = 0; step < 4 * seconds; step++) {
    await cluster.clock.advance(250);
    notes.add((await ask(({ reboots }) => reboots.get())).hosts[0].note);
  }
  return [...notes].join("\n");
}

Deno.test("a rolling reboot waits for an inhibitor lock, and reports the cause of each wait", async () => {
  const inhibitors = ['"backup" (pid 7: copying)'];
  const round = await started({ inhibitors });
  const { cluster, ask, play, told } = round;
  await ask(({ reboots }) => reboots.begin({ hosts: ["bravo"] }));
  const notes = await notesWithin(round, 20);
  match(notes, /waits for hello\/web-\d to move: web-\d on host "\w+" /);
  match(notes, /waits for the inhibitor lock of "backup" \(pid 7: copying\)$/);
  deepEqual(told(), []);
  inhibitors.pop();
  equal((await play()).state, "done");
  deepEqual(told(), ["reboot bravo"]);
  await cluster.close();
});

const withData: HelloOptions = { content: "data" };

Deno.test("the preview of a reboot shows the downtime of an instance with data, which moving its data avoids", async () => {
  const round = await started({ service: withData });
  const { cluster, ask, told } = round;
  const [host] = cluster.running("web");
  const preview = async (withData: boolean) =>
    (await ask(({ hosts }) => hosts.rehearse({ drain: [host], reboot: true, withData })))
      .instances.find(({ instance }) => instance === "web-0")!;
  const { awayMs, why, dependents } = await preview(false);
  deepEqual([awayMs, why], [undefined, "its data is on this host"]);
  deepEqual(dependents?.map(({ node }) => node), ["client"]);
  equal((await preview(true)).fate, "moves");
  await ask(({ reboots }) => reboots.begin({ hosts: [host], withData: true }));
  await notesWithin(round, 30);
  deepEqual(told(), [`reboot ${host}`]);
  deepEqual(cluster.running("web").map((each) => each === host), [false]);
  await cluster.close();
});

Deno.test("a rolling reboot stops before rebooting a host whose data cannot be moved", async () => {
  const round = await started({ service: withData });
  const { cluster, ask, told } = round;
  const [host] = cluster.running("web");
  const { peer } = cluster.agent(host);
  const copyData = peer.copyData.bind(peer);
  peer.copyData = (...args) => cluster.clock.sleep(10_000).then(() => copyData(...args));
  await ask(({ reboots }) => reboots.begin({ hosts: [host], withData: true }));
  match(await notesWithin(round, 5), /the data of web-0 is being copied to host/);
  await ask(({ services }) => services.move(helloRef, { instance: "web-0", to: host }));
  await notesWithin(round, 20);
  const { state, why, fix } = await ask(({ reboots }) => reboots.get());
  deepEqual([state, told()], ["stopped", []]);
  match(why!, /hello\/web-0 could not leave host "\w+" with its data/);
  match(fix!, /host reboot \w+ --with-data/);
  await cluster.close();
});
