/** Tests that syntax from earlier TOSCA versions is identified as such and that the fix shows the TOSCA 2.0 syntax. */
import { match, ok } from "node:assert/strict";
import { formatProblem } from "../../core/base/mod.ts";
import { compile, memoryFiles } from "../../core/tosca/mod.ts";

const types = `capability_types: { C: {} }
relationship_types: { R: {} }
interface_types: { I: { operations: { go: {} } } }
node_types:
  N:
    properties: { p: { type: integer, default: 1 } }
    capabilities: { c: C }
    interfaces: { i: { type: I } }
    requirements: [ r: { capability: C, relationship: R } ]
`;

function service(node: string, rest = ""): string {
  return `${types}service_template:
  inputs: { x: { type: integer, default: 1 } }
  node_templates: { b: { type: N }, a: { type: N, ${node} } }
  ${rest}`;
}

const validation = (text: string): string =>
  `data_types: { D: { derived_from: integer, validation: ${text} } }`;
const mappings = (text: string): string =>
  service("", `substitution_mappings: { node_type: N, ${text} }`);

const forms: readonly (readonly [text: string, fix: RegExp])[] = [
  ["imports: [ common: c.yaml ]", /"- url: c\.yaml".*"namespace: common"/],
  ["imports: [ common: { file: c.yaml } ]", /"- url: c\.yaml"/],
  ["imports: [ { url: c.yaml, namespace: c } ]\nnode_types: { D: { derived_from: c.K } }", /c:K/],
  [validation("{ greater_or_equal: 1 }"), /\$greater_or_equal: \[ \$value/],
  [validation("[ greater_or_equal: 1, less_than: 9 ]"), /\$and/],
  [validation("{ in_range: [ 1, 2 ] }"), /\$less_or_equal/],
  [validation("{ schema: a }"), /data types/],
  [service("properties: { p: { get_operation_output: [ SELF, i, go, x ] } }"), /"outputs"/],
  [service("requirements: [ r: { node_filter: { properties: [ p: 1 ] } } ]"), /SELF, PROPERTY/],
  [service("requirements: [ r: { node_filter: { capabilities: [ c: {} ] } } ]"), /CAPABILITY/],
  [service("interfaces: { i: { go: go.sh } }"), /operations: \{ go/],
  ["interface_types: { I: { go: {} } }", /operations: \{ go/],
  ["service_template: { inputs: { x: { derived_from: integer } }, node_templates: {} }", /"type"/],
  [mappings("properties: { p: [ x ] }"), /PROPERTY: INPUT/],
  [mappings("properties: { p: { value: 1 } }"), /substitution_filter/],
  [mappings("substitution_filter: { properties: [ p: 1 ] }"), /boolean expression/],
  [
    service("", "workflows: { w: { steps: { s: { target: a, activities: [ i.go ] } } } }"),
    /call_operation: i\.go/,
  ],
];

Deno.test("compile() identifies syntax from earlier TOSCA versions and shows the 2.0 syntax", async () => {
  const head = "tosca_definitions_version: tosca_2_0\n";
  for (const [text, fix] of forms) {
    const files = memoryFiles(
      new Map([["main.yaml", head + text], ["c.yaml", `${head}node_types: { K: {} }`]]),
    );
    const { problems } = await compile({ files, entry: "main.yaml", profiles: [], inputs: {} });
    const found = problems.find(({ why }) => why?.includes("earlier TOSCA"));
    ok(found, [text, ...problems.map(formatProblem)].join("\n"));
    match(found.fix!, fix);
  }
});
