import assert from "node:assert/strict";
import { jsonToClout, jsonToValue } from "../../clout/mod.ts";
import { bindCalls } from "./bind_calls.ts";
import { evaluateValue } from "./runtime.ts";

const clout = jsonToClout({
  format: 1,
  tellsOwn: true,
  vertexes: [0, 1].map((index) => ({
    ...{ id: `web[${index}]`, name: "web", index, count: 2, types: ["Web"] },
    edges: [{ name: "uses", index: 0, target: "db", capability: "sql", types: ["Uses"] }],
  })).concat({ id: "db", name: "db", index: 0, count: 1, types: ["Db"], edges: [] }),
});

/** Binds a value and returns the location that it reads, or the reason why binding failed. */
function bound(value: Parameters<typeof jsonToValue>[0], self?: string): string {
  const inputs = new Map([["to", jsonToValue({ path: "/srv" })]]);
  const place = { clout, inputs, ...(self && { self: clout.vertexes.get(self) }) };
  const found = bindCalls(jsonToValue(value), place);
  if (!("value" in found)) return "problem" in found ? found.problem : found.waitsFor;
  const read: string[] = [];
  const result = evaluateValue(found.value, {
    read({ path: { vertex, edge, capability }, name }) {
      read.push([vertex, edge?.name ?? capability, name].filter(Boolean).join(" "));
      return name;
    },
  });
  return read.length > 0 ? read.join(", ") : JSON.stringify("value" in result && result.value);
}

Deno.test("bindCalls() resolves TOSCA Paths to vertexes of the Clout", () => {
  assert.equal(bound({ $get_attribute: ["SELF", "port"] }, "web[1]"), "web[1] port");
  assert.equal(bound({ $get_property: ["web", 1, "port"] }), "web[1] port");
  const toTarget = ["SELF", "RELATIONSHIP", "uses", "TARGET", "port"];
  assert.equal(bound({ $get_attribute: toTarget }, "web[0]"), "db port");
  assert.equal(
    bound({ $get_attribute: ["SELF", "RELATIONSHIP", "uses", "port"] }, "web[0]"),
    "web[0] uses port",
  );
  assert.equal(bound({ $get_property: ["db", "CAPABILITY", "sql", "port"] }), "db sql port");
  assert.equal(bound({ $get_attribute: ["web", "ALL", "port"] }), "web[0] port, web[1] port");
  const users = ["db", "CAPABILITY", "sql", "RELATIONSHIP", 1, "SOURCE", "port"];
  assert.equal(bound({ $get_attribute: users }), "web[1] port");
});

Deno.test("bindCalls() substitutes inputs and node indexes, including inside other calls", () => {
  assert.equal(bound({ $get_input: ["to", "path"] }), '"/srv"');
  assert.equal(bound({ $equal: [{ $node_index: [] }, 1] }, "web[1]"), "true");
});

Deno.test("bindCalls() reports unknown inputs, a missing SELF and paths that match no node", () => {
  assert.equal(bound({ $get_input: ["from"] }), 'the input "from" has no value');
  assert.match(bound({ $get_attribute: ["SELF", "port"] }), /SELF is not available here/);
  assert.match(bound({ $get_attribute: ["nobody", "port"] }), /matches no node or relationship/);
});
