import { deepEqual } from "node:assert/strict";
import { withIsolatedNetworks } from "./request_values.ts";
import { HookChain } from "../hook_chain.ts";

const graph = (properties) => ({
  vertexes: new Map([["net", {
    id: "net",
    types: ["org.khutulun:1.0::Network"],
    properties: new Map(Object.entries(properties)),
  }]]),
});

async function isolated(stage, properties, kept) {
  const deployHooks = new HookChain([{
    hasConfinement: () => Promise.resolve(stage === "confined"),
  }]);
  const { vertexes } = await withIsolatedNetworks(
    { deployHooks },
    "team",
    graph(properties),
    kept && graph(kept),
  );
  return vertexes.get("net").properties.get("isolated");
}

Deno.test("only a confined namespace isolates networks by default", async () => {
  deepEqual([
    await isolated("confined", {}),
    await isolated("confined", { isolated: false }),
    await isolated("unconfined", {}),
  ], [true, false, undefined]);
});

Deno.test("an upgrade leaves the isolation of a deployed network as it is", async () => {
  deepEqual([
    await isolated("confined", {}, {}),
    await isolated("confined", {}, { isolated: true }),
  ], [undefined, true]);
});
