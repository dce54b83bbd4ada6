/** The profile `org.khutulun:1.1` derives from 1.0, and hides the 1.0 types of the same names. */
import { deepEqual } from "node:assert/strict";
import { formatProblem } from "../../core/base/mod.ts";
import { compile, findProfiles, memoryFiles } from "../../core/tosca/mod.ts";
import { readBuiltInProfiles } from "../../scripts/docs/reference/built_in_profiles.ts";

const profiles = [...readBuiltInProfiles()].flatMap(([name, files]) =>
  findProfiles(files, { prefix: `${name}/` })
);

const olderTypes = `tosca_definitions_version: tosca_2_0
imports: [ { profile: org.khutulun:1.0 } ]
node_types:
  Web: { derived_from: Process }
`;

/** Compiles a template, and returns the first two types of each node. */
async function typesOf(imports: string, nodes: string, types = ""): Promise<string[]> {
  const text = `tosca_definitions_version: tosca_2_0
imports: [ ${imports} ]
${types}
service_template:
  node_templates: { ${nodes} }
`;
  const files = memoryFiles(new Map([["service.yaml", text], ["older.yaml", olderTypes]]));
  const { value, problems } = await compile({ files, entry: "service.yaml", profiles });
  deepEqual(problems.map((each) => formatProblem(each)), []);
  return [...value!.vertexes.values()].map(({ types }) =>
    types.slice(0, 2).join(" ").replaceAll("org.khutulun:", "")
  );
}

const current = "{ profile: org.khutulun:1.1 }";

Deno.test("1.1 offers every type and function of 1.0 under the same name", async () => {
  const nodes = `app: { type: Process, properties: { command: [ app, { $text: [ 1 ] } ] },
    requirements: [ { port: http }, { directory: data } ] },
    http: { type: Port }, data: { type: Directory }, pod: { type: Pod },
    box: { type: Container, properties: { image: a, service_user: true }, requirements: [ { pod: pod } ] }`;
  deepEqual((await typesOf(current, nodes)).sort(), [
    "1.0::Port",
    "1.1::Container 1.0::Container",
    "1.1::Directory 1.0::Directory",
    "1.1::Pod 1.0::Pod",
    "1.1::Process 1.0::Process",
  ]);
});

Deno.test("beside types that import 1.0, a short name means 1.1 in either import order", async () => {
  const nodes = `app: { type: Process, properties: { command: [ a ] } },
    web: { type: Web, properties: { command: [ a ] } }`;
  for (const imports of [`${current}, older.yaml`, `older.yaml, ${current}`]) {
    deepEqual(await typesOf(imports, nodes), ["1.1::Process 1.0::Process", "Web 1.0::Process"]);
  }
});

Deno.test("a template's own Container type still takes priority after the import changes to 1.1", async () => {
  const types = "node_types: { Container: { derived_from: Workload } }";
  deepEqual(await typesOf(current, "box: { type: Container }", types), ["Container 1.0::Workload"]);
});
