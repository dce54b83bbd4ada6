/** Tests of importing the TOSCA community's Simple Profile 2.0. */
import { deepEqual } from "node:assert/strict";
import { compile, findProfiles, memoryFiles } from "../../core/tosca/mod.ts";
import { readTree } from "./files.ts";

const root = new URL("../..", import.meta.url).pathname;
const url = "https://raw.githubusercontent.com/oasis-open/tosca-community-contributions/" +
  "refs/heads/master/profiles/org/oasis-open/simple/2.0/profile.yaml";

async function compileWith(text: string) {
  return await compile({
    files: memoryFiles(new Map([["service.yaml", text]])),
    entry: "service.yaml",
    profiles: findProfiles(await readTree(`${root}/profiles`), { prefix: "profiles/" }),
  });
}

Deno.test("the Simple Profile can be imported by name and by URL", async () => {
  const names = ["org.oasis-open.simple:2.0", "org.oasis-open.tosca.simple:2.0"];
  for (const each of [...names.map((name) => `profile: ${name}`), `url: ${url}`]) {
    const { value, problems } = await compileWith(`tosca_definitions_version: tosca_2_0
imports: [ { ${each} } ]
service_template:
  inputs: { memory: { type: scalar-unit.size, default: 1 GB } }
  node_templates:
    server: { type: Compute, capabilities: { host: { properties: { mem_size: { $get_input: memory } } } } }
    web: { type: WebServer, requirements: [ { host: server } ] }
`);
    deepEqual(problems, []);
    deepEqual(value!.vertexes.get("web")!.edges.map(({ target }) => target), ["server"]);
  }
});

Deno.test("both names of the Simple Profile import the same types", async () => {
  const { value, problems } = await compileWith(`tosca_definitions_version: tosca_2_0
imports:
- { profile: org.oasis-open.simple:2.0, namespace: one }
- { profile: org.oasis-open.tosca.simple:2.0, namespace: other }
service_template:
  node_templates:
    server: { type: one:Compute }
    second: { type: other:Compute }
    web: { type: other:WebServer, requirements: [ { host: server } ] }
`);
  deepEqual(problems, []);
  deepEqual(value!.vertexes.get("second")!.types, value!.vertexes.get("server")!.types);
});

Deno.test("a derived type may redefine members that its parent has in addition to the Simple Profile", async () => {
  const { value, problems } = await compileWith(`tosca_definitions_version: tosca_2_0
imports: [ { profile: org.oasis-open.simple:2.0 } ]
node_types:
  Mine:
    derived_from: SoftwareComponent
    properties: { address: { type: integer, default: 7 }, outputs: { type: string, default: none } }
    attributes: { host: { type: integer } }
    capabilities: { plug: { type: Endpoint } }
    requirements: [ { connection: { capability: Endpoint, relationship: ConnectsTo, count_range: [ 0, 1 ] } } ]
service_template:
  node_templates:
    one: { type: Mine }
    two: { type: Mine, requirements: [ { connection: one } ] }
`);
  deepEqual(problems, []);
  deepEqual(value!.vertexes.get("two")!.edges.map(({ types }) => types[0]), [
    "org.oasis-open.simple:2.0::ConnectsTo",
  ]);
});

Deno.test("a script's output is mapped to the node attribute that the template names", async () => {
  const { value, problems } = await compileWith(`tosca_definitions_version: tosca_2_0
imports: [ { profile: org.oasis-open.simple:2.0 } ]
node_types: { Site: { derived_from: WebServer, attributes: { url: { type: string } } } }
service_template:
  node_templates:
    site:
      type: Site
      artifacts: { setup: { type: File, file: service.yaml } }
      interfaces:
        Standard: { operations: { start: { implementation: setup, outputs: { found: [ SELF, url ] } } } }
`);
  deepEqual(problems, []);
  const start = value!.vertexes.get("site")!.interfaces.get("Standard")!.operations.get("start")!;
  deepEqual(start.sets, new Map([["found", { path: ["url"], type: "string" }]]));
});
