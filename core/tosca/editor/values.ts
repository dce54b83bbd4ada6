import { builtInFunctions, graphFunctions } from "../functions/library/mod.ts";
import { comparisonsIn, constraintsOf } from "../functions/words.ts";
import type { Schema } from "../resolve/schema.ts";
import { stringOf } from "../../yaml/mod.ts";
import type { Candidate } from "./candidate.ts";
import { pathWords } from "./call_paths.ts";
import { inputCandidate, propertyCandidate } from "./describe.ts";
import { type Desk, valueAt } from "./desk.ts";
import { propertiesOf } from "./keys.ts";
import type { PathPart, Place } from "./place.ts";
import type { Site } from "./site.ts";
import { plain } from "./words.ts";

/** The map keys and scalars that are valid inside a value. */
export interface ValueWords {
  readonly keys: readonly Candidate[];
  readonly words: readonly Candidate[];
}

/** Returns the candidates inside a value: the fields of its data type, its valid values, and functions. */
export function valueWordsAt(desk: Desk, site: Site, place: Place): ValueWords {
  const { path } = place;
  const callAt = path.findLastIndex((part) => typeof part === "string" && /^\$\w/.test(part));
  if (callAt >= 0) {
    return { keys: functionsOf(desk), words: argumentsAt(desk, site, place, callAt) };
  }
  const schema = schemaAt(desk, site);
  const functions = functionsOf(desk);
  const fields = [...schema?.type.properties.values() ?? []];
  return {
    keys: [...fields.map((each) => propertyCandidate(each, "property")), ...functions],
    words: [...schema ? admittedBy(schema) : [], ...functions],
  };
}

/** Returns the schema of the property value, or of its nested part, at the cursor. */
function schemaAt(desk: Desk, { owners, names, rest }: Site): Schema | undefined {
  const [owner] = owners;
  if (owner?.keyname !== "properties" || names.length === 0) return undefined;
  let schema = propertiesOf(desk, owners)?.get(names[0])?.schema;
  for (const part of rest) {
    schema = schema?.type.base === "complex" && typeof part === "string"
      ? schema.type.properties.get(part)?.schema
      : schema?.entry;
  }
  return schema;
}

function admittedBy(schema: Schema): Candidate[] {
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

const aboutGraph: Readonly<Record<string, string>> = {
  get_input: "The value of an input",
  get_property: "The value of a property of a node, capability or relationship",
  get_attribute: "The value of an attribute, which is known at run time",
  get_artifact: "The place of an artifact's file on the host",
  value: "The value that a validation looks at",
  node_index: "The number of the node among those of its template, from 0",
  relationship_index: "The number of the relationship among those of its requirement, from 0",
  available_allocation: "What is left of a capability's property",
};

function functionsOf({ survey: { model, toscaFile, parts } }: Desk): Candidate[] {
  const own = [...parts?.functions.keys() ?? []];
  const visible = model.names.visibleNames(toscaFile, "functions", "::");
  return [
    ...graphFunctions.map((name): Candidate => ({
      name: `$${name}`,
      kind: "function",
      description: () => aboutGraph[name],
    })),
    ...[...builtInFunctions].map(([name, { params, result }]): Candidate => ({
      name: `$${name}`,
      kind: "function",
      description: () => `Takes [ ${params.join(", ")} ], gives ${result}`,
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
  desk: Desk,
  site: Site,
  { path, before }: Place,
  callAt: number,
): readonly Candidate[] {
  const { parts } = desk.survey;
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
  const args = before ?? argumentsOf(desk, path.slice(0, callAt + 1), index);
  const self = site.owners.find(({ noun }) => noun === "node template")?.name;
  return pathWords(desk, name, args, self);
}

/** Returns the first `count` arguments of a call that is written as a block list. */
function argumentsOf(desk: Desk, call: readonly PathPart[], count: number): string[] {
  const node = valueAt(desk.survey.toscaFile.definition.at, call);
  return node?.kind === "list"
    ? node.items.slice(0, count).map((each) => stringOf(each) ?? "")
    : [];
}
