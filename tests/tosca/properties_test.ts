import { deepEqual, equal } from "node:assert/strict";
import * as fc from "fast-check";
import { difference, readClout, writeClout } from "../../core/clout/mod.ts";
import { compile, findProfiles, memoryFiles } from "../../core/tosca/mod.ts";
import { testSize } from "../support/test_size.ts";
import { folderFiles, readTree } from "./files.ts";
import { isEmptyDifference } from "../support/empty_difference.ts";

const root = new URL("../..", import.meta.url).pathname;

interface Generated {
  readonly types: readonly string[];
  readonly templates: readonly string[];
}

const header = `tosca_definitions_version: tosca_2_0
capability_types: { Host: { properties: { slots: { type: integer, default: 3 } } } }
relationship_types: { On: {} }
node_types:
`;

/**
 * Generates services of a few node templates with counts, allocations, values and relationships to earlier templates.
 */
const services: fc.Arbitrary<Generated> = fc.array(
  fc.record({
    count: fc.integer({ min: 0, max: 3 }),
    value: fc.oneof(fc.integer(), fc.string({ maxLength: 6 }), fc.boolean()),
    target: fc.nat(5),
    slots: fc.integer({ min: 0, max: 2 }),
  }),
  { minLength: 1, maxLength: 6 },
).map((drawn) => ({
  types: [
    "  Any: { properties: { p: { type: string, default: x } }, capabilities: { host: Host }, requirements: [ on: { capability: Host, relationship: On } ] }",
  ],
  templates: drawn.map(({ count, value, target, slots }, index) => {
    const on = index === 0
      ? ""
      : `, requirements: [ on: { node: t${
        target % index
      }, optional: true, allocation: { slots: ${slots} } } ]`;
    return `    t${index}: { type: Any, count: ${count}, properties: { p: ${
      JSON.stringify(String(value))
    } }${on} }`;
  }),
}));

function textOf({ types, templates }: Generated): string {
  return `${header}${types.join("\n")}\nservice_template:\n  node_templates:\n${
    templates.join("\n")
  }\n`;
}

async function compiled(text: string) {
  const files = memoryFiles(new Map([["main.yaml", text.replaceAll("\\u0024", "$$")]]));
  return await compile({ files, entry: "main.yaml", profiles: [] });
}

Deno.test("a compiled Clout survives a serialisation round trip, and recompiling produces identical bytes", async () => {
  await fc.assert(
    fc.property(services, async (drawn) => {
      const { value: clout } = await compiled(textOf(drawn));
      if (!clout) return; // A generated string may start with `$` and be rejected as a function call.
      const written = writeClout(clout);
      const read = readClout(written);
      equal(writeClout(read), written);
      equal(isEmptyDifference(difference(clout, read)), true);
      equal(writeClout((await compiled(textOf(drawn))).value!), written);
    }),
    { numRuns: 150 },
  );
});

Deno.test("compiling the example repeatedly produces identical bytes", async () => {
  const options = {
    files: folderFiles(`${root}/examples/hello-world`),
    entry: "hello-world.yaml",
    profiles: findProfiles(await readTree(`${root}/profiles`), { prefix: "profiles/" }),
  };
  const seen = new Set<string>();
  const runs = testSize({ sample: 20, full: 1_000 });
  for (let run = 0; run < runs; run++) seen.add(writeClout((await compile(options)).value!));
  equal(seen.size, 1);
});

Deno.test("the order of keynames and types does not affect the compiled graph", async () => {
  const one = `tosca_definitions_version: tosca_2_0
node_types:
  A: { properties: { p: { type: integer, default: 1 }, q: { type: string, default: x } } }
  B: { derived_from: A }
service_template:
  inputs: { i: { type: integer, default: 2 } }
  node_templates:
    b: { type: B, properties: { p: { $get_input: i } } }
`;
  const other = `tosca_definitions_version: tosca_2_0
service_template:
  node_templates:
    b: { properties: { p: { $get_input: i } }, type: B }
  inputs: { i: { default: 2, type: integer } }
node_types:
  B: { derived_from: A }
  A: { properties: { p: { default: 1, type: integer }, q: { default: x, type: string } } }
`;
  const [a, b] = [await compiled(one), await compiled(other)];
  deepEqual([a.problems, b.problems], [[], []]);
  equal(isEmptyDifference(difference(a.value!, b.value!)), true);
});
