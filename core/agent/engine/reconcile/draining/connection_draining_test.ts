import { deepEqual, equal } from "node:assert/strict";
import type { ProblemError } from "../../../../base/mod.ts";
import { jsonToClout } from "../../../../clout/mod.ts";
import type { Step } from "../../../../plan/mod.ts";
import { VirtualClock } from "../../../../sim/mod.ts";
import type { ServiceState } from "../../../services/state/service_state.ts";
import type { EngineContext } from "../../engine_context.ts";
import { ConnectionDrainer, type DrainMemory } from "./connection_draining.ts";

const type = (name: string) => `org.khutulun:1.0::${name}`;

/** A node whose replicas have ports and list each other in their rendered files. */
const clout = jsonToClout({
  format: 1,
  vertexes: [{
    ...{ id: "web", name: "web", index: 0, count: 1, types: [type("Process")] },
    properties: { reload_signal: "USR2", drain_timeout: "1 h" },
    artifacts: { config: { types: [type("RenderedFile")], file: "web.j2" } },
    edges: [{
      ...{ name: "watch", index: 0, target: "web", capability: "feature", types: [type("Watch")] },
      metadata: { "khutulun.leads_to": "all" },
    }, {
      ...{ name: "port", index: 0, target: "http", capability: "feature" },
      types: [type("Reserves")],
    }],
  }, { id: "http", name: "http", index: 0, count: 1, types: [type("Port")] }],
});

const ids = ["web-0", "web-1", "web-2"];

function stateOf(wants: readonly string[]): ServiceState {
  return {
    ref: { namespace: "default", service: "shop" },
    graph: { generation: 1, spec: { clout } },
    instances: [
      ...ids.map((id, index) => ({
        ...{ id, index, vertex: "web", host: "a", claims: [] },
        ...{ want: wants[index], epoch: 1 },
      })),
      { id: "http-1", index: 1, vertex: "http", host: "a", claims: [{ kind: "tcp", key: "80" }] },
    ],
    observed: new Map([["a", {
      items: ids.map((id) => ({ id, phase: "ready", epoch: 1, attributes: {} })),
    }]]),
    away: new Set(),
  } as unknown as ServiceState;
}

/** Returns a step that restarts or stops a replica. */
function ending(item: string, verb: "restart" | "stop"): Step {
  const gate = verb === "stop" ? "stop" : "start";
  return { item, gate, do: { exec: { argv: ["systemctl", verb] } } } as unknown as Step;
}

function endingsOf(
  state: ServiceState,
  memory: DrainMemory,
  clock = new VirtualClock(),
  connections = "",
) {
  const planner = { host: { id: "a", systemd: "system" } };
  const files = { readText: () => Promise.resolve(connections) };
  const context = {
    host: "a",
    clock,
    files,
    planner,
    options: { hostName: "a" },
    logger: { log() {} },
    membership: { hint() {} },
  };
  return new ConnectionDrainer(context as unknown as EngineContext, state, memory);
}

Deno.test("a draining replica does not wait for peers that come after it in the rolling update", async () => {
  const memory: DrainMemory = {
    draining: new Map(),
    acknowledgements: [],
    pendingReload: new Set(),
    awaitedStatuses: new Set(),
  };
  const drainer = endingsOf(stateOf(["running", "running", "running"]), memory);
  const used = await drainer.stillUsed([ending("web-1", "restart")], () => true);
  deepEqual([...used.keys()], ["web-1"]);
  const requeueAfterMs = (upToDate: string, outdated: string) =>
    drainer.settle({ isUpToDate: (id) => id === upToDate, isOutdated: (id) => id === outdated })
      .requeueAfterMs;
  equal(requeueAfterMs("web-0", "none"), undefined);
  equal(requeueAfterMs("web-0", "web-2"), 0);
});

/** Stops `web-1` after all clients have acknowledged its drain. Returns the time waited and the requeue delay. */
async function endFreed(wants: readonly string[], connections?: string) {
  const clock = new VirtualClock();
  const begunMs = clock.monotonicMs();
  const entry = "web-1@0";
  const memory: DrainMemory = {
    draining: new Map([["web-1", { entry, sinceMs: begunMs }]]),
    acknowledgements: [entry],
    pendingReload: new Set(),
    awaitedStatuses: new Set(),
  };
  const drainer = endingsOf(stateOf(wants), memory, clock, connections);
  const step = ending("web-1", "stop");
  equal((await drainer.stillUsed([step], () => true)).size, 0);
  const code = await clock.run(
    drainer.awaitIdle(step, new AbortController().signal).then(() => "", toCode),
  );
  const afterMs = clock.monotonicMs() - begunMs;
  return {
    afterMs,
    code,
    requeueAfterMs:
      drainer.settle({ isUpToDate: () => true, isOutdated: () => false }).requeueAfterMs,
  };
}

function toCode(error: unknown): string {
  return (error as ProblemError).problem.code;
}

const others = ["running", "absent", "running"];

Deno.test("a drained replica stops immediately if its service is deleted during the drain", async () => {
  deepEqual(await endFreed(others), { afterMs: 1_200, code: "", requeueAfterMs: undefined });
  const deleted = await endFreed(["absent", "absent", "absent"]);
  deepEqual(deleted, { afterMs: 0, code: "", requeueAfterMs: undefined });
});

Deno.test("a connection that stays open postpones the replica's stop to a later pass instead of blocking the pass", async () => {
  const open = "\n0: 0:0050 0:C001 01 0";
  deepEqual(await endFreed(others, open), {
    afterMs: 10_000,
    code: "AGENT_STEP_LASTS",
    requeueAfterMs: 5_000,
  });
});

/** Returns how long `web-0` drains while `proxy-0` has the given status and `proxy-1` waits for its turn. */
async function secondsOfDrain(first, { isMutual = false, onHold = false } = {}) {
  const balancerOf = (id, targets) => ({
    ...{ id, name: id, index: 0, count: 1, types: [type("Process")] },
    properties: { reload_signal: "USR2" },
    artifacts: { config: { types: [type("RenderedFile")], file: "list.j2" } },
    edges: targets.map((target) => ({
      ...{ name: "watch", index: 0, target, capability: "feature", types: [type("Watch")] },
      metadata: { "khutulun.leads_to": "all" },
    })),
  });
  const vertexes = [balancerOf("web", isMutual ? ["proxy"] : []), balancerOf("proxy", ["web"])];
  const statuses = { "web-0": {}, "web-1": {}, "proxy-0": first, "proxy-1": { outdated: "turn" } };
  const items = Object.entries(statuses)
    .map(([id, status]) => ({ id, phase: "ready", epoch: 1, attributes: {}, ...status }));
  const state = {
    ...stateOf([]),
    graph: { generation: 1, spec: { clout: jsonToClout({ format: 1, vertexes }) } },
    instances: items.map(({ id }) => ({
      ...{ id, index: Number(id.at(-1)), vertex: id.slice(0, -2), host: "a", claims: [] },
      ...{ want: "running", epoch: 1, onHold: onHold && id === "proxy-1" },
    })),
    observed: new Map([["a", { acted: 1, items }]]),
  };
  const clock = new VirtualClock();
  const memory = { draining: new Map(), acknowledgements: [], awaitedStatuses: new Set() };
  for (let seconds = 0; seconds < 600; seconds++) {
    const drainer = endingsOf(state, memory, clock);
    if ((await drainer.stillUsed([ending("web-0", "restart")], () => true)).size === 0) {
      return seconds;
    }
    await clock.advance(1_000);
  }
}

Deno.test("a drain ends if the rolling update of a client does not advance", async () => {
  equal(await secondsOfDrain({ phase: "starting" }), 30);
  equal(await secondsOfDrain({ phase: "ready" }), 63);
});

Deno.test("a drain does not wait for the turn of a client that is on hold, or that is also a server of the replica", async () => {
  equal(await secondsOfDrain({}, { onHold: true }), 10);
  equal(await secondsOfDrain({}, { isMutual: true }), 10);
});
