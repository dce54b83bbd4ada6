import { deepEqual } from "node:assert/strict";
import { runController } from "../../../../../tests/support/simulation/run_controllers.ts";
import { VirtualClock } from "../../../../sim/mod.ts";
import { failoverPreparation } from "./failover_preparation.ts";

Deno.test("one failover is prepared once, when gossip declares a suspect host dead", async () => {
  const [clock, ended, prepared] = [new VirtualClock(), new AbortController(), []];
  const bravo = { id: "bravo", liveness: "suspect", gossip: "suspect" };
  const summaries = [["blog", "alpha"], ["shop", "bravo"], ["wiki", "bravo"]]
    .map(([service, host]) => ({
      hosts: [{ host }],
      view: { ref: { namespace: "default", service } },
    }));
  let notify;
  const context = {
    clock,
    host: "alpha",
    membership: {
      list: () => [{ id: "alpha", liveness: "alive" }, bravo],
      isRestarting: () => false,
      onChange: (listener) => (notify = listener, () => {}),
    },
    store: {
      graph: () => ({
        listed: () => ({ spec: { clout: { service: { policies: [] } }, instances: [] } }),
      }),
    },
    summaries: { all: () => summaries },
  };
  const prepareFailover = ({ service }, hosts) => prepared.push([service, ...hosts]);
  const running = runController(
    clock,
    failoverPreparation(context, { prepareFailover }),
    ended.signal,
  );
  notify();
  await clock.advance(5_000);
  deepEqual(prepared, []);
  bravo.gossip = "dead";
  await clock.advance(60_000);
  notify();
  await clock.advance(1_000);
  deepEqual(prepared, [["shop", "bravo"]]);
  ended.abort();
  await clock.run(running);
});
