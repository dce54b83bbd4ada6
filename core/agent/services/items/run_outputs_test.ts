import assert from "node:assert/strict";
import type { Interface } from "../../../clout/mod.ts";
import { runStateOf, withRunOutputs } from "./run_outputs.ts";

const target = (type: string, ...path: string[]) => ({ path, type });
const admin: Interface = {
  types: ["Admin"],
  operations: new Map([["backup", {
    inputs: new Map(),
    sets: new Map([
      ["size", target("integer", "size")],
      ["place", target("string", "last", "place")],
    ]),
  }]]),
};
const vertex = { interfaces: new Map([["admin", admin]]) };

Deno.test("mapped outputs are converted to the types of their attributes", () => {
  const attributes = { pid: 1, outputs: { size: "12", place: "7", other: "x" } };
  assert.deepEqual(withRunOutputs(attributes, vertex, undefined), {
    ...attributes,
    size: 12,
    last: { place: "7" },
  });
  assert.deepEqual(withRunOutputs({ pid: 1 }, vertex, undefined), { pid: 1 });
});

Deno.test("a run's output applies until the instance's own scripts produce a different value", () => {
  const left = { epoch: 1, state: "saved", outputs: { size: { value: "9", over: "12" } } };
  const told = (own: string) => {
    const { outputs, size, state } = withRunOutputs({ outputs: { size: own } }, vertex, left);
    return [outputs, size, state];
  };
  assert.deepEqual(told("12"), [{ size: "9" }, 9, "saved"]);
  assert.deepEqual(told("9"), [{ size: "9" }, 9, "saved"], "it is there already");
  assert.deepEqual(told("13"), [{ size: "13" }, 13, "saved"]);
});

Deno.test("run state from another host or epoch does not apply to an instance", () => {
  const one = { epoch: 2, state: "saved" };
  const left = new Map([["alpha", { instances: { "db-0": one } }]]);
  assert.equal(runStateOf(left, { id: "db-0", host: "alpha", epoch: 2 }), one);
  assert.equal(runStateOf(left, { id: "db-0", host: "alpha", epoch: 3 }), undefined);
  assert.equal(runStateOf(left, { id: "db-0", host: "bravo", epoch: 2 }), undefined);
});
