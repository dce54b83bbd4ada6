import assert from "node:assert/strict";
import { helloGraph } from "../../../../../tests/support/fixtures/hello_graph.ts";
import { jsonToClout } from "../../../../clout/mod.ts";
import type { Instance } from "../../../../plan/mod.ts";
import type { ObservedItem } from "../../../../store/mod.ts";
import type { ServiceState } from "../../../services/state/service_state.ts";
import { viewConnections } from "../../../services/state/view_connections.ts";
import { explain } from "./explain.ts";
import { explainConnection, findConnection } from "./explain_connection.ts";
import { findSubject } from "./find_subject.ts";

function instance(id: string, host: string): Instance {
  const vertex = id.slice(0, id.lastIndexOf("-"));
  const plugin = { plugin: "process", pluginDigest: "sha256:00" };
  const rest = { index: 0, epoch: 1, want: "running", revision: 1, claims: [] } as const;
  return { id, vertex, host, ...plugin, ...rest };
}

const ready = { phase: "ready", since: "noon", epoch: 1, revision: 1, attributes: {} };

/** Returns a service with a client on host `a` that connects to a web server on host `b`. */
function state(
  { web = {}, connection = {}, isAway = false }: {
    readonly web?: Partial<ObservedItem>;
    readonly connection?: Partial<ObservedItem>;
    readonly isAway?: boolean;
  },
): ServiceState {
  const instances = [instance("client-0", "a"), instance("web-0", "b")];
  const observed = (items: readonly ObservedItem[]) => ({ acted: 1, items, removed: [] });
  const clout = jsonToClout(JSON.parse(helloGraph()));
  const attributes = { address: "10.0.0.2", port: 80 };
  return {
    ref: { namespace: "default", service: "hello" },
    asked: { generation: 1, spec: {} },
    graph: { generation: 1, spec: { clout, serviceGeneration: 1, instances } },
    instances,
    observed: new Map([
      [
        "a",
        observed([
          { ...ready, id: "client-0" },
          { ...ready, id: "client-0.connection.0", attributes, ...connection },
        ]),
      ],
      ["b", observed([{ ...ready, id: "web-0", ...web }])],
    ]),
    away: new Set(isAway ? ["b"] : []),
  } as unknown as ServiceState;
}

function view(parts: Parameters<typeof state>[0]) {
  const [{ phase, since, why }] = viewConnections(state(parts));
  return [phase, since, why];
}

Deno.test("viewConnections() gives a connection its target's phase and the reason for that phase", () => {
  assert.deepEqual(view({}), ["ready", "noon", undefined]);
  const web = { phase: "starting", since: "one", why: "Its health check fails" };
  assert.deepEqual(view({ web }), [
    "starting",
    "one",
    'web-0 is starting on host "b": its health check fails',
  ]);
  assert.deepEqual(view({ isAway: true }), ["lost", undefined, 'web-0 is lost: host "b" is down']);
  const connection = { phase: "pending", why: "it waits for a port" };
  assert.deepEqual(view({ connection }), ["pending", "noon", "it waits for a port"]);
  const silent = state({});
  (silent.observed as Map<string, unknown>).delete("b");
  const stopped = state({ web: { phase: "stopped" } });
  Object.assign(stopped.instances[1], { want: "stopped", stopped: { at: "", by: "b" } });
  assert.deepEqual([silent, stopped].map((each) => viewConnections(each)[0].why), [
    'web-0 is pending on host "b": its host has not applied the latest change yet',
    'web-0 on host "b": it was stopped by a command on host "b"',
  ]);
});

Deno.test("explainConnection() names the connection's target and the root cause of the target's status", () => {
  for (const name of ["client-0.connection.0", "hello/client-0.connection"]) {
    const { lines, phase, fix } = explainConnection(
      findConnection(name, [state({ isAway: true })])!,
      [],
    );
    assert.deepEqual([phase, ...lines], [
      "lost",
      'client-0 uses web-0 on host "b", at 10.0.0.2:80',
      'web-0 is lost: host "b" is down',
    ]);
    assert.match(fix!, /^Start host "b"/);
  }
  const others = ["client-0", "client-0.port", "other/client-0.connection.0"];
  assert.deepEqual(
    others.map((name) => findConnection(name, [state({})])),
    others.map(() => undefined),
  );
});

Deno.test("explain() reports the failed relationship of a pending instance", () => {
  const failing = state({ connection: { phase: "failed", why: "web-0 reserves no port" } });
  (failing.observed.get("a")!.items as unknown[]).shift();
  const { lines, fix } = explain(findSubject("hello/client-0", [failing]), []);
  assert.deepEqual([lines.at(-1), String(fix)], [
    'Its requirement "connection" targets web-0: web-0 reserves no port',
    "Correct the template, and deploy it again",
  ]);
});

Deno.test("explain() reports an unready dependency of a ready instance", () => {
  const linesOf = (parts: Parameters<typeof state>[0]) =>
    explain(findSubject("hello/client-0", [state(parts)]), []).lines;
  assert.deepEqual(linesOf({}), ["client-0 is ready"]);
  assert.deepEqual(linesOf({ isAway: true }), [
    "client-0 is ready",
    'Its requirement "connection" targets web-0',
    'web-0 is lost: host "b" is down',
  ]);
});

Deno.test("explainConnection() does not suggest another host for a port whose program has local data", () => {
  const lost = state({ isAway: true });
  const port = instance("http-0", "b");
  (lost.instances as Instance[]).push(port);
  Object.assign(lost.observed.get("b")!, {
    holds: [{ directory: { id: "site-0" }, users: ["web-0"] }],
  });
  const { lines, fix } = explainConnection(findConnection("web-0.port.0", [lost])!, []);
  assert.equal(lines[1], 'http-0 is lost: host "b", which has the data of web-0, is down');
  assert.match(String(fix), /^Start host "b": web-0 then resumes/);
});

Deno.test("findSubject() suggests `connection list` for an unknown name that looks like a connection", () => {
  assert.throws(
    () => findSubject("hello/client-0.watch.7", [state({})]),
    ({ problem }) => problem.fix.includes("connection list -o wide"),
  );
});
