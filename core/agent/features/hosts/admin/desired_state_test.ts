import { deepEqual } from "node:assert/strict";
import { helloGraph } from "../../../../../tests/support/fixtures/hello_graph.ts";
import { jsonToClout } from "../../../../clout/mod.ts";
import { VirtualClock } from "../../../../sim/mod.ts";
import type { EngineContext } from "../../../engine/engine_context.ts";
import { EachHostReplicas } from "./desired_state.ts";

const policies = [{
  name: "here",
  types: ["org.khutulun:1.0::Placement"],
  properties: { each_host: true },
  targets: ["web"],
}];

Deno.test("an each_host service that does not fit on this host is replanned with exponential backoff", async () => {
  const clock = new VirtualClock();
  const ref = { namespace: "default", service: "hello" };
  const clout = jsonToClout(JSON.parse(helloGraph({ policies })));
  const context = {
    clock,
    host: "alpha",
    options: { hostName: "alpha" },
    store: { graph: () => ({ listed: () => Promise.resolve({ spec: { clout, instances: [] } }) }) },
    summaries: {
      all: () => Promise.resolve([{ view: { ref, eachHost: [{}] }, own: { phase: "ready" } }]),
    },
  } as unknown as EngineContext;
  const minutes: number[] = [];
  const replicas = new EachHostReplicas(context, {
    isUnderway: () => false,
    replan: () => {
      minutes.push(clock.monotonicMs() / 60_000);
      return Promise.resolve({ generation: 1, changed: false, problems: [] });
    },
  });
  const reconcile = async (until: number, labels = {}) => {
    while (clock.monotonicMs() < until * 60_000) {
      await replicas.reconcile({ labels, cordoned: false, drained: false });
      await clock.advance(10_000);
    }
  };
  await reconcile(30);
  deepEqual(minutes.splice(0), [0, 1, 3, 7, 15, 25]);
  await reconcile(32, { disk: "ssd" });
  deepEqual(minutes, [30, 31]);
});
