import { stringOf } from "../../yaml/mod.ts";
import { builtInFunctions, graphFunctions } from "../functions/library/mod.ts";
import { comparisonsIn, constraintsOf } from "../functions/describe_schema.ts";
import type { Schema } from "../resolve/model.ts";
import { pathCandidates } from "./call_paths.ts";
import type { Candidate } from "./candidate.ts";
import { inputCandidate, propertyCandidate } from "./describe.ts";
import { type EditorContext, valueAt } from "./context.ts";
import { propertiesOf } from "./keys.ts";
import type { PathPart } from "./lines.ts";
import type { Place } from "./place.ts";
import type { GrammarContext } from "./grammar_context.ts";
import { plain } from "./name_candidates.ts";

/** The map keys and scalars that are valid inside a value. */
export interface ValueCandidates {
  readonly keys: readonly Candidate[];
  readonly words: readonly Candidate[];
}

/** Returns the candidates inside a value: the fields of its data type, its valid values, and functions. */
export function valueCandidatesAt(
  context: EditorContext,
  site: GrammarContext,
  place: Place,
): ValueCandidates {
  const { path } = place;
  const callAt = path.findLastIndex((part) => typeof part === "string" && /^\$\w/.test(part));
  if (callAt >= 0) {
    return { keys: functionsOf(context), words: argumentsAt(context, site, place, callAt) };
  }
  const schema = schemaAt(context, site);
  const functions = functionsOf(context);
  const fields = [...schema?.type.properties.values() ?? []];
  return {
    keys: [...fields.map((each) => propertyCandidate(each, "property")), ...functions],
    words: [...schema ? validValuesOf(schema) : [], ...functions],
  };
}

/** Returns the schema of the property value, or of its nested part, at the cursor. */
function schemaAt(
  context: EditorContext,
  { owners, names, rest }: GrammarContext,
): Schema | undefined {
  const [owner] = owners;
  if (owner?.keyname !== "properties" || names.length === 0) return undefined;
  let schema = propertiesOf(context, owners)?.get(names[0])?.schema;
  for (const part of rest) {
    schema = schema?.type.base === "complex" && typeof part === "string"
      ? schema.type.properties.get(part)?.schema
      : schema?.entry;
  }
  return schema;
}

function validValuesOf(schema: Schema): Candidate[] {
  if (schema.type.base === "boolean") return plain(["true", "false"]);
  const comparisons = [...schema.type.clauses, ...schema.clauses]
    .flatMap(({ expression }) => comparisonsIn(expression) ?? []);
  const listed = comparisons.find(({ name, of }) => name === "valid_values" && of === "value");
  if (listed?.operand.kind !== "list") return [];
  const detail = constraintsOf(schema).join(", ");
  return listed.operand.items.map(({ at }) => ({
    name: stringOf(at) ?? at.source.text.slice(at.start, at.end).trim(),
    kind: "value",
    written: at.source.text.slice(at.start, at.end).trim(),
    description: () => `Must be ${detail}`,
  }));
}

const graphFunctionDocs: Readonly<Record<string, string>> = {
  get_input: "The value of an input",
  get_property: "The value of a property of a node, capability or relationship",
  get_attribute: "The value of an attribute, which is known at run time",
  get_artifact: "The path of an artifact's file on the host",
  value: "The value that is being validated",
  node_index: "The zero-based index of the node within its node template",
  relationship_index: "The zero-based index of the relationship within its requirement",
  available_allocation: "The unallocated amount of a capability property",
};

function functionsOf({ analysis: { model, toscaFile, parts } }: EditorContext): Candidate[] {
  const own = [...parts?.functions.keys() ?? []];
  const visible = model.names.visibleNames(toscaFile, "functions", "::");
  return [
    ...graphFunctions.map((name): Candidate => ({
      name: `$${name}`,
      kind: "function",
      description: () => graphFunctionDocs[name],
    })),
    ...[...builtInFunctions].map(([name, { params, result }]): Candidate => ({
      name: `$${name}`,
      kind: "function",
      description: () => `Takes [ ${params.join(", ")} ], returns ${result}`,
    })),
    ...[...new Set([...own, ...visible])].map((name): Candidate => {
      const found = model.names.find(toscaFile, "functions", name);
      const about = found?.entry.value.description?.value;
      return {
        name: `$${name}`,
        kind: "function",
        ...(found && { at: found.entry.key }),
        description: () => about,
      };
    }),
  ];
}

/** Returns the candidates for an argument of `$get_input`, `$get_property`, `$get_attribute` or `$get_artifact`. */
function argumentsAt(
  context: EditorContext,
  site: GrammarContext,
  { path, before }: Place,
  callAt: number,
): readonly Candidate[] {
  const { parts } = context.analysis;
  const name = String(path[callAt]).slice(1);
  const index = typeof path[callAt + 1] === "number" ? Number(path[callAt + 1]) : 0;
  if (name === "get_input") {
    if (index > 0) return [];
    const written = parts?.definition.inputs;
    return [...parts?.parameters.values() ?? []].map((each) =>
      inputCandidate(each, written?.get(each.name)?.value.description?.value)
    );
  }
  if (!["get_property", "get_attribute", "get_artifact"].includes(name)) return [];
  const args = before ?? argumentsOf(context, path.slice(0, callAt + 1), index);
  const self = site.owners.find(({ noun }) => noun === "node template")?.name;
  return pathCandidates(context, name, args, self);
}

/** Returns the first `count` arguments of a call that is written as a block list. */
function argumentsOf(context: EditorContext, call: readonly PathPart[], count: number): string[] {
  const node = valueAt(context.analysis.toscaFile.definition.at, call);
  return node?.kind === "list"
    ? node.items.slice(0, count).map((each) => stringOf(each) ?? "")
    : [];
}
