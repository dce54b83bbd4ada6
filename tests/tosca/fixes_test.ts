import { deepEqual, equal, ok } from "node:assert/strict";
import * as fc from "fast-check";
import { formatProblem, type Problem } from "../../core/base/mod.ts";
import { compile, memoryFiles, validate } from "../../core/tosca/mod.ts";
import { type Case, readCases } from "./cases.ts";
import { offsetOf, withFix } from "./fixes.ts";
import { mistakes, validTemplate } from "./mistakes/mod.ts";

async function problemsOf(files: ReadonlyMap<string, string>): Promise<readonly Problem[]> {
  const entry = files.keys().next().value!;
  return (await validate({ files: memoryFiles(files), entry, profiles: [] })).problems;
}

/** Whether two texts differ in exactly one word, in which case the correct fix is known. */
function isOneWord(right: string, wrong: string): boolean {
  const [one, other] = [right, wrong].map((each) => each.split(/[^\w$.]+/));
  return one.length === other.length &&
    one.filter((word, index) => word !== other[index]).length === 1;
}

/** Mistakes with two equally good fixes: "Machins" is as close to "Machine" as to "Machines". */
const ambiguous: readonly string[] = ["unknown targets type"];

const withoutQuotes = (text: string) => text.replaceAll(/"([\w$.]+)"/g, "$1");

Deno.test("automatic fixes repair each common mistake without changing anything else", async () => {
  let offered = 0;
  for (const [title, right, wrong] of mistakes) {
    const file = validTemplate.replace(right, () => wrong);
    const [found] = await problemsOf(new Map([["shop.yaml", file]]));
    if (found?.replacement === undefined) continue;
    offered++;
    const fixed = withFix(file, found);
    const left = await problemsOf(new Map([["shop.yaml", fixed]]));
    deepEqual(left.map(formatProblem), [], `${title}: ${found.fix}`);
    if (!isOneWord(right, wrong) || ambiguous.includes(title)) continue;
    equal(withoutQuotes(fixed), withoutQuotes(validTemplate), title);
  }
  ok(offered > 90, `${offered} of ${mistakes.length} mistakes have such a fix`);
});

/** The cases in which fixing the first mistake reveals a second mistake. */
const twofold: readonly string[] = ["input type unknown", "output unknown function"];

const folder = new URL("./cases/", import.meta.url);

Deno.test("automatic fixes repair the invalid templates in the case files", async () => {
  const cases: Case[] = [];
  for await (const { name } of Deno.readDir(folder)) {
    cases.push(...readCases(await Deno.readTextFile(new URL(name, folder))));
  }
  let offered = 0;
  for (const { kind, title, files } of cases) {
    if (kind === "valid" || twofold.includes(title)) continue;
    for (const each of await problemsOf(files)) {
      if (each.replacement === undefined) continue;
      offered++;
      const { file } = each.where!.position!;
      const fixed = withFix(files.get(file)!, each);
      const left = await problemsOf(new Map([...files, [file, fixed]]));
      deepEqual(left.map(formatProblem), [], `${title}: ${each.fix}`);
    }
  }
  ok(offered > 50, `${offered} small templates have such a fix`);
});

/** Generates unquoted scalars that users write in place of strings: postal codes, versions, file modes and switches. */
const plainScalars = fc.oneof(
  fc.stringMatching(/^[-+]?[0-9]{1,24}$/),
  fc.stringMatching(/^[-+]?[0-9]{0,5}\.[0-9]{1,5}(e[-+]?[0-9]{1,2})?$/),
  fc.stringMatching(/^0x[0-9a-fA-F]{1,8}$/),
  fc.stringMatching(/^0o[0-7]{1,6}$/),
  fc.constantFrom("true", "false", ".inf", "-.INF", ".nan", "1.10", "01234", "0644"),
);

Deno.test("the fix that quotes a scalar preserves its exact spelling", async () => {
  await fc.assert(
    fc.property(plainScalars, async (scalar) => {
      const file = `tosca_definitions_version: tosca_2_0
node_types: { Shop: { properties: { code: { type: string } } } }
service_template: { node_templates: { shop: { type: Shop, properties: { code: ${scalar} } } } }
`;
      const files = new Map([["shop.yaml", file]]);
      const [found] = await problemsOf(files);
      const fixed = withFix(file, found);
      const { value, problems } = await compile({
        files: memoryFiles(new Map([["shop.yaml", fixed]])),
        entry: "shop.yaml",
        profiles: [],
      });
      deepEqual(problems, []);
      equal(value!.vertexes.get("shop")!.properties.get("code"), scalar);
    }),
  );
});

/** Returns the underlined text and the suggested replacement of each problem in a template. */
async function offersOf(text: string): Promise<(readonly [string, string | undefined])[]> {
  const file = `tosca_definitions_version: tosca_2_0\n${text}`;
  const problems = await problemsOf(new Map([["shop.yaml", file]]));
  return problems.map(({ where, replacement }) => {
    const { line, column, endLine, endColumn } = where!.position!;
    const underlined = file.slice(
      offsetOf(file, line, column),
      offsetOf(file, endLine!, endColumn!),
    );
    return [underlined, replacement];
  });
}

Deno.test("validate() underlines the unknown name in a call, not the whole call", async () => {
  deepEqual(
    await offersOf(`node_types:
  Shop:
    properties:
      least: { type: integer }
      most: { type: integer, validation: { $less_than: [ { $get_property: [ SELF, leest ] }, $value ] } }
service_template: { node_templates: { shop: { type: Shop, properties: { least: 1, most: 2 } } } }
`),
    [["leest", "least"]],
  );
});

Deno.test("the fix for a misspelt quoted key keeps the quotes, because the value may directly follow the colon", async () => {
  deepEqual(
    await offersOf(`node_types: { Shop: {} }
service_template: { node_templates: { shop: { "typ":Shop } } }
`),
    [['"typ"', '"type"']],
  );
});

Deno.test("the fix for a misspelt function name keeps the key's numeric suffix", async () => {
  deepEqual(
    await offersOf(`service_template:
  node_templates: {}
  outputs: { all: { value: { { $concat: [ a, b ] }: 1, { $concta$1: [ a, c ] }: 2 } } }
`),
    [["$concta$1", "$concat$1"]],
  );
});

Deno.test("validate() does not suggest unquoting a number with leading zeros", async () => {
  const codeOf = (code: string) =>
    `node_types: { Shop: { properties: { code: { type: integer } } } }
service_template: { node_templates: { shop: { type: Shop, properties: { code: ${code} } } } }
`;
  deepEqual(await offersOf(codeOf('"644"')), [['"644"', "644"]]);
  deepEqual(await offersOf(codeOf('"0644"')), [['"0644"', undefined]]);
});

Deno.test("validate() offers no automatic fix for an anchored value that aliases share", async () => {
  deepEqual(
    await offersOf(
      `node_types: { Shop: { properties: { code: { type: string }, size: { type: integer } } } }
service_template:
  node_templates: { shop: { type: Shop, properties: { size: &all 5, code: *all } } }
`,
    ),
    [["5", undefined]],
  );
});

Deno.test("validate() offers to add a missing version line or to correct a misspelt one", async () => {
  const offerFor = async (text: string) => {
    const [{ replacement }, ...others] = await problemsOf(new Map([["shop.yaml", text]]));
    deepEqual(others, []);
    return replacement;
  };
  const types = "node_types: { Shop: {} }\n";
  equal(
    await offerFor(`# A shop.\n${types}`),
    "tosca_definitions_version: tosca_2_0\nnode_types",
  );
  equal(
    await offerFor(`tosca_definition_version: tosca_2_0\n${types}`),
    "tosca_definitions_version",
  );
  equal(await offerFor(`{ ${types.trim()} }`), undefined);
});
