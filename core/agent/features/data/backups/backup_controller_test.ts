/** Backups of a simulated cluster to one shared borg repository. */
import { deepEqual, equal, match, ok, rejects } from "node:assert/strict";
import { takeSnapshot } from "../../../../../tests/support/simulation/host_disks.ts";
import { TestCluster } from "../../../../../tests/support/simulation/test_cluster.ts";
import {
  deployAndFollow,
  helloRef,
} from "../../../../../tests/support/simulation/simulated_service.ts";
import { type JsonObject, problem, ProblemError } from "../../../../base/mod.ts";
import { FakeBorg } from "../../../../sim/mod.ts";
import type { BackupOptions, BackupOutcome } from "./views.ts";

const policyOf = (type: string, target: string, properties: JsonObject = {}): JsonObject => ({
  name: type.toLowerCase(),
  types: [`org.khutulun:1.0::${type}`],
  targets: [target],
  properties,
});

/** Deploys one replica with data on each host. */
async function deployReplicas(count: number, properties: JsonObject = {}) {
  const cluster = new TestCluster();
  const { clock } = cluster;
  const borg = new FakeBorg(clock, 8_000);
  // A replica serves 5 s after it was first seen running.
  const seenMs = new Map<object, number>();
  const isServing = (name: string): boolean => {
    const web = cluster.of(name).host.machine.running().find(({ argv }) => argv[0] === "web");
    if (web && !seenMs.has(web)) seenMs.set(web, clock.monotonicMs());
    return web !== undefined && clock.monotonicMs() - seenMs.get(web)! >= 5_000;
  };
  cluster.surroundingsOf = (name) => {
    const probe = () => Promise.resolve({ ok: isServing(name), detail: "" });
    return { commands: { borg: borg.command }, probes: { tcp: probe, http: probe } };
  };
  while (cluster.hosts.length < count) await cluster.add();
  await clock.advance(5_000);
  const policies = [
    policyOf("Redundancy", "web", { min: count, max: count }),
    policyOf("Scattering", "web"),
    policyOf("HealthCheck", "web", { port: "http" }),
    policyOf("Backup", "site", {
      to: "ssh://nas/borg",
      schedule: "by-hand",
      keep: 1,
      ...properties,
    }),
  ];
  await clock.run(
    deployAndFollow(cluster.agent("alpha"), { content: "data", isAlone: true, policies }),
  );
  for (const { host: { machine } } of cluster.hosts) {
    const { SITE } = machine.running().find(({ argv }) => argv[0] === "web")!.env;
    machine.disk.append(`${SITE}/page`, new Uint8Array(1), 0o644, true);
  }
  const { handlers } = cluster.agent("alpha");
  const waits = new Set<string>();
  let requests = 0;
  const backUp = async (options: Partial<BackupOptions> = {}): Promise<BackupOutcome> => {
    const request = { id: String(requests++), ...options };
    for (;;) {
      const outcome = await handlers.backups.make(helloRef, request);
      for (const { waitsFor } of outcome.waits ?? []) waits.add(waitsFor);
      if (!outcome.underway) return outcome;
    }
  };
  const causes = async () => (await clock.run(handlers.board())).causes;
  const close = () => cluster.close();
  return {
    cluster,
    clock,
    borg,
    handlers,
    backUp,
    waits,
    causes,
    isServing,
    policies,
    [Symbol.asyncDispose]: close,
  };
}

Deno.test("hosts back up one at a time, and a replica stops only while the other replica is ready", async () => {
  await using setup = await deployReplicas(2);
  const { cluster, clock, borg, backUp, waits, isServing } = setup;
  let isDone = false;
  const outcome = backUp().finally(() => isDone = true);
  const serving = new Set<number>();
  while (!isDone) {
    await clock.advance(250);
    serving.add(cluster.hosts.filter(({ name }) => isServing(name)).length);
  }
  equal((await outcome).results.length, 2);
  equal(Math.min(...serving), 1);
  equal(borg.collisions, 0);
  match([...waits][0], /^the backup of hello on host "\w+", because hosts use "ssh:/);
});

Deno.test("old data displaces no backup until it has been accepted", async () => {
  await using setup = await deployReplicas(2, { stop: false });
  const { cluster, clock, borg, backUp, handlers } = setup;
  const revert = takeSnapshot(cluster, "bravo");
  await clock.run(backUp());
  await clock.advance(40_000);
  await revert();
  await clock.run(cluster.boot("bravo"));
  await clock.advance(20_000);
  const directory = (await clock.run(handlers.backups.list({})))
    .find(({ host }) => host === "bravo")!.directory;
  const before = [...borg.archives.keys()];
  const outcome = await clock.run(backUp({ directory })).catch((error) => error.problem);
  match(JSON.stringify(outcome), /may be old.*--accept/);
  equal([...borg.archives.keys()].join(), before.join());
  await clock.run(handlers.data.restore(helloRef, { directory, accept: true }));
  equal((await clock.run(backUp({ directory }))).results.length, 1);
});

Deno.test("a scheduled backup goes ahead after the host with the claim has lost power", async () => {
  await using setup = await deployReplicas(2, { schedule: "minutely", stop: false });
  const { cluster, clock, borg, handlers } = setup;
  let waiter: string | undefined;
  while (waiter === undefined) {
    await clock.advance(2_000);
    waiter = (await clock.run(handlers.backups.list({}))).find((each) => each.waitsFor)?.host;
  }
  await cluster.powerOff(waiter === "alpha" ? "bravo" : "alpha");
  await clock.advance(60_000);
  const views = await clock.run(cluster.agent(waiter).handlers.backups.list({}));
  ok(views.find(({ host }) => host === waiter)!.last);
  ok(borg.archives.size > 0);
});

Deno.test("repository faults are reported without stopping any instance", async (test) => {
  await using setup = await deployReplicas(1, { schedule: "yearly" });
  const { cluster, clock, borg, handlers, backUp, causes } = setup;
  const pid = () =>
    cluster.of("alpha").host.machine.running().find(({ argv }) => argv[0] === "web")!.pid;
  const refuses = async (why: RegExp) => {
    const before = pid();
    await rejects(clock.run(backUp()));
    match((await causes())[0].reason!, why);
    equal(pid(), before);
  };
  const ageSeconds = async () =>
    (await clock.run(handlers.metrics({})))
      .find(({ name }) => name === "khutulun_backup_age_max_seconds")!.samples[0].value;

  await test.step("a backup with borg 1.1 is refused", async () => {
    borg.version = "1.1.16";
    await refuses(/borg 1\.1\.16, and backups need borg 1\.2/);
    borg.version = "1.4.0";
    await clock.run(backUp());
  });

  await test.step("a lock that is never released fails the backup, and the backup age grows", async () => {
    borg.isLocked = true;
    await refuses(/locked by another borg process/);
    match((await causes())[0].fix!, /borg break-lock ssh:\/\/nas\/borg/);
    ok(await ageSeconds() > 600);
    borg.isLocked = false;
    await clock.run(backUp());
    ok(await ageSeconds() < 60);
  });

  await test.step("a backup fails if the repository has disappeared, until a new repository is confirmed", async () => {
    borg.exists = false;
    await refuses(/earlier backups of site-0 of hello are missing/);
    equal(borg.exists, false);
    await clock.run(backUp({ newRepository: true }));
  });

  await test.step("a failed deletion of old backups is retried, and backups of other clusters are never deleted", async () => {
    const [series] = /^.*\./.exec([...borg.archives.keys()][0])!;
    borg.archives.set(`${series}20200101T000000Z`, "cluster=other");
    borg.archives.set(`${series}20200102T000000Z`, "");
    borg.refusesDeletes = true;
    match((await clock.run(backUp())).results[0].warning!, /Cannot delete old backups/);
    deepEqual(await causes(), []);
    await clock.run(backUp());
    match((await causes())[0].reason!, /Cannot delete old backups.*Permission denied/);
    borg.refusesDeletes = false;
    await clock.run(backUp());
    deepEqual(await causes(), []);
    equal(borg.archives.size, 3);
    equal((await clock.run(handlers.backups.list({})))[0].kept.length, 1);
  });
});

Deno.test("a requested backup returns after the only replica serves again", async () => {
  await using setup = await deployReplicas(1);
  await setup.clock.run(setup.backUp());
  equal(setup.isServing("alpha"), true);
});

Deno.test("a backup and a trial restore without any file have a warning", async () => {
  await using setup = await deployReplicas(1, { schedule: "minutely", stop: false });
  const { cluster, clock, handlers, backUp } = setup;
  const { machine } = cluster.of("alpha").host;
  const { SITE } = machine.running().find(({ argv }) => argv[0] === "web")!.env;
  machine.disk.removeAll(`${SITE}/page`);
  machine.disk.makeDirectory(`${SITE}/data/base`, 0o755, true);
  const listedWarning = async () => (await clock.run(handlers.backups.list({})))[0].warning;

  await clock.advance(120_000);
  match(await listedWarning() ?? "", /^The backup has no files of site-0/);
  match((await clock.run(backUp())).results[0].warning ?? "", /^The backup has no files of site-0/);
  // The simulated archives have no content.
  let trial: BackupOutcome;
  do trial = await clock.run(handlers.backups.trial(helloRef, { id: "trial" })); while (
    trial.underway
  );
  match(trial.results[0].warning ?? "", /^Backup \w+ of site-0 has no files/);

  machine.disk.append(`${SITE}/data/base/table`, new Uint8Array(1), 0o644, true);
  equal((await clock.run(backUp())).results[0].warning, undefined);
  equal(await listedWarning(), undefined);
});

Deno.test("a backup is awaited while its host briefly accepts no connection", async () => {
  await using setup = await deployReplicas(2);
  const { cluster, clock, backUp } = setup;
  const { peer } = cluster.agent("bravo");
  const upkeep = peer.upkeep;
  let [polls, refusals] = [0, 3];
  Object.assign(peer, {
    upkeep: (request) =>
      request.ask === "backup" && ++polls > 1 && refusals-- > 0
        ? Promise.reject(new ProblemError(problem("API_UNREACHABLE", { what: "No handshake" })))
        : upkeep(request),
  });
  equal((await clock.run(backUp())).results.length, 2);
  ok(refusals <= 0);
  refusals = Infinity;
  await rejects(clock.run(backUp()), ({ problem }) => /result .* is unknown/.test(problem.what));
});

Deno.test("a renamed policy continues the backups of its directory", async () => {
  await using setup = await deployReplicas(1, { stop: false });
  const { cluster, clock, backUp, handlers, policies } = setup;
  await clock.run(backUp());
  const [{ kept, last }] = await clock.run(handlers.backups.list({}));
  const renamed = policies.with(-1, { ...policies.at(-1), name: "renamed" });
  await clock.run(
    deployAndFollow(cluster.agent("alpha"), { content: "data", isAlone: true, policies: renamed }),
  );
  await clock.advance(30_000);
  const [view] = await clock.run(handlers.backups.list({}));
  deepEqual([view.policy, view.kept, view.last], ["renamed", kept, last]);
});
