import assert from "node:assert/strict";
import { jsonToClout } from "../../../../clout/mod.ts";
import type { ServiceState } from "../../../services/state/service_state.ts";
import { holderChecker } from "./holder_checker.ts";

const typed = (...names: string[]) => names.map((name) => `org.khutulun:1.0::${name}`);

function stateOf(service: string, vertexes: readonly object[], instances: readonly object[] = []) {
  const clout = jsonToClout({ format: 1, vertexes: vertexes as never });
  const graph = { generation: 1, spec: { clout, instances } };
  return { ref: { namespace: "default", service }, graph, instances, observed: new Map() };
}

Deno.test("client certificates of other services are revoked once the template stops allowing external connections", async () => {
  const node = (id: string, parts: object) => ({ id, name: id, index: 0, count: 1, ...parts });
  const connection = {
    ...{ name: "connection", index: 0, target: "vault", capability: "connectable" },
    types: typed("Trusted", "Connection", "Dependency"),
  };
  const shop = stateOf("shop", [
    node("client", { types: typed("Process"), edges: [connection] }),
    node("vault", { types: typed("Elsewhere"), properties: { service: "safe", node: "vault" } }),
  ], [{ id: "client-0", vertex: "client", host: "alpha", want: "running" }]);
  const store = {
    asked: () => ({ listed: () => Promise.resolve(undefined) }),
    graph: () => ({ listed: () => Promise.resolve(shop.graph) }),
    observers: () => Promise.resolve([]),
    observed: () => ({ read: () => Promise.resolve(undefined) }),
  };
  const membership = { liveness: () => "alive", isAway: () => false };
  const issued = { service: "shop", connection: "client-0.connection.0", host: "alpha", until: "" };
  const holding = (isExternal: boolean) => {
    const connectable = { types: typed("Connectable"), ...(isExternal && { isExternal }) };
    const safe = stateOf("safe", [
      node("vault", { types: typed("Process"), capabilities: { connectable } }),
    ]);
    return holderChecker({ store, membership } as never, safe as unknown as ServiceState)(
      { namespace: "default", service: "safe", node: "vault" },
    )(issued);
  };
  assert.equal(await holding(true), "there");
  assert.equal(await holding(false), "gone");
});
