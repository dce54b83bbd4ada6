import assert from "node:assert/strict";
import type { JsonObject } from "../../base/mod.ts";
import { graph, host, plan } from "../_shop.ts";
import { readControls } from "./control.ts";

function controlled(properties: JsonObject, { mesh = true } = {}) {
  const clout = graph({ web: {}, scaler: { properties: { mesh } } }, {
    scaling: { type: "Control", targets: ["scaler"], properties, line: 20 },
  });
  return { ...clout, service: { ...clout.service, inputs: new Map([["copies", 2n]]) } };
}

Deno.test("readControls() returns the inputs that a node's instances may change, and the minimum interval", () => {
  const rule = { policy: "scaling", templates: ["scaler"], inputs: ["copies"], services: [] };
  assert.deepEqual(readControls(controlled({ inputs: ["copies"], every: "30 s" })), [
    { ...rule, everyMs: 30_000 },
  ]);
  assert.deepEqual(readControls(controlled({ inputs: ["copies"] })), [{
    ...rule,
    everyMs: 10_000,
  }]);
  const sites = controlled({ services: ["site"], every: "30 s" });
  assert.deepEqual(readControls(sites), [
    { ...rule, inputs: [], services: ["site"], everyMs: 30_000 },
  ]);
  assert.deepEqual(readControls(controlled({})), [{ ...rule, inputs: [], everyMs: 10_000 }]);
});

Deno.test("planService() warns about parts of a Control policy that have no effect", () => {
  const told = (clout: ReturnType<typeof controlled>) =>
    plan(clout, [host("a")]).problems.filter(({ code }) => code === "PLAN_POLICY")
      .map(({ severity, what, fix }) => [severity, what, fix]);
  assert.deepEqual(told(controlled({ inputs: ["copies"] })), []);
  assert.deepEqual(told(controlled({ inputs: ["copie"] })), [[
    "warning",
    'Policy "scaling" names input "copie", which has no value',
    'Did you mean "copies"?',
  ]]);
  assert.deepEqual(told(controlled({ inputs: ["copies"] }, { mesh: false })), [[
    "warning",
    'Policy "scaling" has no effect on "scaler": it has no socket',
    'Set the property "mesh" of "scaler" to true; only processes and containers have it',
  ]]);
});
