import { deepEqual } from "node:assert/strict";
import { memoryFiles } from "../resolve/source_files.ts";
import { describeInputs } from "./inputs.ts";

const template = `
tosca_definitions_version: tosca_2_0
data_types:
  Size: { derived_from: string, validation: { $valid_values: [ $value, [ small, large ] ] } }
service_template:
  inputs:
    size: { type: Size, default: small, description: How large it is. }
    copies: { type: integer, validation: { $in_range: [ $value, [ 1, 9 ] ] } }
    level: { type: integer, default: 2, validation: { $valid_values: [ $value, [ 1, 2, 3 ] ] } }
    names: { type: list, entry_schema: string, required: false }
`;

Deno.test("describeInputs() describes the type and constraints of each input, in source order", async () => {
  const files = memoryFiles(new Map([["service.yaml", template]]));
  deepEqual(await describeInputs({ files, entry: "service.yaml", profiles: [] }), [
    {
      name: "size",
      type: "Size",
      description: "How large it is.",
      required: false,
      default: "small",
      constraints: ["one of small, large"],
      allowed: ["small", "large"],
    },
    {
      name: "copies",
      type: "integer",
      required: true,
      constraints: ["{ $in_range: [ $value, [ 1, 9 ] ] }"],
    },
    {
      name: "level",
      type: "integer",
      required: false,
      default: 2,
      constraints: ["one of 1, 2, 3"],
      allowed: [1, 2, 3],
    },
    { name: "names", type: "list of string", required: false, constraints: [] },
  ]);
});

Deno.test("describeInputs() returns no inputs for a file that does not parse", async () => {
  const files = memoryFiles(new Map([["service.yaml", "a: [\n"]]));
  deepEqual(await describeInputs({ files, entry: "service.yaml", profiles: [] }), []);
});
