import { equal } from "node:assert/strict";
import type { Json } from "../../../../base/mod.ts";
import { jsonToClout } from "../../../../clout/mod.ts";
import type { Instance, RunTask } from "../../../../plan/mod.ts";
import { taskHostResolver } from "./task_hosts.ts";

const typed = (name: string) => `org.khutulun:1.0::${name}`;
const script = { inputs: {}, implementation: { primary: "admit.sh", dependencies: [] } };

const node = (id: string, edges: Json[] = []): Json => ({
  ...{ id, name: id, index: 0, count: 1, types: [typed("Process")], edges },
});

const clout = jsonToClout({
  format: 1,
  policies: [],
  outputs: {},
  vertexes: [
    node("web", [{
      ...{ name: "connection", index: 0, target: "db", capability: "feature" },
      types: [typed("Connection")],
      interfaces: {
        configure: {
          types: [typed("Relationship.Configure")],
          operations: { add_source: script, add_target: script },
        },
      },
    }]),
    node("db"),
  ],
});

const instance = (vertex: string, host: string) =>
  ({ id: `${vertex}-0`, vertex, index: 0, epoch: 1, host, want: "running" }) as Instance;

Deno.test("a relationship's task runs on the current host of the end that owns the script", () => {
  const hostOf = taskHostResolver(clout, [instance("web", "alpha"), instance("db", "bravo")]);
  const task = (name: string, link?: string) =>
    ({ id: name, does: "call", name, instance: "web-0", host: "charlie", link }) as RunTask;
  equal(hostOf(task("standard.start")), "alpha");
  equal(hostOf(task("configure.add_source", "web-0.connection.0")), "bravo");
  equal(hostOf(task("configure.add_target", "web-0.connection.0")), "alpha");
  equal(hostOf(task("configure.add_target", "web-0.other.0")), undefined);
});
