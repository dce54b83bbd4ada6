import assert from "node:assert/strict";
import { fail, problem } from "../../../../base/mod.ts";
import type { ServiceSummary } from "../../../services/state/summary_cache.ts";
import { OverviewHandler, type OverviewOptions } from "./overview_handler.ts";
import { HookChain } from "../../../engine/hook_chain.ts";

const summary = (service: string) =>
  ({
    view: { ref: { namespace: "default", service }, changed: "" },
    own: { phase: "ready", causes: [] },
    standing: { copies: { ready: { web: ["a"] } }, troubles: [] },
  }) as unknown as ServiceSummary;

/** Returns an overview handler over in-memory services and hosts that the test can modify. */
function open(parts: Partial<OverviewOptions> = {}) {
  const cluster = {
    services: [summary("shop")],
    liveness: "alive",
    drained: false,
    lists: 0,
    nowMs: 0,
  };
  const context = {
    ...{ host: "a", options: { version: "1" }, cluster: { id: "c", name: "home", mode: "user" } },
    clock: { nowMs: () => 0, monotonicMs: () => cluster.nowMs },
    store: {
      hosts: () => Promise.resolve(["a"]),
      maintenance: { failures: () => ({ listed: () => Promise.resolve(undefined) }) },
      host: () => ({ read: () => Promise.resolve({ name: "a.lan", address: "10.0.0.1" }) }),
      wanted: () => ({ listed: () => Promise.resolve({ spec: { drained: cluster.drained } }) }),
      heartbeat: () => Promise.resolve("boot 7 cpu=0.10 2026-01-02T03:04:05.000Z\n"),
    },
    membership: {
      liveness: () => cluster.liveness,
      isRestarting: () => false,
      stateFacts: new Map(),
    },
    hooks: new HookChain(),
    loads: { of: () => Promise.resolve(new Map()) },
    summaries: { all: () => Promise.resolve((cluster.lists++, [...cluster.services])) },
  };
  const desk = new OverviewHandler(
    context as unknown as ConstructorParameters<typeof OverviewHandler>[0],
    {
      guard: (work) => work(),
      isolated: () => undefined,
      unwritten: () => undefined,
      refusals: () => Promise.resolve([]),
      ...parts,
    },
  );
  return { cluster, desk };
}

Deno.test("the overview is cached while the cluster is unchanged, and concurrent callers share one read", async () => {
  const { cluster, desk } = open();
  const [first, second] = await Promise.all([desk.board(), desk.board()]);
  assert.equal(cluster.lists, 1);
  assert.equal(first.services, second.services);
  assert.equal((await desk.board()).services, first.services);
  cluster.services.push(summary("wiki"));
  assert.deepEqual((await desk.board()).services.map(({ name }) => name), ["shop", "wiki"]);
  cluster.liveness = "dead";
  const { causes, hosts } = await desk.board();
  assert.deepEqual(hosts, [{ name: "a.lan", id: "a", address: "10.0.0.1", liveness: "dead" }]);
  assert.deepEqual(causes.map(({ title, since }) => [title, since]), [
    ["a.lan is down", "2026-01-02T03:04:05.000Z"],
  ]);
});

Deno.test("the last overview is returned while shared storage is unreachable", async () => {
  const isolated = problem("AGENT_ISOLATED", { what: "Shared storage is unreachable" });
  let isAway = false;
  const { desk } = open({
    guard: (work) => isAway ? Promise.reject(new Error("away")) : work(),
    isolated: () => isAway ? isolated : undefined,
  });
  const before = await desk.board();
  isAway = true;
  const now = await desk.board();
  assert.deepEqual([now.isolated, now.services], [isolated, before.services]);
  const { desk: other } = open({
    guard: () => fail("AGENT_ISOLATED", { what: "away" }),
    isolated: () => isolated,
  });
  await assert.rejects(other.board());
});

Deno.test("the overview caches why instances cannot leave a drained host, and refreshes the reason periodically", async () => {
  let asked = 0;
  let why = "It has 1 of the 2 required processors";
  const where = { host: "a", subject: "web-0" };
  const stays = () => problem("PLAN_STAYS", { what: "Cannot move it", why, where });
  const { cluster, desk } = open({ refusals: () => Promise.resolve((asked++, [stays()])) });
  assert.deepEqual((await desk.board()).causes, []);
  cluster.drained = true;
  for (const _ of [1, 2]) {
    cluster.services.push(summary(`s${cluster.services.length}`));
    const [cause] = (await desk.board()).causes;
    assert.deepEqual([cause.kind, cause.reason], ["place", why]);
  }
  assert.equal(asked, 3, "each service was asked for once");
  // Another service has stopped and freed capacity.
  why = "It has 1.5 of the 2 required processors";
  cluster.nowMs = 60_000;
  cluster.services.pop();
  assert.equal((await desk.board()).causes[0].reason, why);
});
