import { deepEqual } from "node:assert/strict";
import { memoryFiles, validate } from "../../core/tosca/mod.ts";

Deno.test("the fix for a default of an inherited optional property or input suggests required: true", async () => {
  const text = `tosca_definitions_version: tosca_2_0
interface_types:
  I: { inputs: { a: { type: integer, required: false } } }
  J: { derived_from: I, inputs: { a: { type: integer, default: 1 } } }
node_types:
  A: { properties: { p: { type: integer, required: false } } }
  B: { derived_from: A, properties: { p: { default: 5 } } }
  C: { properties: { p: { type: integer, required: false, default: 5 } } }
`;
  const files = memoryFiles(new Map([["service.yaml", text]]));
  const { problems } = await validate({ files, entry: "service.yaml" });
  deepEqual(problems.map(({ fix }) => fix?.match(/required: \w+/)?.[0]), [
    "required: true",
    "required: true",
    "required: false",
  ]);
});

Deno.test("SELF in a default is the relationship in a relationship type, and the node in a node type", async () => {
  const read = (path: string) =>
    `{ type: string, default: { $get_attribute: [ SELF, ${path}, x ] } }`;
  const text = `tosca_definitions_version: tosca_2_0
interface_types:
  I: { operations: { o: { inputs: { a: ${read("SOURCE")} } } } }
  J: { operations: { o: {} } }
relationship_types:
  R:
    properties: { p: ${read("CAPABILITY")} }
    interfaces:
      i: { type: I, inputs: { b: ${read("TARGET")} }, operations: { o: { inputs: { c: ${
    read("TARGET")
  } } } } }
node_types:
  A: { interfaces: { j: { type: J, operations: { o: { inputs: { c: ${read("TARGET")} } } } } } }
`;
  const files = memoryFiles(new Map([["service.yaml", text]]));
  const { problems } = await validate({ files, entry: "service.yaml" });
  deepEqual(problems.map(({ code, where }) => [code, where!.position!.line]), [["TOSCA_PATH", 11]]);
});
