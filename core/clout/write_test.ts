import assert from "node:assert/strict";
import * as fc from "fast-check";
import { Float, ProblemError } from "../base/mod.ts";
import { arbitraryClout, arbitraryValue } from "./_arbitrary.ts";
import { jsonToClout, jsonToValue, readClout } from "./read.ts";
import { Call, Scalar, type Value } from "./value.ts";
import { cloutToJson, valueToJson, writeClout } from "./write.ts";

function check(value: Value, expected: string): void {
  assert.equal(JSON.stringify(valueToJson(value)), expected);
  assert.deepEqual(jsonToValue(JSON.parse(expected)), value);
}

Deno.test("valueToJson() distinguishes integers from floats and preserves values that JSON cannot represent", () => {
  check(1n, "1");
  check(new Float(1), `{"$.float":"1.0"}`);
  check(new Float(1.5), "1.5");
  check(new Float(Infinity), `{"$.float":".inf"}`);
  check(new Float(-0), `{"$.float":"-0.0"}`);
  check(9007199254740993n, `{"$.integer":"9007199254740993"}`);
  check(new Scalar(10n, "s"), `{"$.scalar":[10,"s"]}`);
  check(new Scalar(new Float(1), "GB"), `{"$.scalar":[{"$.float":"1.0"},"GB"]}`);
});

Deno.test("valueToJson() distinguishes function calls from map keys and strings that start with a dollar sign", () => {
  check("$get_input", `"$get_input"`);
  check(new Call("get_attribute", ["web", "pid"]), `{"$get_attribute":["web","pid"]}`);
  check(new Map([["$get_attribute", ["web"]]]), `{"$$get_attribute":["web"]}`);
  check(new Map([["$.float", "1.0"]]), `{"$$.float":"1.0"}`);
  check(new Map([["$$", null]]), `{"$$$":null}`);
});

Deno.test("valueToJson() preserves the order of a map with numeric keys", () => {
  const map = new Map<string, Value>([["10", 1n], ["2", 2n]]);
  check(map, `{"$.map":[["10",1],["2",2]]}`);
  assert.deepEqual([...(jsonToValue(valueToJson(map)) as Map<string, Value>).keys()], ["10", "2"]);
});

Deno.test("any Clout survives a round trip through writeClout() and readClout()", async () => {
  await fc.assert(fc.property(arbitraryClout(), (clout) => {
    assert.deepEqual(readClout(writeClout(clout)), clout);
    assert.equal(writeClout(readClout(writeClout(clout))), writeClout(clout));
  }));
});

Deno.test("any value survives a JSON round trip, including its map order", async () => {
  await fc.assert(fc.property(arbitraryValue(), (value) => {
    const again = jsonToValue(JSON.parse(JSON.stringify(valueToJson(value))));
    assert.deepEqual(again, value);
    assert.equal(JSON.stringify(valueToJson(again)), JSON.stringify(valueToJson(value)));
  }));
});

Deno.test("cloutToJson() omits source positions if withoutSources is set", async () => {
  await fc.assert(fc.property(arbitraryClout(), (clout) => {
    assert.doesNotMatch(JSON.stringify(cloutToJson(clout, { withoutSources: true })), /"source":/);
  }));
});

function checkRefused(text: string, expected: RegExp): void {
  assert.throws(() => readClout(text), (error) => {
    assert.ok(error instanceof ProblemError);
    assert.equal(error.problem.code, "CLOUT_FORMAT");
    assert.match(error.problem.what, expected);
    return true;
  });
}

Deno.test("readClout() reports the path of an invalid field", () => {
  checkRefused("nonsense", /not JSON/);
  checkRefused("[]", /not a map/);
  checkRefused(`{"format": 99}`, /format is 99/);
  checkRefused(
    `{"format": 1, "vertexes": [{"name": "web"}]}`,
    /"vertexes\[0\].id" is not a string/,
  );
  checkRefused(`{"format": 1, "inputs": {"a": {"$.float": []}}}`, /"inputs.a.\$.float"/);
  checkRefused(`{"format": 1, "inputs": {"a": {"$x": [], "y": 1}}}`, /"\$x" alone/);
  checkRefused(`{"format": 1, "vertexes": [{"id": "a", "name": "a", "index": 1.5}]}`, /an integer/);
});

Deno.test("jsonToClout() accepts an empty Clout", () => {
  assert.equal(jsonToClout({ format: 1 }).vertexes.size, 0);
});
