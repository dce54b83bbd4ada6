import assert from "node:assert/strict";
import { jsonToClout } from "../../clout/mod.ts";
import { host, plan } from "../_shop.ts";
import { unsupportedOperationWarnings } from "./unsupported_operations.ts";

const profile = "org.khutulun:1.0::";
const none: string[] = [];
const runs = { types: none, operations: { create: { implementation: { primary: "create.sh" } } } };
const declares = { types: none, operations: { create: {} } };
const isRun = { ...runs, types: [`${profile}Lifecycle.Standard`] };

function node(name: string, interfaces: Record<string, typeof runs | typeof declares>) {
  return { id: name, name, index: 0, count: 1, types: [`${profile}Process`], interfaces };
}

Deno.test("a plan warns about unsupported workflows and triggers, and about scripts that do not run automatically", () => {
  const clout = jsonToClout({
    format: 1,
    vertexes: [
      node("db", { standard: runs }),
      node("web", { standard: declares }),
      node("client", { standard: isRun }),
    ],
    workflows: [
      { name: "backup", steps: [] },
      { name: "outside", implementation: "run.sh" },
      {
        name: "whole",
        outputs: ["url"],
        steps: [{
          name: "all",
          target: "db",
          activities: [{ kind: "delegate", name: "deploy" }, { kind: "delegate", name: "backup" }],
          source: { file: "shop.yaml", line: 7, column: 1 },
        }],
      },
    ],
    policies: [{
      name: "grow",
      types: ["org.khutulun:1.0::Scattering"],
      targets: ["web"],
      triggers: [
        { name: "busy", event: "load", action: [] },
        { name: "up", event: "standard.ready", action: [] },
      ],
    }],
  });
  const { problems } = plan(clout, [host("a")]);
  assert.deepEqual(problems.map(({ code, severity, what }) => `${code} ${severity}: ${what}`), [
    `PLAN_NEVER_RUN warning: Operation "db.standard.create" does not run automatically`,
    `PLAN_NEVER_RUN warning: Workflow "outside" cannot run`,
    `PLAN_NEVER_RUN warning: Output "url" of workflow "whole" will never set an attribute`,
    `PLAN_NEVER_RUN warning: Step "all" of workflow "whole" cannot run`,
    `PLAN_NEVER_RUN warning: Trigger "grow.busy" will never run`,
  ]);
  assert.equal(problems[3].where?.position?.line, 7);
});

Deno.test("a plan warns about script outputs whose attribute mapping is unsupported", () => {
  const create = {
    implementation: { primary: "create.sh" },
    mapped: ["id", "size"],
    sets: { size: { path: ["size"], type: "integer" } },
  };
  const standard = { types: isRun.types, operations: { create } };
  const clout = jsonToClout({ format: 1, vertexes: [node("db", { standard })] });
  const { problems } = plan(clout, [host("a")]);
  assert.deepEqual(problems.map(({ severity, what }) => `${severity}: ${what}`), [
    `warning: Output "db.standard.create.id" will never set an attribute`,
  ]);
});

Deno.test("a plan warns about the scripts of nodes and relationships that have no instance", () => {
  const scripts = (file: string) => ({
    configure: {
      types: [`${profile}Relationship.Configure`],
      operations: { add_source: { implementation: { primary: file } }, add_target: {} },
    },
  });
  const vertex = (id: string, type: string, edges: Record<string, string>, more = {}) => ({
    ...node(id, {}),
    types: [profile + type],
    edges: Object.entries(edges).map(([target, file]) => (
      { name: target, index: 0, types: none, target, capability: "c", interfaces: scripts(file) }
    )),
    ...more,
  });
  const substitution = { template: "store.yaml" };
  const clout = jsonToClout({
    format: 1,
    vertexes: [
      vertex("db", "Process", {}),
      vertex("cache", "Process", {}),
      vertex("web", "Process", { db: "it.sh", far: "it.sh", tls: "it.sh" }),
      vertex("far", "Elsewhere", { db: "it.sh" }),
      vertex("tls", "Certificate", {}),
      vertex("unused", "Package", { db: "it.sh" }, { metadata: { "khutulun.follows": "host" } }),
      vertex("store", "Process", { db: "outer.sh", cache: "type.sh" }, {
        substitution,
        interfaces: { standard: isRun },
      }),
      vertex("store.server", "Process", { db: "inner.sh", cache: "type.sh" }),
    ],
  });
  assert.deepEqual(unsupportedOperationWarnings(clout).map(({ what, why }) => `${what}: ${why}`), [
    `Operations "web.far.configure.add_source", "far.db.configure.add_source" will never run: Node "far" belongs to another service, and scripts need an instance at both ends`,
    `Operation "web.tls.configure.add_source" will never run: Node "tls" is a certificate, which has no instances`,
    `Operation "unused.db.configure.add_source" will never run: Node "unused" has no instances, because no node requires it`,
    `Operations "store.standard.create", "store.db.configure.add_source" will never run: Node "store" is substituted, so only the scripts of the substituting template run`,
  ]);
});
