import * as fc from "fast-check";
import assert from "node:assert/strict";
import { Float } from "../../../base/mod.ts";
import { Call, Scalar, type Value } from "../../../clout/mod.ts";
import { evaluateAll, jsonToValue, valueToJson } from "./values.ts";

Deno.test("valueToJson() converts values to plain JSON", () => {
  assert.equal(valueToJson(7n), 7);
  assert.equal(valueToJson(2n ** 60n), "1152921504606846976");
  assert.equal(valueToJson(new Float(1.5)), 1.5);
  assert.equal(valueToJson(new Scalar(new Float(0.5), "s")), "0.5 s");
  assert.deepEqual(valueToJson(new Map<string, Value>([["a", [1n, "b", null, true]]])), {
    a: [1, "b", null, true],
  });
});

Deno.test("jsonToValue() and valueToJson() round-trip", async () => {
  await fc.assert(fc.property(fc.jsonValue(), (json) => {
    const plain = JSON.parse(JSON.stringify(json));
    assert.deepEqual(valueToJson(jsonToValue(plain)), plain);
  }));
});

Deno.test("evaluateAll() lists unknown and invalid values separately from known values", () => {
  const call = (name: string) => new Call(name, []);
  const values = new Map<string, Value>([["a", 1n], ["b", call("wait")], ["c", call("wrong")]]);
  const known = evaluateAll(values, (value) => {
    if (!(value instanceof Call)) return { value };
    return value.name === "wait" ? { waitsFor: "the port" } : { problem: "no such function" };
  });
  assert.deepEqual(known.json, { a: 1 });
  assert.deepEqual([...known.waits], [["b", "the port"]]);
  assert.deepEqual([...known.problems], [["c", "no such function"]]);
});

Deno.test("evaluateAll() returns the known parts of a partially known value", () => {
  const port = new Call("port", []);
  const nested = new Map<string, Value>([["port", port], ["args", ["-p", port]]]);
  const evaluate = (value: Value) =>
    value === 1n || typeof value === "string" ? { value } : { waitsFor: "the port" };
  const { json, parts, waits } = evaluateAll(
    new Map<string, Value>([["command", ["web", "--port", port]], ["more", nested], ["all", port]]),
    evaluate,
  );
  assert.deepEqual(json, {});
  assert.deepEqual(parts, { command: ["web", "--port", ""], more: { args: ["-p", ""] } });
  assert.deepEqual([...waits.keys()], ["command", "more", "all"]);
});
