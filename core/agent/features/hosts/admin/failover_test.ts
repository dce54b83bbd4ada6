import assert from "node:assert/strict";
import { runController } from "../../../../../tests/support/simulation/run_controllers.ts";
import { fail, type ServiceRef } from "../../../../base/mod.ts";
import { RecordingLogger, VirtualClock } from "../../../../sim/mod.ts";
import type { EngineContext } from "../../../engine/engine_context.ts";
import { failoverController } from "./failover.ts";

const names = ["aged", "broken", "cared"];

/** Returns the context of an agent whose dead peer ran three services. */
function besideDead(clock: VirtualClock, told: string[]): EngineContext {
  const instances = [{ id: "web-0", host: "bravo", want: "running" }];
  const graph = { spec: { clout: { service: { policies: [] } }, instances } };
  return {
    clock,
    host: "alpha",
    logger: new RecordingLogger(),
    membership: {
      away: () => ["bravo"],
      list: () => [{ id: "alpha", liveness: "alive" }, { id: "bravo", liveness: "dead" }],
      onChange: () => () => {},
    },
    store: {
      graph: ({ service }: ServiceRef) => {
        assert.notEqual(service, "here", "nothing of it is on the dead host");
        return { listed: () => Promise.resolve(graph) };
      },
    },
    summaries: {
      all: () =>
        Promise.resolve([...names, "here"].map((service) => ({
          view: { ref: { namespace: "default", service } },
          hosts: [{ host: service === "here" ? "alpha" : "bravo" }],
        }))),
    },
    recorder: {
      record: ({ ref, type }: { ref: ServiceRef; type: string }) => {
        told.push(`${ref.service} ${type}`);
        return Promise.resolve();
      },
    },
  } as unknown as EngineContext;
}

Deno.test("failover continues after a service that cannot be placed, and reports that service once", async () => {
  const clock = new VirtualClock();
  const told: string[] = [];
  const taken: string[] = [];
  const deployer = {
    isUnderway: () => false,
    // deno-lint-ignore require-await -- the stub must reject instead of throwing
    failOver: async ({ service }: ServiceRef) => {
      taken.push(service);
      if (service === "broken") {
        fail("STATE_PACKAGE_DAMAGED", { what: "Cannot use its template", why: "A disk failed" });
      }
      return { generation: 2, changed: true, problems: [] };
    },
  };
  const ended = new AbortController();
  const context = besideDead(clock, told);
  const running = runController(clock, failoverController(context, deployer), ended.signal);
  await clock.advance(25_000);
  assert.deepEqual(taken.slice(0, 3), names);
  assert(!taken.slice(3).includes("broken"), "it is left alone for a while");
  await clock.advance(120_000);
  assert(taken.filter((each) => each === "broken").length > 1, "and tried again");
  assert.deepEqual(told, ["broken stranded"]);
  ended.abort();
  await clock.advance(1_000);
  await running;
});

Deno.test("only one host records the event for a service that no host can place", async () => {
  const clock = new VirtualClock();
  const told: string[] = [];
  const ended = new AbortController();
  const deployer = {
    isUnderway: () => false,
    // deno-lint-ignore require-await -- the stub must reject instead of throwing
    failOver: async () => fail("STATE_PACKAGE_DAMAGED", { what: "Cannot use its template" }),
  };
  const hosts = ["alpha", "charlie", "delta"];
  const members = [
    ...hosts.map((id) => ({ id, liveness: "alive" })),
    { id: "bravo", liveness: "dead" },
  ];
  const running = hosts.map((host) => {
    const context = besideDead(clock, told);
    const membership = { ...context.membership, list: () => members };
    const own = { ...context, host, membership } as unknown as EngineContext;
    return runController(clock, failoverController(own, deployer), ended.signal);
  });
  await clock.advance(60_000);
  assert.deepEqual(told.sort(), names.map((name) => `${name} stranded`));
  ended.abort();
  await clock.advance(1_000);
  await Promise.all(running);
});

Deno.test("failover handles the other services if one service's documents are unreadable", async () => {
  for (const code of ["STATE_DAMAGED", "STATE_IO", "STATE_DENIED", "STATE_FORMAT_NEWER"] as const) {
    const clock = new VirtualClock();
    const taken: string[] = [];
    const deployer = {
      isUnderway: () => false,
      failOver: ({ service }: ServiceRef) => {
        taken.push(service);
        return Promise.resolve({ generation: 2, changed: true, problems: [] });
      },
    };
    const context = besideDead(clock, []);
    // deno-lint-ignore require-await -- the stub must reject instead of throwing
    context.summaries.all = async () =>
      fail(code, { what: "Cannot read a service", why: "A test" });
    context.store.services = () =>
      Promise.resolve(names.map((service) => ({ namespace: "default", service })));
    const ended = new AbortController();
    const running = runController(clock, failoverController(context, deployer), ended.signal);
    await clock.advance(15_000);
    assert.deepEqual(taken.slice(0, names.length), names, code);
    ended.abort();
    await clock.advance(1_000);
    await running;
  }
});

Deno.test("a service without a surviving host fails over before the other services", async () => {
  const clock = new VirtualClock();
  const context = besideDead(clock, []);
  const all = (await context.summaries.all()).map((each) =>
    each.view.ref.service === "aged"
      ? { ...each, hosts: [...each.hosts, { ...each.hosts[0], host: "alpha" }] }
      : each
  );
  context.summaries.all = () => Promise.resolve(all);
  const taken: string[] = [];
  const failOver = ({ service }: ServiceRef) => {
    taken.push(service);
    return Promise.resolve({ generation: 2, changed: true, problems: [] });
  };
  const ended = new AbortController();
  const controller = failoverController(context, { isUnderway: () => false, failOver });
  const running = runController(clock, controller, ended.signal);
  await clock.advance(25_000);
  assert.deepEqual(taken.slice(0, 3), ["broken", "cared", "aged"]);
  ended.abort();
  await clock.run(running);
});
