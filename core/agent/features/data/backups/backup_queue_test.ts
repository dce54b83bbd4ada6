import { deepEqual, equal, match } from "node:assert/strict";
import { MemoryState } from "../../../../../tests/support/simulation/memory_store.ts";
import { runController } from "../../../../../tests/support/simulation/run_controllers.ts";
import type { Liveness } from "../../../../gossip/mod.ts";
import { openStore } from "../../../../store/mod.ts";
import { BackupQueue, type ClaimRequest, describeWait, readClaims } from "./backup_queue.ts";

const ref = { namespace: "default", service: "shop" };
const nightly: ClaimRequest = { ref, policy: "nightly", purpose: "backup", repository: "/nas" };

async function createQueues() {
  const state = await MemoryState.seeded();
  const { clock } = state;
  const stop = new AbortController();
  const liveness = new Map<string, Liveness>();
  const membership = { liveness: (host: string) => liveness.get(host) ?? "alive" };
  const holders = new Set<string>();

  /** Starts an agent. `claim` returns the function that ends the work. */
  const start = async (host: string) => {
    const { options, faults } = state.life({}, { host, boot: "b1" });
    const store = await clock.run(openStore(options));
    const queue = new BackupQueue({ clock, host, store, membership }, options.random);
    void runController(clock, queue.controller(), stop.signal);
    const claim = async (request: Partial<ClaimRequest> = {}, waitsFor?: string) => {
      const done = Promise.withResolvers<void>();
      queue.hold({ ...nightly, ...request }, stop.signal, async (reportWait) => {
        await reportWait(waitsFor);
        holders.add(host);
        await done.promise;
        holders.delete(host);
      }).catch(() => {});
      await clock.advance(10);
      return done.resolve;
    };
    const kill = () => {
      faults.stop();
      holders.delete(host);
    };
    const wait = async (policy = "nightly") =>
      describeWait(await clock.run(readClaims(store)), { ...nightly, host, policy }, true);
    return { claim, faults, kill, wait };
  };
  const holding = async (afterMs = 2_000) => {
    await clock.advance(afterMs);
    return [...holders].sort();
  };
  return { start, holding, liveness, [Symbol.dispose]: () => stop.abort() };
}

Deno.test("hosts use a repository in the order of their claims, and each wait has a cause", async () => {
  using queues = await createQueues();
  const { start, holding } = queues;
  const [a, b, c, d] = [await start("a"), await start("b"), await start("c"), await start("d")];
  const endA = await a.claim();
  const endB = await b.claim();
  await c.claim();
  await d.claim({ repository: "/other" });
  deepEqual(await holding(), ["a", "d"]);
  equal(await a.wait(), undefined);
  equal(await b.wait(), 'the backup of shop on host "a", because hosts use "/nas" one at a time');
  match((await b.wait("weekly"))!, /one backup at a time. That backup waits for host "a"/);
  endA();
  deepEqual(await holding(), ["b", "d"]);
  endB();
  deepEqual(await holding(), ["c", "d"]);
});

Deno.test("hosts stop a service one at a time, even for different repositories", async () => {
  using queues = await createQueues();
  const { start, holding } = queues;
  await (await start("a")).claim({ stops: true });
  await (await start("b")).claim({ stops: true, repository: "/b" });
  const other = { ...ref, service: "wiki" };
  await (await start("c")).claim({ stops: true, repository: "/c", ref: other });
  deepEqual(await holding(), ["a", "c"]);
});

for (const end of ["dies", "restarts", "is removed", "fails to release"] as const) {
  Deno.test(`the next host gets the repository if the holder ${end}`, async () => {
    using queues = await createQueues();
    const { start, holding, liveness } = queues;
    const a = await start("a");
    const endA = await a.claim();
    await (await start("b")).claim();
    const lift = a.faults.add({ subject: /^\/state/, fault: { fail: "EIO" } });
    if (end === "fails to release") endA();
    else a.kill();
    deepEqual(await holding(), []);
    if (end === "dies") liveness.set("a", "dead");
    if (end === "is removed") liveness.set("a", "suspect");
    if (end === "restarts") await start("a");
    lift();
    deepEqual(await holding(62_000), ["b"]);
  });
}

Deno.test("a restore goes ahead of waiting backups, and later backups wait for it", async () => {
  using queues = await createQueues();
  const { start, holding } = queues;
  const endA = await (await start("a")).claim();
  await (await start("b")).claim();
  const endC = await (await start("c")).claim({ purpose: "restore" });
  const endD = await (await start("d")).claim({ purpose: "restore", skipsQueue: true });
  deepEqual(await holding(), ["a", "d"]);
  endA();
  deepEqual(await holding(), ["c", "d"]);
  endC();
  deepEqual(await holding(), ["d"]);
  endD();
  deepEqual(await holding(), ["b"]);
});

Deno.test("a restore does not wait for a backup that waits for a lock", async () => {
  using queues = await createQueues();
  await (await queues.start("a")).claim({}, "a lock");
  await (await queues.start("b")).claim({ purpose: "restore" });
  deepEqual(await queues.holding(), ["a", "b"]);
});
