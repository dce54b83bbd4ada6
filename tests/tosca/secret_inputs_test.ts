/** Tests the compiler's rules for inputs that are marked as secret. */
import { deepEqual, ok } from "node:assert/strict";
import type { JsonObject } from "../../core/base/mod.ts";
import { secretInputNames } from "../../core/clout/mod.ts";
import { compile, findProfiles, memoryFiles } from "../../core/tosca/mod.ts";
import { readBuiltInProfiles } from "../../scripts/docs/reference/built_in_profiles.ts";

const profiles = [...readBuiltInProfiles()].flatMap(([name, files]) =>
  findProfiles(files, { prefix: `${name}/` })
);

const mark = "metadata: { khutulun.secret: true }";

async function compiled(
  definition: string,
  inputs: JsonObject,
  { version = "1.1", word = "{ $get_input: password }" } = {},
) {
  const text = `tosca_definitions_version: tosca_2_0
imports: [ { profile: org.khutulun:${version} } ]
service_template:
  inputs: { password: { ${definition} } }
  node_templates:
    web: { type: Process, properties: { command: [ web, ${word} ] } }
`;
  const files = memoryFiles(new Map([["service.yaml", text]]));
  const { value, problems } = await compile({ files, entry: "service.yaml", profiles, inputs });
  const codes = problems.map(({ code }) => code);
  return { names: secretInputNames(value), codes, text: JSON.stringify(problems) };
}

Deno.test("the graph lists the secret inputs, with both profile versions", async () => {
  for (const version of ["1.0", "1.1"]) {
    const found = await compiled(`type: string, ${mark}`, { password: "sesame" }, { version });
    deepEqual([found.names, found.codes], [["password"], []]);
  }
});

Deno.test("only a 1.1 template gets a warning for an unmarked input that is named like a credential", async () => {
  const inputs = { password: "sesame" };
  deepEqual((await compiled("type: string", inputs)).codes, ["TOSCA_INPUT_NOT_SECRET"]);
  deepEqual((await compiled("type: string", inputs, { version: "1.0" })).codes, []);
  const shown = await compiled("type: string, metadata: { khutulun.secret: false }", inputs);
  deepEqual([shown.names, shown.codes], [[], []]);
});

Deno.test("a secret input that cannot be hidden is rejected, and no problem contains its value", async () => {
  const long = `tiger-${"x".repeat(80)}`;
  const text = `type: string, ${mark}`;
  const cases: [definition: string, value: string | number, code: string, word?: string][] = [
    [text, "tiger", "TOSCA_INPUT"],
    [text, 7654321, "TOSCA_INPUT"],
    [`type: integer, ${mark}`, "7654321", "TOSCA_INPUT", "a"],
    [`type: string, metadata: { khutulun.secret: "yes" }`, long, "TOSCA_INPUT"],
    [`${text}, validation: { $equal: [ $value, a ] }`, long, "TOSCA_VALIDATION"],
    [text, long, "TOSCA_EVALUATION", `{ $token: [ { $get_input: password }, "-", 0 ] }`],
  ];
  for (const [definition, password, code, word] of cases) {
    const found = await compiled(definition, { password }, { word });
    deepEqual(found.codes, [code], found.text);
    ok(!/tiger|7654321/.test(found.text), found.text);
  }
});
