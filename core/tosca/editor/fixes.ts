import { Float, type Problem } from "../../base/mod.ts";
import type { SourcePosition } from "../../base/mod.ts";
import { positionOf, type Writable, type YamlMap, type YamlNode } from "../../yaml/mod.ts";
import { fileShape } from "../read/file.ts";
import { sampleProperties } from "../types/samples.ts";
import { type EditedFile, type EditorContext, openContext, valueAt } from "./context.ts";
import { propertiesOf } from "./keys.ts";
import { placeAt } from "./place.ts";
import { grammarContextAt } from "./grammar_context.ts";

/** A replacement of the text in a source range. */
export interface Edit {
  readonly at: SourcePosition;
  readonly text: string;
}

/** A quick fix for a problem. */
export interface OfferedFix {
  readonly title: string;
  readonly edits: readonly Edit[];
}

/** Returns a quick fix for a problem, if one is known. `offset` is the start of the problem's range. */
export async function fixFor(
  file: EditedFile,
  problem: Problem,
  offset: number,
): Promise<OfferedFix | undefined> {
  const { replacement, where, fix } = problem;
  if (replacement !== undefined && where?.position) {
    return { title: titleOf(fix, replacement), edits: [{ at: where.position, text: replacement }] };
  }
  return problem.code === "TOSCA_PROPERTY_MISSING" ? await addMissing(file, offset) : undefined;
}

/** Returns the title of a quick fix. A multi-line replacement uses the problem's fix text as its title. */
function titleOf(fix: string | undefined, replacement: string): string {
  return fix !== undefined && replacement.includes("\n") ? fix : `Change to ${replacement}`;
}

/** Returns a quick fix that assigns sample values to all missing required properties of an element. */
async function addMissing(file: EditedFile, offset: number): Promise<OfferedFix | undefined> {
  const place = placeAt(file.text, offset);
  const context = place && await openContext(file, offset);
  if (!context) return undefined;
  const name = file.text.slice(place.start, place.end).replace(/^["']|["']$/g, "");
  const path = [...place.path, name];
  const site = grammarContextAt(fileShape, path);
  const element = valueAt(context.analysis.toscaFile.definition.at, path);
  const defined = site && propertiesOf(context, site.owners);
  if (!defined || element?.kind !== "map") return undefined;
  const written = element.get("properties");
  const assigned = written?.kind === "map" ? written : undefined;
  const missing = [...defined.values()].filter((each) =>
    each.isRequired && !assigned?.entry(each.name)
  );
  const samples = Object.entries(sampleProperties(missing));
  if (samples.length === 0) return undefined;
  const lines = samples.map(([key, value]) => `${key}: ${flowText(value)}`);
  const edit = insertion(context, element, assigned, lines);
  return edit && { title: `Add ${samples.map(([key]) => `"${key}"`).join(", ")}`, edits: [edit] };
}

function insertion(
  context: EditorContext,
  element: YamlMap,
  assigned: YamlMap | undefined,
  lines: readonly string[],
): Edit | undefined {
  const isFlow = (node: YamlNode) => node.source.text[node.start] === "{";
  if (assigned && assigned.entries.length > 0) {
    const [first] = assigned.entries;
    const between = isFlow(assigned) ? ", " : `\n${" ".repeat(columnOf(first.key))}`;
    return before(context, first.key, lines.map((each) => each + between).join(""));
  }
  const type = element.entry("type");
  if (!type || element.entry("properties")) return undefined;
  if (isFlow(element)) {
    return before(context, type.key, `properties: { ${lines.join(", ")} }, `);
  }
  const indent = " ".repeat(columnOf(type.key));
  const text = ["properties:", ...lines.map((each) => `  ${each}`)].join(`\n${indent}`);
  return after(context, type.value, `\n${indent}${text}`);
}

function columnOf(node: YamlNode): number {
  return positionOf(node).column - 1;
}

function before(context: EditorContext, node: YamlNode, text: string): Edit {
  const { file, line, column } = context.positionOf(node);
  return { at: { file, line, column, endLine: line, endColumn: column }, text };
}

/** Inserts text at the end of a value's line, after any trailing comment. */
function after(context: EditorContext, node: YamlNode, text: string): Edit {
  const { file, line, column } = context.positionOf(node);
  const rest = node.source.text.slice(node.start).split("\n")[0];
  const end = column + rest.length;
  return { at: { file, line, column: end, endLine: line, endColumn: end }, text };
}

/** Formats a value in single-line YAML flow style. */
function flowText(value: Writable): string {
  if (value instanceof Float || typeof value === "bigint") return String(value);
  if (Array.isArray(value)) return `[ ${value.map(flowText).join(", ")} ]`.replace("[  ]", "[]");
  if (typeof value === "object" && value !== null) {
    const entries = Object.entries(value).map(([key, each]) => `${key}: ${flowText(each)}`);
    return entries.length === 0 ? "{}" : `{ ${entries.join(", ")} }`;
  }
  const isPlain = typeof value === "string" && /^[A-Za-z/][\w./-]*$/.test(value) &&
    !/^(true|false|null)$/i.test(value);
  return isPlain ? value : JSON.stringify(value);
}
