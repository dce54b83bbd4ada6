import assert from "node:assert/strict";
import { checkFile, importsOf } from "./check_arrows.ts";
import { innerRooms, rooms } from "./rooms.ts";

function check(path: string, text: string, expected: RegExp | undefined): void {
  const messages = checkFile(path, text).map((finding) => finding.message);
  if (expected === undefined) assert.deepEqual(messages, []);
  else assert.match(messages.join("\n"), expected);
}

Deno.test("checkFile() lets arrows point up the table", () => {
  check("core/clout/model.ts", `import { Float } from "../base/mod.ts";`, undefined);
  check("core/clout/model.ts", `import type { X } from "./value.ts";`, undefined);
});

Deno.test("checkFile() names an arrow that was turned round", () => {
  check("core/base/problem.ts", `import { Clout } from "../clout/mod.ts";`, /"base" → "clout"/);
  check("core/api/server.ts", `const x = await import("../store/mod.ts");`, /"api" → "store"/);
  check("core/plan/place.ts", `export { x } from "../agent/mod.ts";`, /"plan" → "agent"/);
});

Deno.test("checkFile() names an arrow that was turned round between rooms inside of one", () => {
  const [plan, items] = ["core/agent/engine/host_plan/x.ts", "core/agent/services/items/x.ts"];
  check(plan, `import { x } from "../items/items.ts";`, undefined);
  check(items, `import { x } from "../host_plan/x.ts";`, /"agent\/items" → "agent\/host_plan"/);
  check("core/tosca/read/x.ts", `import { x } from "../nodes/x.ts";`, /"tosca\/nodes"/);
  check(items, `import { x } from "../create_agent.ts";`, /none imports it/);
  check("core/agent/create_agent.ts", `import { x } from "./items/items.ts";`, undefined);
  check("core/agent/new/x.ts", `import { x } from "../items/items.ts";`, /no room/);
});

Deno.test("rooms build on each other: each may import only those before it", () => {
  for (const table of [rooms, ...Object.values(innerRooms)]) {
    const before: string[] = [];
    for (const [room, others] of Object.entries(table)) {
      for (const each of others) assert(before.includes(each), `"${room}" imports "${each}"`);
      before.push(room);
    }
  }
});

Deno.test("checkFile() wants other rooms entered by their door", () => {
  check("core/clout/model.ts", `import { Float } from "../base/float.ts";`, /mod\.ts/);
});

Deno.test("checkFile() keeps private files in their folder and packages in their room", () => {
  check("core/tosca/resolve/x.ts", `import { x } from "../read/_names.ts";`, /private/);
  check("core/agent/x.ts", `import { parse } from "yaml";`, /belongs to room "yaml"/);
  check("core/agent/x.ts", `import { z } from "npm:zod@1";`, /deno\.json/);
});

Deno.test("checkFile() lets main.ts alone import what is wired", () => {
  check("main.ts", `await import("./wiring/tls.ts");`, undefined);
  check("core/wiring/tls.ts", `import { x } from "./contexts.ts";`, undefined);
  check("scripts/dev.ts", `import { x } from "../core/wiring/tls.ts";`, /only main\.ts/);
});

Deno.test("checkFile() finds what the executable would not have", () => {
  check("core/cli/routes.ts", `await import("./commands/plugin_test.ts");`, /has no tests/);
});

Deno.test("checkFile() leaves tests alone", () => {
  check("core/base/problem_test.ts", `import { Clout } from "../clout/mod.ts";`, undefined);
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
