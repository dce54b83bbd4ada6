/** The state is restored from a backup while the services keep running. */
import { deepEqual, equal, match, ok, rejects } from "node:assert/strict";
import { SimulatedCluster } from "../../../core/sim/cluster/mod.ts";
import {
  guardName,
  MemoryDisk,
  MemoryFiles,
  MemoryLocks,
  SeededRandom,
} from "../../../core/sim/mod.ts";
import { openStore } from "../../../core/store/mod.ts";
import { ProcessChecker } from "../../support/cluster/cluster_checkers.ts";
import {
  clusterParts,
  embedded,
  fullDeployRequest,
  refOf,
  type ServiceParts,
} from "../../support/cluster/cluster_service.ts";
import { backUpState, restoreState } from "../../support/cluster/state_backup.ts";
import { testSize } from "../../support/test_size.ts";

/** A restore waits one minute for hosts that are down. The full size also covers the periodic work that follows. */
const restoreMs = testSize({ sample: 100_000, full: 300_000 });

async function started(seed = 1) {
  const options = { seed, hosts: 4, parts: clusterParts, embedded };
  const cluster = await SimulatedCluster.formed({ ...options, nfs: seed % 2 ? "4.2" : undefined });
  const { clock, hosts } = cluster;
  const watch = new ProcessChecker(cluster);
  await cluster.start();
  await clock.advance(5_000);
  const handlers = () =>
    hosts.find(({ agentProcess: life }) => life?.agent)!.agentProcess!.agent!.handlers;
  const settle = async (change: Promise<unknown>) => {
    await clock.run(change);
    await clock.advance(40_000);
  };
  const deploy = (service: string, version: string, count: number, parts?: ServiceParts) =>
    settle(handlers().services.deploy(fullDeployRequest(service, { version, count }, parts)));
  const remove = (service: string) => settle(handlers().services.delete(refOf(service), {}));
  const running = () =>
    hosts.flatMap(({ name, machine }) =>
      machine.running().filter(({ unit }) => unit !== guardName).map((process) => ({
        name,
        process,
      }))
    );
  const hostOf = (service: string) =>
    hosts.find(({ machine }) => machine.running().some(({ env }) => env.SERVICE === service))!;

  /** Returns everything that a restore must preserve. An outage restarts exclusive instances, so their process ids are left out. */
  const facts = async () => ({
    processes: running().map(({ name, process: { unit, env, pid } }) =>
      `${name} ${unit} ${env.VERSION} ${env.SERVICE?.startsWith("only") ? "" : pid}`
    ).sort(),
    services: (await clock.run(handlers().services.list()))
      .map(({ ref, phase, generation }) => `${ref.service} ${phase} ${generation}`),
    data: await clock.run(handlers().data.list({})).then((all) =>
      JSON.stringify(all, (key, value) => key === "ageHours" ? undefined : value)
    ),
    claims: Object.entries(cluster.shared.texts())
      .filter(([path]) => /\/claims\/\w+\/[^.]/.test(path))
      .map(([path, text]) => `${path} ${/service: (\S+)/.exec(text)![1]}`).sort(),
    findings: [...watch.findings, ...cluster.findings()],
  });

  /** Simulates the loss of the share. Returns one function per host that mounts the restored share. */
  const lose = async (backup: ReturnType<typeof backUpState>, given = {}) => {
    const mounts = hosts.map((host) => host.unmountState());
    await clock.advance(60_000);
    await restoreState(cluster, backup, given);
    return mounts;
  };
  return { cluster, clock, hosts, handlers, settle, deploy, remove, hostOf, facts, lose };
}

/** Returns a cluster with a backup, after which every kind of change has been made. */
async function changedSinceBackup() {
  const run = await started();
  const { cluster, deploy, remove, handlers, hostOf, settle } = run;
  await deploy("same", "v1", 2);
  await deploy("updated", "v1", 1, { isBackend: true });
  await deploy("front", "v1", 1, { proxyOf: "updated" });
  await deploy("moved", "v1", 1, { content: "data" });
  await deploy("deleted", "v1", 2, { content: "data" });
  for (const version of ["v1", "v2", "v3"]) await deploy("again", version, 1);
  const backup = backUpState(cluster);
  await deploy("updated", "v2", 3, { isBackend: true });
  await remove("deleted");
  await remove("again");
  await deploy("again", "v4", 2);
  await deploy("new", "v1", 2, { content: "data" });
  await deploy("only-new", "v1", 1);
  const from = hostOf("moved").name;
  await settle(
    handlers().services.move(refOf("moved"), {
      instance: "web-0",
      to: from === "h1" ? "h2" : "h1",
    }),
  );
  ok(hostOf("moved").name !== from);
  return { ...run, backup, before: await run.facts() };
}

Deno.test("after a restore, the hosts add their changes since the backup and touch no service", async () => {
  const { backup, before, clock, deploy, facts, lose, handlers } = await changedSinceBackup();
  for (const mount of await lose(backup)) mount();
  await clock.advance(restoreMs);
  deepEqual(await facts(), before);
  const events = await clock.run(handlers().events({ limit: 1_000 }));
  const restored = events.filter(({ type }) => type === "state-restored");
  deepEqual(restored.map(({ host }) => host).sort(), ["h1", "h2", "h3", "h4"]);
  deepEqual(
    [...new Set(restored.flatMap(({ data }) => data!.services as string[]))].sort(),
    ["again", "deleted", "moved", "new", "only-new", "updated"],
  );
  await deploy("new", "v2", 3, { content: "data" });
  ok((await facts()).services.includes("new ready 2"));
});

Deno.test("services that change together share a sequence number of the mirror, and a restore keeps them all", async () => {
  const { clock, cluster, deploy, facts, handlers, lose } = await started();
  await deploy("deleted", "v1", 4);
  const backup = backUpState(cluster);
  const names = Array.from({ length: 20 }, (_, at) => `web${at}`);
  await clock.run(handlers().services.delete(refOf("deleted"), {}));
  for (const name of names) {
    await clock.run(
      handlers().services.deploy(fullDeployRequest(name, { version: "v1", count: 4 })),
    );
  }
  await clock.advance(40_000);
  const sequences = Object.keys(cluster.shared.texts())
    .filter((path) => /\/h1\/mirror\/sequence\.\d+$/.test(path));
  // Each service is saved twice: with its graph, and with its first status.
  ok(sequences.length > 0 && sequences.length < 1.5 * names.length, `${sequences.length} numbers`);
  const before = await facts();
  equal(before.services.length, names.length);
  for (const mount of await lose(backup)) mount();
  await clock.advance(restoreMs);
  deepEqual(await facts(), before);
});

Deno.test("a restore keeps a change of a namespace's confinement that is newer than the backup", async () => {
  const { clock, cluster, deploy, handlers, lose } = await started();
  await deploy("web", "v1", 1);
  // The simulated hosts have no systemd, so the API would refuse to confine the namespace.
  const mounts = [{ at: "/state", disk: cluster.shared }];
  const files = new MemoryFiles(new MemoryDisk(), undefined, mounts);
  const ports = { clock, files, locks: new MemoryLocks(files), random: new SeededRandom("test") };
  const writer = { host: "test", boot: "test" };
  const store = await clock.run(openStore({ ...ports, root: "/state", writer }));
  const spec = {
    stage: "confined",
    backupPlaces: [],
    certificateNames: [],
    at: "",
    by: "",
  } as const;
  await clock.run(store.maintenance.confinement("default").write(spec, 0));
  const backup = backUpState(cluster);
  ok(await clock.run(handlers().confinement.isConfined("default")));
  await clock.run(handlers().confinement.unconfine("default"));
  // Like a secret, the change is mirrored without the delay of a status.
  await clock.advance(2_000);
  for (const mount of await lose(backup)) mount();
  await clock.advance(restoreMs);
  equal(await clock.run(handlers().confinement.isConfined("default")), false);
});

Deno.test("a restore waits for a live host that has not mounted the new share, and names it", async () => {
  const { backup, before, clock, facts, lose, handlers } = await changedSinceBackup();
  const mounts = await lose(backup);
  for (const mount of mounts.slice(0, -1)) mount();
  await clock.advance(restoreMs);
  await rejects(clock.run(handlers().services.list()), ({ problem }) => {
    match(`${problem.code} ${problem.why}`, /^AGENT_ISOLATED Host "h4" has not added/);
    return true;
  });
  mounts.at(-1)!();
  await clock.advance(restoreMs);
  deepEqual(await facts(), before);
});

Deno.test("the hosts detect a snapshot that was rolled back without `cluster restore`, also twice", async () => {
  const { backup, before, clock, facts, lose } = await changedSinceBackup();
  for (let round = 0; round < 2; round++) {
    for (const mount of await lose(backup, { isMarked: false })) mount();
    await clock.advance(restoreMs);
    deepEqual(await facts(), before);
  }
});

Deno.test("a host that returns after the restore adds its services, but does not undo later changes", async () => {
  const { cluster, clock, deploy, facts, hostOf, lose } = await started();
  await deploy("kept", "v1", 1, { content: "data" });
  const late = hostOf("kept");
  await deploy("changed", "v1", 4);
  const backup = backUpState(cluster);
  await deploy("kept", "v2", 1, { content: "data" });
  for (const version of ["v2", "v3", "v4"]) await deploy("changed", version, 4);
  late.stop();
  // The other hosts never see the last versions, as if only the late host had mirrored them.
  for (const host of cluster.hosts.filter((each) => each !== late)) {
    host.machine.disk.removeAll("/own/mirror/services");
  }
  for (const mount of await lose(backup)) mount();
  await clock.advance(120_000);
  await deploy("changed", "v5", 1);
  late.start();
  await clock.advance(restoreMs);
  const { processes, findings } = await facts();
  const versions = processes.map((each) =>
    /\.(\w+)\.web-\d\S* (v\d)/.exec(each)!.slice(1).join(" ")
  );
  deepEqual([versions.sort(), findings], [["changed v5", "kept v2"], []]);
  equal(hostOf("kept"), late);
});

Deno.test("random changes survive a restore during which agents crash", async () => {
  const seeds = testSize({ sample: 1, full: 4 });
  for (let seed = 1; seed <= seeds; seed++) {
    const random = new SeededRandom(seed);
    const { cluster, clock, deploy, facts, hosts, lose, remove } = await started(seed);
    const deployed = new Set<string>();
    const backups = [backUpState(cluster)];
    for (let step = 1; step <= 12; step++) {
      const service = random.pick(["plain", "stateful", "only-one"]);
      if (random.chance(0.25) && deployed.delete(service)) await remove(service);
      else {
        const count = service === "only-one" ? 1 : random.integer(1, 4);
        const parts = service === "stateful" ? { content: "data" as const } : {};
        await deploy(service, `v${step}`, service === "stateful" ? 2 : count, parts);
        deployed.add(service);
      }
      backups.push(backUpState(cluster));
    }
    const before = await facts();
    const mounts = await lose(random.pick(backups));
    for (const [index, mount] of mounts.entries()) {
      if (random.chance(0.5)) {
        hosts[index].crashAt(
          random.integer(0, 60),
          random.pick(["before", "torn", "after"] as const),
        );
      }
      mount();
      await clock.advance(random.integer(0, 10_000));
    }
    await clock.advance(30_000);
    for (const host of hosts) host.cancelCrashes();
    await clock.advance(restoreMs);
    deepEqual(await facts(), before, `seed ${seed}`);
  }
});

Deno.test("a damaged mirror file is reported by doctor, and by the restore that cannot use it", async () => {
  const { clock, cluster, deploy, handlers, hostOf, lose } = await started(2);
  await deploy("shop", "v1", 1);
  const backup = backUpState(cluster);
  const { agentProcess, machine: { disk } } = hostOf("shop");
  const path = "/own/mirror/services/default/shop.json";
  disk.remove(path);
  disk.writeNew(path, new TextEncoder().encode("{"), 0o600);
  const findings = async () =>
    JSON.stringify(await clock.run(agentProcess!.agent!.handlers.doctor()));
  match(await findings(), /shop.json\\" is damaged/);
  for (const mount of await lose(backup)) mount();
  await clock.advance(restoreMs);
  match(
    JSON.stringify(await clock.run(handlers().events({ limit: 1_000 }))),
    /are damaged: \S+shop.json/,
  );
  match(await findings(), /could not use the damaged file/);
});
