import { deepEqual, equal, match, ok } from "node:assert/strict";
import { readTree } from "../../../tests/tosca/files.ts";
import { findProfiles, memoryFiles } from "../resolve/source_files.ts";
import { ToscaFileCache } from "../resolve/tosca_file_cache.ts";
import { type EditedFile, openContext } from "./context.ts";
import { fixFor } from "./fixes.ts";
import { LanguageService } from "./language_service.ts";
import { findNodeBlocks } from "./node_blocks.ts";
import { type OutlineEntry, outlineOf } from "./outline.ts";

const folder = new URL("../../../profiles/org.khutulun/1.0", import.meta.url).pathname;
const profiles = findProfiles(await readTree(folder), { prefix: "org.khutulun:1.0/" });
const cache = new ToscaFileCache();

function edited(text: string): EditedFile {
  const files = memoryFiles(new Map());
  return { text, blocks: findNodeBlocks(text), path: "shop.yaml", files, profiles, cache };
}

const head = `tosca_definitions_version: tosca_2_0
imports:
  - profile: org.khutulun:1.0
service_template:
  inputs:
    replicas: { type: integer, default: 2, description: How many there are. }
  node_templates:
    data:
      type: Directory
    http:
      type: Port
`;

/** Returns the completions at the cursor, which is marked with `|`. */
async function offered(rest: string, service = new LanguageService()): Promise<string[]> {
  const text = head + rest;
  const offset = text.indexOf("|");
  const file = edited(text.slice(0, offset) + text.slice(offset + 1));
  return (await service.complete(file, offset))?.items.map(({ text }) => text) ?? [];
}

async function explained(rest: string) {
  const text = head + rest;
  const offset = text.indexOf("|");
  return await new LanguageService().explain(edited(text.replace("|", "")), offset);
}

const web = `    web:
      type: Process
`;

Deno.test("completion offers types, properties, keynames and values", async () => {
  ok((await offered("    web:\n      type: Pro|")).includes("Process"));
  ok((await offered("    web: { type: Pro| }")).includes("Process"));
  ok((await offered(`${web}      properties:\n        com|`)).includes("command: "));
  ok((await offered(`${web}      prop|`)).includes("properties:"));
  ok(!(await offered(`${web}      ty|`)).includes("type: "));
  deepEqual((await offered(`${web}      properties:\n        restart: |`)).slice(0, 3), [
    "always",
    "on-failure",
    '"no"',
  ]);
});

Deno.test("completion offers input names, and only matching nodes as requirement targets", async () => {
  deepEqual(await offered(`${web}      count: { $get_input: rep| }`), ["replicas"]);
  deepEqual(await offered(`${web}      count: { $get_input: | }`), ["replicas"]);
  const targets = await offered(`${web}      requirements:\n        - port: |`);
  equal(targets[0], "http");
  ok(!targets.includes("data"));
  ok((await offered(`${web}      requirements:\n        - po|`)).includes("port: "));
  ok((await offered(`  policies:\n    - alive:\n        type: Heal|`)).includes("HealthCheck"));
  ok(
    (await offered(
      `${web}  policies:\n    - alive:\n        type: HealthCheck\n        targets: [ w| ]`,
    ))
      .includes("web"),
  );
});

Deno.test("completion starts a list if the grammar expects one, and formats values according to their type", async () => {
  equal((await offered(`${web}      requirements:\n        po|`))[0], "- port: ");
  const policy = "  policies:\n    - alive:\n        type: HealthCheck\n        targets:";
  equal((await offered(`${web}${policy} w|`))[0], "[ web ]");
  equal((await offered(`${web}${policy}\n          w|`))[0], "- web");
  const own = `    own: { type: Own, properties: { size: | } }
node_types:
  Own: { properties: { size: { type: integer, validation: { $valid_values: [ $value, [ 1, 2 ] ] } } } }
`;
  deepEqual(await offered(own), ["1", "2"]);
});

Deno.test("completion follows the path arguments of a call, even before its brackets are closed", async () => {
  const property = `${web}      requirements: [ port: http ]\n      properties:\n        command: `;
  const path = `${property}[ a, { $get_property: [ SELF, RELATIONSHIP, port, TARGET, `;
  deepEqual((await offered(`${path}| ] } ]`)).slice(0, 2), ["port", "from"]);
  deepEqual((await offered(`${path}|`)).slice(0, 2), ["port", "from"]);
  const requirement = `${property}[ a, { $get_property: [ SELF, RELATIONSHIP, |`;
  equal((await offered(requirement))[0], "port");
  equal((await offered(`${property}$get_i|`))[0], "{ $get_input: ");
  ok((await offered(`  outputs:\n    x: { $get_attribute: [ http, |`)).includes("port"));
});

Deno.test("hover and go-to-definition find the definition of a name", async () => {
  const type = await explained("    web:\n      type: Proc|ess\n");
  equal(type?.at?.file, "org.khutulun:1.0/nodes.yaml");
  const property = await explained(`${web}      properties:\n        comm|and: [ a ]\n`);
  match(property?.candidate.description?.() ?? "", /Defined by/);
  const target = await explained(`${web}      requirements:\n        - port: ht|tp\n`);
  deepEqual([target?.at?.file, target?.at?.line], ["shop.yaml", 10]);
  const input = await explained(`${web}      count: { $get_input: repl|icas }\n`);
  equal(input?.at?.line, 6);
  match(input?.candidate.description?.() ?? "", /How many there are\.\n\nDefault: `2`/);
});

/** Returns the text after applying the quick fix for the first problem with the given code. */
async function fixed(rest: string, code: string): Promise<string> {
  const text = head + rest;
  const file = edited(text);
  const context = await openContext(file, text.length);
  const found = context?.problems.find((each) => each.code === code);
  const offsetOf = (line: number, column: number) =>
    text.split("\n").slice(0, line - 1).join("\n").length + column;
  const { line, column } = found!.where!.position!;
  const [edit] = (await fixFor(file, found!, offsetOf(line, column)))!.edits;
  const { at } = edit;
  return (text.slice(0, offsetOf(at.line, at.column)) + edit.text +
    text.slice(offsetOf(at.endLine!, at.endColumn!))).slice(head.length);
}

Deno.test("quick fixes correct a misspelt name and add missing properties", async () => {
  const code = "TOSCA_PROPERTY_MISSING";
  equal(
    await fixed(`${web}      properties:\n        comand: [ a ]\n`, "TOSCA_UNDEFINED"),
    `${web}      properties:\n        command: [ a ]\n`,
  );
  equal(
    await fixed(`${web}      # more\n`, code),
    `${web}      properties:\n        command: [ sleep, infinity ]\n      # more\n`,
  );
  equal(
    await fixed("    web: { type: Process }\n", code),
    "    web: { properties: { command: [ sleep, infinity ] }, type: Process }\n",
  );
  equal(
    await fixed(`${web}      properties:\n        restart: no\n`, code),
    `${web}      properties:\n        command: [ sleep, infinity ]\n        restart: no\n`,
  );
});

Deno.test("outlineOf() lists the sections and names that a file defines", () => {
  const names = (entries: readonly OutlineEntry[]): unknown[] =>
    entries.map(({ name, children }) => children.length > 0 ? [name, names(children)] : name);
  deepEqual(
    names(outlineOf(`${head}  policies:\n  - alive: { type: X }\nnode_types:\n  A:\n    b: c\n`)),
    [
      "tosca_definitions_version",
      ["imports", ["profile"]],
      ["service_template", [["inputs", ["replicas"]], ["node_templates", ["data", "http"]], [
        "policies",
        ["alive"],
      ]]],
      ["node_types", ["A"]],
    ],
  );
});
