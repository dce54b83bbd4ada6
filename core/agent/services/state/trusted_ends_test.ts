import assert from "node:assert/strict";
import type { JsonObject } from "../../../base/mod.ts";
import { jsonToClout } from "../../../clout/mod.ts";
import type { Instance } from "../../../plan/mod.ts";
import type { ObservedItem, ObservedSpec } from "../../../store/mod.ts";
import type { ServiceState } from "./service_state.ts";
import { isTrustedByOthers, trustedEndsOf, whyNoFiles } from "./trusted_ends.ts";
import { holderStateOf } from "./trusted_holders.ts";
import { viewConnections } from "./view_connections.ts";

const typed = (...names: string[]) => names.map((name) => `org.khutulun:1.0::${name}`);

const relationship = (target: string, type = "Trusted") => ({
  ...{ name: "connection", index: 0, target, capability: "connectable" },
  types: typed(type, "Connection", "Dependency"),
});

function cloutOf(nodes: Readonly<Record<string, JsonObject>>) {
  const vertexes = Object.entries(nodes).map(([name, node]) => ({
    ...{ id: name, name, index: 0, count: 1, types: typed("Process", "Workload") },
    ...node,
  }));
  return jsonToClout({ format: 1, policies: [], outputs: {}, vertexes });
}

/** A `web` that connects to `db`, each on a host of its own. */
function stateOf(
  { web = {}, acted = 1, away = [], seen }: {
    readonly web?: Partial<Instance>;
    readonly acted?: number;
    readonly away?: readonly string[];
    readonly seen?: Partial<ObservedItem>;
  } = {},
): ServiceState {
  const clout = cloutOf({ web: { edges: [relationship("db")] }, db: {} });
  const instance = (vertex: string, host: string) => ({
    ...{ id: `${vertex}-0`, vertex, index: 0, host, want: "running", epoch: 1, revision: 1 },
    ...{ claims: [], links: {} },
  });
  const item = { phase: "ready", since: "", attributes: {}, epoch: 1, revision: 1 };
  const observed = (id: string, parts = {}): ObservedSpec => ({
    ...{ acted, removed: [] },
    items: [{ id, ...item, ...parts }],
  });
  return {
    ref: { namespace: "default", service: "shop" },
    graph: { generation: 1, spec: { clout } } as unknown as ServiceState["graph"],
    instances: [{ ...instance("web", "alpha"), ...web }, instance("db", "bravo")] as never,
    observed: new Map([["alpha", observed("web-0", seen)], ["bravo", observed("db-0")]]),
    away: new Set(away),
  };
}

const issued = { service: "shop", connection: "web-0.connection.0", host: "alpha", until: "" };
const to = { service: "shop", node: "db" };

Deno.test("both ends of a trusted connection trust the target's certificate authority, even across services", () => {
  const clout = cloutOf({
    web: { edges: [relationship("db")] },
    report: { edges: [relationship("stock")] },
    plain: { edges: [relationship("db", "Connection")] },
    db: {},
    stock: { types: typed("Elsewhere"), properties: { service: "warehouse", node: "goods" } },
  });
  const endsOf = (name: string) =>
    trustedEndsOf({ clout, service: "shop" }, clout.vertexes.get(name)!);
  assert.deepEqual(endsOf("web"), [{ folder: "connection.0", side: "source", target: to }]);
  assert.deepEqual(endsOf("db"), [{ folder: "own", side: "target", target: to }]);
  assert.deepEqual(endsOf("plain"), []);
  const [{ target }] = endsOf("report");
  assert.deepEqual(target, { service: "warehouse", node: "goods" });
});

Deno.test("a trusted watch gives its source a certificate, which is a peer's certificate if the node watches itself", () => {
  const watch = { ...relationship("db"), name: "watch", types: typed("TrustedWatch", "Watch") };
  const clout = cloutOf({ db: { edges: [watch] }, proxy: { edges: [watch] } });
  const endsOf = (name: string) =>
    trustedEndsOf({ clout, service: "shop" }, clout.vertexes.get(name)!);
  assert.deepEqual(endsOf("proxy"), [{ folder: "watch.0", side: "source", target: to }]);
  assert.deepEqual(endsOf("db"), [
    { folder: "own", side: "target", target: to },
    { folder: "watch.0", side: "source", target: to, isPeer: true },
  ]);
});

Deno.test("a node that refers to its certificate files gets them, even if only other services connect to the node", () => {
  const certificate = { $get_attribute: [["db"], "trusted", "certificate"] };
  const isTarget = (properties: JsonObject) => {
    const capabilities = { connectable: { types: typed("Connectable"), isExternal: true } };
    return isTrustedByOthers(cloutOf({ db: { properties, capabilities } }));
  };
  assert.equal(isTarget({}), false);
  assert.equal(isTarget({ environment: { CERTIFICATE: certificate } }), true);
});

Deno.test("a program inside a container gets no certificate files of its own", () => {
  const clout = cloutOf({
    web: {
      edges: [{
        ...relationship("db"),
        types: typed("Inside", "Dependency"),
        metadata: { "khutulun.follows": "target" },
      }],
    },
    db: {},
  });
  assert.match(whyNoFiles(clout.vertexes.get("web")!)!, /give them to the container/);
});

Deno.test("a container in a pod gets certificate files", () => {
  const inside = {
    ...relationship("pod"),
    types: typed("Inside"),
    metadata: { "khutulun.follows": "target" },
  };
  const clout = cloutOf({
    web: { types: typed("Container"), edges: [inside] },
    pod: { types: typed("Pod") },
  });
  assert.equal(whyNoFiles(clout.vertexes.get("web")!), undefined);
});

Deno.test("a certificate stays in use as long as its program may connect", () => {
  assert.equal(holderStateOf(stateOf(), issued, to), "there");
  assert.equal(
    holderStateOf(stateOf(), { ...issued, host: "charlie" }, to),
    "gone",
    "it has moved",
  );
  assert.equal(holderStateOf(stateOf(), issued, { ...to, node: "cache" }), "gone");
  const going = { web: { want: "absent" } } as const;
  assert.equal(holderStateOf(stateOf(going), issued, to), "leaving");
  assert.equal(holderStateOf(stateOf({ ...going, away: ["alpha"] }), issued, to), "gone");
  assert.equal(holderStateOf(undefined, issued, to), "gone", "its service is deleted");
});

Deno.test("the connection list shows why a program has no certificate", () => {
  const seen = { phase: "failed", code: "TRUST_CONNECTION", why: "No room on the disk" } as const;
  const [{ phase, why }] = viewConnections(stateOf({ seen }));
  assert.deepEqual({ phase, why }, { phase: "pending", why: "No room on the disk" });
  assert.equal(viewConnections(stateOf())[0].phase, "ready");
});
