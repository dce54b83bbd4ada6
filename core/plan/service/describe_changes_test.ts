import assert from "node:assert/strict";
import { type Clout, jsonToClout } from "../../clout/mod.ts";
import { host, plan } from "../_shop.ts";

function shop(login: string, mode: string): Clout {
  const types = ["org.khutulun:1.0::Process"];
  const operations = {
    create: { inputs: { LOGIN: login } },
    configure: { inputs: { LOGIN: login, MODE: mode } },
    delete: { inputs: { LOGIN: login } },
  };
  const interfaces = { standard: { types: [], operations } };
  const web = { id: "web", name: "web", index: 0, count: 1, types, interfaces };
  return jsonToClout({ format: 1, vertexes: [web] });
}

Deno.test("a plan names an input once if it changes for several operations", () => {
  const clout = shop("ann", "a");
  const before = { clout, instances: plan(clout, [host("a")]).instances };
  assert.deepEqual(plan(shop("ben", "b"), [host("a")], { before }).changes[0].reasons, [
    'interface "standard.inputs.LOGIN" changes from "ann" to "ben"',
    'interface "standard.operations.configure.inputs.MODE" changes from "a" to "b"',
  ]);
});
