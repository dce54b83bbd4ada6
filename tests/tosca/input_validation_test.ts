import { deepEqual } from "node:assert/strict";
import { compile, memoryFiles } from "../../core/tosca/mod.ts";

const low = "low: { type: integer, validation: { $less_than: [$value, { $get_input: high }] } }";
const high = "high: { type: integer, default: 5 }";

Deno.test("the validation of an input reads other inputs in any order", async () => {
  for (const definitions of [[low, high], [high, low]]) {
    const text = `tosca_definitions_version: tosca_2_0
service_template:
  inputs: { ${definitions.join(", ")} }
  node_templates: {}
  outputs: { low: { value: { $get_input: low } } }
`;
    const lowOf = async (inputs) => {
      const files = memoryFiles(new Map([["service.yaml", text]]));
      const { value, problems } = await compile({
        files,
        entry: "service.yaml",
        profiles: [],
        inputs,
      });
      return value?.service.inputs.get("low") ?? problems.map(({ code }) => code);
    };
    deepEqual(
      [await lowOf({ low: 4 }), await lowOf({ low: 7, high: "8" }), await lowOf({ low: 7 })],
      [4n, 7n, ["TOSCA_VALIDATION"]],
    );
  }
});
