import { deepEqual } from "node:assert/strict";
import { helloGraph } from "../../../../../tests/support/fixtures/hello_graph.ts";
import { jsonToClout } from "../../../../clout/mod.ts";
import type { ServiceState } from "../../../services/state/service_state.ts";
import { occurrencesIn } from "./trigger_events.ts";

const source = { file: "service.yaml", line: 1, column: 1 };
const policies = [{
  name: "watch",
  types: ["Reaction"],
  targets: ["web"],
  triggers: [{ name: "up", event: "standard.ready", action: [], source }],
}];

function eventsOf(status: object): string[] {
  const clout = jsonToClout(JSON.parse(helloGraph({ policies })));
  const item = { id: "web-0", phase: "ready", epoch: 1, revision: 1, attributes: {}, ...status };
  const state = {
    graph: { generation: 1, spec: { clout } },
    instances: [{ id: "web-0", vertex: "web", host: "alpha", want: "running", epoch: 1 }],
    observed: new Map([["alpha", { acted: 1, items: [item] }]]),
  } as unknown as ServiceState;
  return occurrencesIn(state, "alpha").map(({ event }) => event);
}

Deno.test("only the final status of a pass is an event, because each interim status has its own time", () => {
  deepEqual(eventsOf({ since: "first", boot: "boot-1" }), []);
  deepEqual(eventsOf({ since: "second" }), ["1.1.second."]);
});
