import assert from "node:assert/strict";
import { runController } from "../../../../../tests/support/simulation/run_controllers.ts";
import { TestCluster } from "../../../../../tests/support/simulation/test_cluster.ts";
import { takeoverOrder } from "../../../../plan/mod.ts";
import { VirtualClock } from "../../../../sim/mod.ts";
import { openStore } from "../../../../store/mod.ts";
import type { EngineContext } from "../../../engine/engine_context.ts";
import { absenceController } from "./absences.ts";

const downMs = 60_000;

/** Returns the host events, such as `bravo: host-dead`. */
async function told(cluster: TestCluster, from = "alpha"): Promise<string[]> {
  const events = await cluster.clock.run(cluster.agent(from).handlers.events({ limit: 1_000 }));
  return events.filter(({ type }) => ["host-dead", "host-back", "host-joined"].includes(type))
    .map(({ type, data }) => `${data!.host}: ${type}`);
}

Deno.test("the cluster records one event when a host goes down and one when it returns", async () => {
  const cluster = await TestCluster.started(4);
  assert.deepEqual(
    await told(cluster),
    ["bravo", "charlie", "delta"].map((each) => `${each}: host-joined`),
  );
  const news = async () => (await told(cluster)).slice(3);
  for (let round = 1; round <= 2; round++) {
    await cluster.powerOff("charlie");
    await cluster.clock.advance(downMs);
    assert.equal((await news()).at(-1), "charlie: host-dead");
    await cluster.boot("charlie");
    await cluster.clock.advance(downMs);
    assert.deepEqual(
      await news(),
      Array.from({ length: round }, () => ["charlie: host-dead", "charlie: host-back"]).flat(),
    );
  }
  await cluster.close();
});

Deno.test("a dead host is recorded even if the host responsible for the event dies too", async () => {
  const cluster = await TestCluster.started(4);
  const others = ["alpha", "bravo", "charlie"];
  const order = takeoverOrder({ namespace: "", service: "delta" }, others);
  await cluster.powerOff("delta");
  await cluster.powerOff(order[0]);
  await cluster.clock.advance(downMs);
  const news = (await told(cluster, order[1])).slice(3);
  assert.deepEqual(news.sort(), [`${order[0]}: host-dead`, "delta: host-dead"].sort());
  await cluster.close();
});

Deno.test("the next host records an absence event if the first host crashed while recording it", async () => {
  const cluster = await TestCluster.started(3);
  await cluster.powerOff("charlie");
  const { host, name } = cluster.of("alpha");
  const { ports } = host.ports();
  const store = await cluster.clock.run(openStore({
    ...{ clock: cluster.clock, random: ports.random, files: ports.stateFiles },
    ...{ locks: ports.stateLocks, root: "/state", writer: { host: name, boot: "x" } },
  }));
  const heartbeat = await cluster.clock.run(store.heartbeat("charlie"));
  await cluster.clock.run(store.absence("charlie").write({ heartbeat: heartbeat! }, 0));
  await cluster.clock.advance(downMs);
  assert.deepEqual((await told(cluster)).slice(2), ["charlie: host-dead"]);
  await cluster.close();
});

Deno.test("an agent restart is not recorded as a host absence", async () => {
  const cluster = await TestCluster.started(2);
  await cluster.stopAgent("bravo");
  await cluster.boot("bravo");
  await cluster.clock.advance(downMs);
  assert.deepEqual(await told(cluster), ["bravo: host-joined"]);
  await cluster.close();
});

Deno.test("a damaged absence document does not block the events of other hosts", async () => {
  const cluster = await TestCluster.started(4);
  const { stateFiles: files } = cluster.of("alpha").host.ports().ports;
  for (const host of ["bravo", "charlie"]) {
    await cluster.clock.run(files.writeNew(`/state/hosts/${host}/absence.1`, "{"));
  }
  for (const host of ["bravo", "charlie", "delta"]) await cluster.powerOff(host);
  await cluster.clock.advance(downMs);
  assert.deepEqual((await told(cluster)).slice(3), ["delta: host-dead"]);
  await cluster.close();
});

Deno.test("a host that still writes its heartbeat is not reported as down", async () => {
  const clock = new VirtualClock();
  const told: string[] = [];
  const isSeen = new Set<string>();
  const liveness = (id: string) => id === "alpha" ? "alive" : isSeen.has(id) ? "suspect" : "dead";
  const ids = ["alpha", "bravo", "charlie"];
  const context = {
    clock,
    host: "alpha",
    options: { boot: "boot-1" },
    membership: {
      away: () => ids.filter((id) => liveness(id) === "dead"),
      list: () => ids.map((id) => ({ id, liveness: liveness(id) })),
      liveness,
      look: (id: string) => Promise.resolve(void (id === "bravo" && isSeen.add(id))),
      onChange: () => () => {},
    },
    recorder: { record: ({ data }: { data: { host: string } }) => void told.push(data.host) },
    store: {
      absence: () => ({
        newest: () => Promise.resolve(undefined),
        write: () => Promise.resolve({ generation: 1 }),
      }),
      heartbeat: () => Promise.resolve("boot-1 7 now"),
      host: (name: string) => ({ read: () => Promise.resolve({ name }) }),
    },
  } as unknown as EngineContext;
  const ended = new AbortController();
  const telling = runController(clock, absenceController(context, undefined), ended.signal);
  await clock.advance(20_000);
  ended.abort();
  await clock.run(telling);
  assert.deepEqual(told, ["charlie"]);
});
