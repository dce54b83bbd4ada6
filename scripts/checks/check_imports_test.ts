import assert from "node:assert/strict";
import { checkFile, importsOf } from "./check_imports.ts";
import { findCycles } from "./import_cycles.ts";
import { modules, submodules } from "./import_rules.ts";

function check(path: string, specifier: string, expected?: RegExp): void {
  const messages = checkFile(path, `import { x } from "${specifier}";`).map((each) => each.message);
  if (expected === undefined) assert.deepEqual(messages, []);
  else assert.match(messages.join("\n"), expected);
}

Deno.test("checkFile() allows only the imports between modules that the rules list", () => {
  check("core/clout/model.ts", "../base/mod.ts");
  check("core/clout/model.ts", "./value.ts");
  check("core/base/problem.ts", "../clout/mod.ts", /"base" may not import "clout"/);
  check("core/plan/x.ts", "../agent/mod.ts", /"plan" may not import "agent"/);
  check("core/plan/x.ts", "../../scripts/x.ts", /outside core/);
  check("core/unlisted/x.ts", "./y.ts", /add the module "unlisted"/);
});

Deno.test("checkFile() rejects an import of a feature by the agent's engine", () => {
  const engine = "core/agent/engine/reconcile/x.ts";
  check(engine, "../../services/items/x.ts");
  check(
    engine,
    "../../features/data/x.ts",
    /"agent\/engine" may not import "agent\/features\/data"/,
  );
  check("core/agent/features/data/x.ts", "../../engine/deploy/x.ts");
});

Deno.test("checkFile() applies the rules for subfolders of a module", () => {
  check("core/tosca/read/x.ts", "../nodes/x.ts", /"tosca\/nodes"/);
  check("core/agent/engine/x.ts", "../create_agent.ts", /directly in core\/agent/);
  check("core/agent/create_agent.ts", "./features/data/mod.ts");
  check("core/agent/features/unlisted/x.ts", "../../engine/x.ts", /add the folder/);
});

Deno.test("the import rules have no cycle: each module imports only modules listed before it", () => {
  for (const table of [modules, ...Object.values(submodules)]) {
    const earlier: string[] = [];
    for (const [name, allowed] of Object.entries(table)) {
      for (const each of allowed) assert(earlier.includes(each), `"${name}" imports "${each}"`);
      earlier.push(name);
    }
  }
});

Deno.test("checkFile() requires that another module is imported through its mod.ts", () => {
  check("core/clout/model.ts", "../base/float.ts", /mod\.ts/);
  check("core/cli/x.ts", "../yaml/lazy.ts");
  check("core/cli/x.ts", "../base/lazy.ts", /mod\.ts/);
  check("main.ts", "./core/platform/http/mod.ts");
  check("main.ts", "./core/platform/http/connect.ts", /mod\.ts/);
});

Deno.test("checkFile() rejects private files of other folders, and packages of other modules", () => {
  check("core/tosca/resolve/x.ts", "../read/_names.ts", /private/);
  check("core/agent/x.ts", "yaml", /only yaml may import "yaml"/);
  check("core/agent/x.ts", "npm:zod@1", /deno\.json/);
});

Deno.test("checkFile() allows only main.ts to import core/wiring/", () => {
  check("main.ts", "./core/wiring/tls.ts");
  check("core/wiring/tls.ts", "./contexts.ts");
  check("scripts/dev/dev.ts", "../../core/wiring/tls.ts", /only main\.ts/);
});

Deno.test("checkFile() rejects an import of a test file, and does not check test files", () => {
  check("core/cli/routes.ts", "./commands/plugin_test.ts", /test files/);
  check("core/base/problem_test.ts", "../clout/mod.ts");
});

Deno.test("findCycles() reports a cycle, and accepts two paths to the same file", () => {
  const graph = (edges: Record<string, string[]>) => new Map(Object.entries(edges));
  assert.deepEqual(findCycles(graph({ a: ["b", "c"], b: ["d"], c: ["d"] })), []);
  assert.deepEqual(findCycles(graph({ a: ["b"], b: ["c"], c: ["b"] })), [["b", "c", "b"]]);
});

Deno.test("importsOf() finds static, bare, dynamic and multi-line imports", () => {
  const text =
    `import "a";\nimport {\n  b,\n} from "b";\nexport { c } from "c";\nawait import("d");`;
  assert.deepEqual([...importsOf(text)], [
    { specifier: "a", line: 1 },
    { specifier: "b", line: 4 },
    { specifier: "c", line: 5 },
    { specifier: "d", line: 6 },
  ]);
});
