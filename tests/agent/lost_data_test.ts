/** Tests hosts that have reported data, and no longer have their records of it. */
import { deepEqual, doesNotMatch, equal, match, ok, rejects } from "node:assert/strict";
import { parse, stringify } from "yaml";
import { backUpState, restoreState } from "../support/cluster/state_backup.ts";
import { SeededRandom } from "../../core/sim/mod.ts";
import { DataCluster, onHosts } from "../support/simulation/data_cluster.ts";
import { reinstall, takeSnapshot } from "../support/simulation/host_disks.ts";
import { helloRef } from "../support/simulation/simulated_service.ts";
import { testSize } from "../support/test_size.ts";

const empty = { directory: "site-0", empty: true } as const;
const missing = /data of site-0 is missing[^]*khutulun data restore hello site-0 --from BACKUP/;

async function reinstalled(data: DataCluster, spared?: readonly string[]): Promise<void> {
  await reinstall(data.cluster, "bravo", spared);
  await data.boot();
}

async function assertWaits(data: DataCluster): Promise<void> {
  deepEqual(data.running, []);
  match(await data.why(), missing);
}

Deno.test("an instance on a reinstalled host waits until its data is restored from a backup", () =>
  DataCluster.with({}, async (data) => {
    const { cluster, handlers } = data;
    await reinstalled(data);
    await assertWaits(data);
    await cluster.powerOff("bravo");
    await data.boot();
    await data.settle(handlers.services.restart(helloRef, []));
    await assertWaits(data);
    await reinstalled(data);
    await assertWaits(data);

    data.write("saved", "/backup");
    const from = { path: "/backup", id: "1" };
    await data.settle(handlers.data.restore(helloRef, { directory: "site-0", from }));
    deepEqual([data.running, data.page], [["bravo"], "saved"]);
    await reinstalled(data);
    await assertWaits(data);
  }));

Deno.test("the wait for lost data ends with --empty, with a restore over copied files, and with a deletion", async () => {
  const endings: Record<string, (data: DataCluster) => Promise<unknown>> = {
    empty: (data) => data.settle(data.handlers.data.restore(helloRef, empty)),
    async files(data) {
      data.write("the start of a slow copy");
      await data.cluster.clock.advance(120_000);
      deepEqual(data.running, []);
      match(await data.why(), /may be an unfinished copy[^]*--from/);
      data.write("saved", "/backup");
      const from = { path: "/backup", id: "1" };
      await data.settle(data.handlers.data.restore(helloRef, { directory: "site-0", from }));
      deepEqual(data.page, "saved");
    },
    async deletion(data) {
      await data.settle(data.handlers.services.delete(helloRef, {}));
      deepEqual(await data.settle(data.handlers.services.list()), []);
      await data.deploy({ policies: onHosts("bravo") });
    },
  };
  for (const [name, end] of Object.entries(endings)) {
    await DataCluster.with({}, async (data) => {
      await reinstalled(data);
      await assertWaits(data);
      await end(data);
      deepEqual(data.running, ["bravo"], name);
      await data.cluster.powerOff("bravo");
      await data.boot();
      deepEqual(data.running, ["bravo"], name);
    });
  }
});

Deno.test("lost data cannot be moved, but its instance can start on another host", async () => {
  for (const isLost of [false, true]) {
    await DataCluster.with({}, async (data) => {
      const { cluster, handlers } = data;
      await data.deploy({ policies: onHosts("bravo", "charlie") });
      await reinstall(cluster, "bravo");
      data.disk.makeDirectory(data.path, 0o755, true);
      await data.boot();
      const move = handlers.services.move(helloRef, { instance: "web-0", to: "charlie" });
      await rejects(data.settle(move), /Cannot move web-0/);
      if (isLost) await data.settle(cluster.powerOff("bravo"));
      await data.settle(handlers.data.restore(helloRef, { ...empty, to: "charlie" }));
      if (isLost) {
        await data.settle(handlers.hosts.lose("bravo"));
        await reinstalled(data);
      }
      deepEqual(data.running, ["charlie"]);
      match(await data.why(), /is up to date/);
      const places = await data.settle(handlers.data.list({}));
      deepEqual(places.map(({ host, state }) => `${state} on ${host}`), ["used on charlie"]);
    });
  }
});

Deno.test("a new path in the template does not end the wait for lost data", () =>
  DataCluster.with({ path: "/own/data/one" }, async (data) => {
    await reinstalled(data);
    await data.deploy({ path: "/own/data/two", policies: onHosts("bravo") });
    deepEqual(data.running, []);
  }));

Deno.test("a reinstalled host starts instances whose data has survived or is scratch", async () => {
  await DataCluster.with({}, async (data) => {
    await reinstalled(data, ["/own/data"]);
    deepEqual([data.running, data.page], [["bravo"], "first"]);
    doesNotMatch(await data.why(), /missing|may be old/);
  });
  await DataCluster.with({ content: "scratch" }, async (data) => {
    await reinstalled(data);
    deepEqual(data.running, ["bravo"]);
  });
});

Deno.test("data is missing after the agent's directory is deleted, and after a return to a snapshot without the data", async () => {
  await DataCluster.with({}, async (data) => {
    const { machine } = data.cluster.of("bravo").host;
    data.disk.removeAll("/own");
    for (const each of machine.running()) machine.exit(each);
    await data.settle(data.handlers.services.restart(helloRef, []));
    await assertWaits(data);
  });
  await DataCluster.with({}, async (data) => {
    await data.settle(data.handlers.services.delete(helloRef, { purge: true }));
    const revert = takeSnapshot(data.cluster, "bravo");
    await data.deploy({ policies: onHosts("bravo") });
    await revert();
    await data.boot();
    await assertWaits(data);
  });
});

Deno.test("data is missing even if the last status has no list of directories", () =>
  DataCluster.with({}, async (data) => {
    const { shared } = data.cluster;
    await reinstall(data.cluster, "bravo");
    const path = "/namespaces/default/service/hello/observed/bravo.yaml";
    const { digest: _digest, spec: { holds: _holds, ...spec }, ...header } = parse(
      shared.texts()[path],
    );
    shared.remove(path);
    shared.writeNew(path, new TextEncoder().encode(stringify({ ...header, spec })), 0o644);
    await data.boot();
    await assertWaits(data);
  }));

Deno.test("a reinstalled host remembers the loss through a power cut at any point", async () => {
  const step = testSize({ sample: 3, full: 1 });
  for (let skip = 0, isCut = true; isCut; skip += step) {
    await DataCluster.with({}, async (data) => {
      const { cluster } = data;
      await reinstall(cluster, "bravo");
      const { faults } = cluster.of("bravo").life = await cluster.of("bravo").host.start();
      faults.add({ operations: ["rename", "syncDirectory"], skip, fault: { stop: "after" } });
      await cluster.clock.advance(1_000);
      isCut = faults.isStopped;
      ok(isCut || skip > 0);
      await cluster.powerOff("bravo");
      await data.boot();
      await assertWaits(data);
    });
  }
});

Deno.test("a power cut just after a purge has removed the local record does not block the next deploy", () =>
  DataCluster.with({}, async (data) => {
    const { faults } = data.cluster.of("bravo").life!;
    faults.add({ operations: ["remove"], subject: /marks.*hello.yaml$/, fault: { stop: "after" } });
    await data.settle(data.handlers.services.delete(helloRef, { purge: true }));
    ok(faults.isStopped);
    data.disk.syncAll();
    await data.cluster.powerOff("bravo");
    await data.deploy({ policies: onHosts("bravo", "charlie") });
    await data.boot();
    equal(data.running.length, 1);
    deepEqual(data.events("data-lost"), []);
  }));

Deno.test("a restore of the state from before a move or a purge reports no loss", async () => {
  const move = (data: DataCluster, to: string) =>
    data.settle(data.handlers.services.move(helloRef, { instance: "web-0", to }));
  for (const isPurged of [false, true]) {
    await DataCluster.with({}, async (data) => {
      const { cluster, cluster: { clock, shared } } = data;
      await data.deploy({ policies: onHosts("bravo", "charlie") });
      const backup = backUpState(cluster);
      if (isPurged) await data.settle(data.handlers.services.delete(helloRef, { purge: true }));
      else await move(data, "charlie");
      for (const { name } of cluster.hosts) await cluster.stopAgent(name, { isRestart: true });
      await restoreState({ clock, random: new SeededRandom("restore"), shared }, backup);
      for (const { name } of cluster.hosts) await cluster.startAgent(name);
      await clock.advance(30_000);
      await (isPurged ? data.deploy({ policies: onHosts("bravo") }) : move(data, "bravo"));
      deepEqual([data.running, data.page], [["bravo"], isPurged ? undefined : "first"]);
      deepEqual([...data.events("data-lost"), ...data.events("data-old")], []);
    });
  }
});

Deno.test("a reinstalled host lists the set-aside data that has survived, and reports the rest", async () => {
  for (const spared of [["/own/data"], []]) {
    await DataCluster.with({}, async (data) => {
      await data.settle(data.handlers.data.restore(helloRef, empty));
      data.write("second");
      await reinstalled(data, spared);
      const all = await data.settle(data.handlers.data.list({}));
      equal(all.filter(({ state }) => state === "aside").length, spared.length);
      equal(data.events("data-lost").some((each) => each.includes(".aside-")), !spared.length);
      if (spared.length === 0) return;
      ok((await data.settle(data.handlers.data.restore(helloRef, {}))).changed);
      equal(data.page, "first");
    });
  }
});
