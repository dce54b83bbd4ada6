/** Rounds of reboots in a simulated cluster. */
import { deepEqual, equal, match, ok, rejects } from "node:assert/strict";
import type { UseCases } from "../../core/agent/mod.ts";
import { SimulatedCluster } from "../support/simulated_cluster.ts";
import { deployAndFollow } from "../support/simulated_service.ts";

const policies = [{
  name: "many",
  types: ["org.khutulun:1.0::Redundancy"],
  targets: ["web"],
  properties: { min: 3, max: 3 },
}];

/** Three copies on three hosts. `log` has what the machines were told; those in `gone` do not come back. */
async function started(
  { needing = ["alpha", "bravo", "charlie"], gone = [""], failing = "" } = {},
) {
  const cluster = new SimulatedCluster();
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
      reboot() {
        log.push(`reboot ${name}`);
        rebooting.add(name);
        return Promise.resolve();
      },
    },
  });
  for (let count = 0; count < 3; count++) await cluster.add();
  await clock.advance(15_000);
  await clock.run(deployAndFollow(cluster.agent("alpha"), { policies, isAlone: true }));
  const ask = <T>(question: (agent: UseCases) => Promise<T>) =>
    clock.run(question(cluster.agent("alpha").useCases));
  /** Lets time pass until the round is over. Three copies run all the while, and no two hosts are down. */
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

Deno.test("hosts reboot one after the other, the one that was asked last, and a cordon stays", async () => {
  const { cluster, ask, play, told, cordoned } = await started();
  await ask(({ hosts }) => hosts.change("charlie", { cordoned: true }));
  await ask(({ reboots }) => reboots.begin({ run: "upgrade" }));
  await rejects(ask(({ reboots }) => reboots.begin({})), /under way/);
  equal((await play()).state, "done");
  deepEqual(
    told(),
    ["bravo", "charlie", "alpha"].flatMap((name) => [`run ${name}`, `reboot ${name}`]),
  );
  deepEqual(await cordoned(), ["charlie"]);
  await cluster.close();
});

Deno.test("only hosts reboot that need it, once, though their agents are killed again and again", async () => {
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

Deno.test("a host that does not come back stops the round, which is a cause", async () => {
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

Deno.test("a command that fails stops the round before a reboot, and a cancel undoes the drain", async () => {
  const { cluster, ask, play, told, cordoned } = await started({ failing: "bravo" });
  await ask(({ reboots }) => reboots.begin({ run: "upgrade" }));
  match((await play()).why!, /The command failed on "bravo"/);
  deepEqual([told(), await cordoned()], [["run bravo"], ["bravo"]]);
  await ask(({ reboots }) => reboots.cancel({}));
  await cluster.clock.advance(5_000);
  deepEqual([await cordoned(), (await ask((agent) => agent.cluster())).causes], [[], []]);
  await cluster.close();
});
