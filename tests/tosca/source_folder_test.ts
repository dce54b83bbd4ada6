/** Tests the compiler's part of the artifact type SourceFolder. */
import { deepEqual, equal, match } from "node:assert/strict";
import { compile, findProfiles, memoryFiles } from "../../core/tosca/mod.ts";
import { readBuiltInProfiles } from "../../scripts/docs/reference/built_in_profiles.ts";

const profiles = [...readBuiltInProfiles()].flatMap(([name, files]) =>
  findProfiles(files, { prefix: `${name}/` })
);

function compiled(
  { type = "Process", source = "", more = "", properties = "", requirements = "" },
) {
  const text = `tosca_definitions_version: tosca_2_0
imports: [ { profile: org.khutulun:1.1 } ]
service_template:
  node_templates:
    python: { type: Package, properties: { names: { debian: python3 } } }
    gcc: { type: Package, properties: { names: { debian: gcc } } }
    box: { type: Container, properties: { image: example.org/box } }
    http: { type: Port }
    web:
      type: ${type}
      artifacts: { code: { type: SourceFolder, file: app, properties: { ${source} } }, ${more} }
      properties: { command: [app], ${properties} }
      requirements: [ port: http, ${requirements} ]
    worker: { copy: web, requirements: [] }
`;
  const files = memoryFiles(new Map([["app.yaml", text], ["app/main.py", ""]]));
  return compile({ files, entry: "app.yaml", profiles });
}

Deno.test("each node with a SourceFolder requires its packages once", async () => {
  const { value, problems } = await compiled({
    source: "packages: [python, gcc]",
    requirements: "package: gcc",
  });
  deepEqual(problems, []);
  const packagesOf = (id) =>
    value.vertexes.get(id).edges.filter(({ name }) => name === "package")
      .map(({ index, target }) => `${index} ${target}`);
  deepEqual(packagesOf("web"), ["0 gcc", "1 python"]);
  deepEqual(packagesOf("worker"), ["0 python", "1 gcc"]);
});

Deno.test("a SourceFolder turns auto_environment on, unless the node turns it off", async () => {
  const hasPort = async (properties) =>
    (await compiled({ properties })).value.vertexes.get("web").properties.get("environment").has(
      "PORT",
    );
  equal(await hasPort(""), true);
  equal(await hasPort("auto_environment: false"), false);
});

for (
  const [template, why] of [
    [{ type: "Container" }, /Only a Process/],
    [{ requirements: "inside: box" }, /directly on a host/],
    [{ more: "other: { type: SourceFolder, file: app }" }, /second SourceFolder, "other"/],
    [{ source: "packages: [pyton]" }, /"pyton", which is not the name of a Package node/],
    [{ source: "install_inputs: [lock]" }, /no "install" command/],
    [{ source: "install: x, install_inputs: [../lock]" }, /not a path inside the folder/],
    [{ source: "install: x, install_inputs: [/etc/shadow]" }, /not a path inside the folder/],
    [{ source: 'search_path: ["a:b"]' }, /not a path inside the folder/],
    [{ source: "build: { $get_attribute: [box, host] }" }, /known only at run time/],
  ]
) {
  Deno.test(`a SourceFolder is refused with ${JSON.stringify(template)}`, async () => {
    const { problems } = await compiled(template);
    deepEqual([...new Set(problems.map(({ code }) => code))], ["TOSCA_SOURCE_FOLDER"]);
    match(problems[0].why, why);
  });
}
