import {
  fail,
  Float,
  type Json,
  type JsonObject,
  problem,
  ProblemError,
  type SourcePosition,
} from "../base/mod.ts";
import type {
  Activity,
  Artifact,
  Capability,
  Clout,
  Edge,
  Group,
  Interface,
  Policy,
  Substitution,
  Vertex,
  Workflow,
} from "./model.ts";
import {
  separateFirstReleaseValues,
  separateOwnValues,
  separateSecondReleaseValues,
} from "./own.ts";
import { hasType } from "./query.ts";
import { Call, Scalar, type Value, type ValueMap } from "./value.ts";
import { cloutFormat } from "./write.ts";

/**
 * Deserialises the output of `cloutToJson`. Throws `CLOUT_FORMAT`, with the path of the invalid field, for any other
 * input.
 */
export function jsonToClout(json: Json): Clout {
  const fields = new JsonFields(json, "");
  const clout = readGraph(fields);
  if (fields.has("profileRevision")) return clout;
  return fields.has("tellsOwn") || usesLaterProfile(clout)
    ? separateSecondReleaseValues(clout)
    : separateFirstReleaseValues(clout);
}

/**
 * Whether the Clout uses a newer profile. An agent of the first release compiles such a Clout if its cluster has that
 * profile.
 */
function usesLaterProfile({ vertexes }: Clout): boolean {
  return [...vertexes.values()].some((each) => hasType(each, "org.khutulun:1.0::Workload"));
}

function readGraph(fields: JsonFields): Clout {
  const format = fields.integer("format");
  if (format !== cloutFormat) {
    fail("CLOUT_FORMAT", {
      what: `Cannot read the graph: its format is ${format}, this version reads ${cloutFormat}`,
      fix: "Use the version of Khutulun that wrote it, or a newer one",
    });
  }
  const vertexes = fields.list("vertexes").map(readVertex);
  return {
    service: {
      ...optional("description", fields.optionalText("description")),
      metadata: fields.values("metadata"),
      inputs: fields.values("inputs"),
      outputs: fields.values("outputs"),
      groups: fields.list("groups").map(readGroup),
      policies: fields.list("policies").map(readPolicy),
      ...(fields.has("workflows") ? { workflows: fields.list("workflows").map(readWorkflow) } : {}),
    },
    vertexes: new Map(vertexes.map((vertex) => [vertex.id, vertex])),
  };
}

/** Parses the output of `writeClout`. Throws `CLOUT_FORMAT` for any other input. */
export function readClout(text: string): Clout {
  let json: Json;
  try {
    json = JSON.parse(text);
  } catch (error) {
    throw new ProblemError(problem("CLOUT_FORMAT", {
      what: "Cannot read the graph: it is not JSON",
      why: (error as Error).message,
    }));
  }
  return jsonToClout(json);
}

/** Deserialises the output of `valueToJson`. */
export function jsonToValue(json: Json): Value {
  return readValue(json, "");
}

/** Deserialises the output of `vertexToJson`. */
export function jsonToVertex(json: Json): Vertex {
  return readVertex(new JsonFields(json, ""));
}

function readVertex(fields: JsonFields): Vertex {
  return separateOwnValues({
    id: fields.text("id"),
    name: fields.text("name"),
    index: fields.integer("index"),
    count: fields.integer("count"),
    types: fields.texts("types"),
    metadata: fields.values("metadata"),
    properties: fields.values("properties"),
    attributes: fields.values("attributes"),
    capabilities: fields.map("capabilities", readCapability),
    artifacts: fields.map("artifacts", readArtifact),
    interfaces: fields.map("interfaces", readInterface),
    edges: fields.list("edges").map(readEdge),
    ...optional("substitution", readSubstitution(fields.optionalPart("substitution"))),
    ...optional("source", fields.source()),
  }, fields.texts("own"));
}

function readSubstitution(fields: JsonFields | undefined): Substitution | undefined {
  if (!fields) return undefined;
  const service = fields.optionalPart("service");
  return {
    template: fields.text("template"),
    ...optional("service", service && readGraph(service)),
    capabilities: fields.map("capabilities", (each) => ({
      vertex: each.text("vertex"),
      capability: each.text("capability"),
    })),
    ...(fields.has("operations") &&
      { operations: fields.map("operations", (each) => each.text("workflow")) }),
    ...(fields.has("inputs") && { inputs: fields.values("inputs") }),
  };
}

function readEdge(fields: JsonFields): Edge {
  return separateOwnValues({
    name: fields.text("name"),
    index: fields.integer("index"),
    types: fields.texts("types"),
    metadata: fields.values("metadata"),
    target: fields.text("target"),
    ...(fields.has("isExact") && { isExact: true }),
    capability: fields.text("capability"),
    properties: fields.values("properties"),
    attributes: fields.values("attributes"),
    interfaces: fields.map("interfaces", readInterface),
    allocation: fields.values("allocation"),
    ...optional("filter", fields.optionalValue("filter")),
    ...optional("source", fields.source()),
  }, fields.texts("own"));
}

function readCapability(fields: JsonFields): Capability {
  return {
    types: fields.texts("types"),
    properties: fields.values("properties"),
    attributes: fields.values("attributes"),
    ...(fields.has("isExternal") && { isExternal: true }),
  };
}

function readArtifact(fields: JsonFields): Artifact {
  const checksum = fields.optionalPart("checksum");
  return {
    types: fields.texts("types"),
    file: fields.text("file"),
    properties: fields.values("properties"),
    ...optional(
      "checksum",
      checksum && { algorithm: checksum.text("algorithm"), value: checksum.text("value") },
    ),
  };
}

function readInterface(fields: JsonFields): Interface {
  return {
    types: fields.texts("types"),
    operations: fields.map("operations", (operation) => {
      const implementation = operation.optionalPart("implementation");
      const mapped = operation.texts("mapped");
      return {
        ...optional(
          "implementation",
          implementation && {
            ...optional("primary", implementation.optionalText("primary")),
            dependencies: implementation.texts("dependencies"),
          },
        ),
        inputs: operation.values("inputs"),
        ...(mapped.length > 0 && { mapped }),
        ...(operation.has("sets") && {
          sets: operation.map("sets", (each) => ({
            path: each.texts("path"),
            type: each.text("type"),
          })),
        }),
      };
    }),
  };
}

function readGroup(fields: JsonFields): Group {
  return {
    name: fields.text("name"),
    types: fields.texts("types"),
    properties: fields.values("properties"),
    members: fields.texts("members"),
  };
}

function readPolicy(fields: JsonFields): Policy {
  return separateOwnValues({
    name: fields.text("name"),
    types: fields.texts("types"),
    properties: fields.values("properties"),
    targets: fields.texts("targets"),
    ...(fields.has("triggers")
      ? {
        triggers: fields.list("triggers").map((trigger) => ({
          name: trigger.text("name"),
          event: trigger.text("event"),
          ...optional("condition", trigger.optionalValue("condition")),
          action: trigger.list("action").map(readActivity),
          ...optional("source", trigger.source()),
        })),
      }
      : {}),
    ...optional("source", fields.source()),
  }, fields.texts("own"));
}

function readWorkflow(fields: JsonFields): Workflow {
  return {
    name: fields.text("name"),
    ...optional("description", fields.optionalText("description")),
    inputs: fields.values("inputs"),
    ...optional("precondition", fields.optionalValue("precondition")),
    steps: fields.list("steps").map((step) => ({
      name: step.text("name"),
      target: step.text("target"),
      ...optional("requirement", step.optionalText("requirement")),
      ...optional("filter", step.optionalValue("filter")),
      activities: step.list("activities").map(readActivity),
      onSuccess: step.texts("onSuccess"),
      onFailure: step.texts("onFailure"),
      ...optional("source", step.source()),
    })),
    ...optional("implementation", fields.optionalText("implementation")),
    ...(fields.has("inputTypes") && {
      inputTypes: new Map(
        [...fields.values("inputTypes")].map(([name, type]) => [name, String(type)]),
      ),
    }),
    ...(fields.has("outputs") && { outputs: fields.texts("outputs") }),
    ...optional("source", fields.source()),
  };
}

const activityKinds: readonly string[] = [
  "delegate",
  "inline",
  "set_state",
  "call_operation",
] satisfies Activity["kind"][];

function readActivity(fields: JsonFields): Activity {
  const kind = fields.text("kind");
  if (!activityKinds.includes(kind)) {
    failFormat(`${fields.path}.kind`, "the kind of an activity", kind);
  }
  return {
    kind: kind as Activity["kind"],
    name: fields.text("name"),
    inputs: fields.values("inputs"),
  };
}

/**
 * Typed access to the fields of a JSON object, with the object's path for error messages. Missing lists and maps read
 * as empty.
 */
class JsonFields {
  readonly #json: JsonObject;

  constructor(json: Json, readonly path: string) {
    if (!isObject(json)) failFormat(path, "a map", json);
    this.#json = json;
  }

  text(key: string): string {
    const value = this.#json[key];
    return typeof value === "string" ? value : failFormat(this.#at(key), "a string", value);
  }

  has(key: string): boolean {
    return this.#json[key] !== undefined;
  }

  optionalValue(key: string): Value | undefined {
    const value = this.#json[key];
    return value === undefined ? undefined : readValue(value, this.#at(key));
  }

  optionalText(key: string): string | undefined {
    return this.#json[key] === undefined ? undefined : this.text(key);
  }

  integer(key: string): number {
    const value = this.#json[key];
    if (typeof value === "number" && Number.isSafeInteger(value)) return value;
    return failFormat(this.#at(key), "an integer", value);
  }

  texts(key: string): string[] {
    return this.#items(key).map((each, index) =>
      typeof each === "string" ? each : failFormat(`${this.#at(key)}[${index}]`, "a string", each)
    );
  }

  list(key: string): JsonFields[] {
    return this.#items(key).map((each, index) =>
      new JsonFields(each, `${this.#at(key)}[${index}]`)
    );
  }

  map<T>(key: string, read: (part: JsonFields) => T): ReadonlyMap<string, T> {
    return readMap(
      this.#json[key] ?? {},
      this.#at(key),
      (json, path) => read(new JsonFields(json, path)),
    );
  }

  values(key: string): ValueMap {
    return readMap(this.#json[key] ?? {}, this.#at(key), readValue);
  }

  optionalPart(key: string): JsonFields | undefined {
    const value = this.#json[key];
    return value === undefined ? undefined : new JsonFields(value, this.#at(key));
  }

  source(): SourcePosition | undefined {
    const fields = this.optionalPart("source");
    if (!fields) return undefined;
    const end = fields.#json.endLine === undefined
      ? {}
      : { endLine: fields.integer("endLine"), endColumn: fields.integer("endColumn") };
    return {
      file: fields.text("file"),
      line: fields.integer("line"),
      column: fields.integer("column"),
      ...end,
    };
  }

  #items(key: string): readonly Json[] {
    const value = this.#json[key] ?? [];
    return Array.isArray(value) ? value : failFormat(this.#at(key), "a list", value);
  }

  #at(key: string): string {
    return this.path === "" ? key : `${this.path}.${key}`;
  }
}

function readValue(json: Json, path: string): Value {
  if (typeof json === "number") {
    return Number.isInteger(json) ? BigInt(json) : new Float(json);
  }
  if (json === null || typeof json !== "object") return json;
  if (Array.isArray(json)) return json.map((each, index) => readValue(each, `${path}[${index}]`));
  const [key, ...more] = Object.keys(json);
  const isTagged = key?.startsWith("$") && !key.startsWith("$$") && key !== "$.map";
  if (!isTagged) return readMap(json, path, readValue);
  if (more.length > 0) failFormat(path, `"${key}" alone`, json);
  return readTagged(key, (json as JsonObject)[key], path);
}

function readTagged(key: string, json: Json, path: string): Value {
  if (key === "$.integer" && typeof json === "string" && /^-?\d+$/.test(json)) return BigInt(json);
  if (key === "$.float" && typeof json === "string") return readFloat(json, path);
  if (key === "$.scalar" && Array.isArray(json)) {
    const [number, unit] = [readValue(json[0] ?? null, path), json[1]];
    if ((typeof number === "bigint" || number instanceof Float) && typeof unit === "string") {
      return new Scalar(number, unit);
    }
  }
  if (!key.startsWith("$.") && Array.isArray(json)) {
    const at = `${path}.${key}`;
    return new Call(key.slice(1), json.map((each, index) => readValue(each, `${at}[${index}]`)));
  }
  return failFormat(`${path}.${key}`, "a valid value for this tag", json);
}

function readFloat(text: string, path: string): Float {
  if (text === ".nan") return new Float(NaN);
  if (text === ".inf") return new Float(Infinity);
  if (text === "-.inf") return new Float(-Infinity);
  const value = Number(text);
  return text.trim() === "" || Number.isNaN(value)
    ? failFormat(path, "a float", text)
    : new Float(value);
}

function readMap<T>(
  json: Json,
  path: string,
  read: (json: Json, path: string) => T,
): ReadonlyMap<string, T> {
  if (!isObject(json)) return failFormat(path, "a map", json);
  const pairs = "$.map" in json ? pairsOf(json["$.map"], path) : Object.entries(json)
    .map(([key, value]): [string, Json] => [key.startsWith("$$") ? key.slice(1) : key, value]);
  return new Map(pairs.map(([key, value]) => [key, read(value, `${path}.${key}`)]));
}

function pairsOf(json: Json, path: string): [string, Json][] {
  if (!Array.isArray(json)) failFormat(path, "a list of pairs", json);
  return json.map((pair) =>
    Array.isArray(pair) && pair.length === 2 && typeof pair[0] === "string"
      ? [pair[0], pair[1]]
      : failFormat(path, "a pair", pair)
  );
}

function isObject(json: Json | undefined): json is JsonObject {
  return typeof json === "object" && json !== null && !Array.isArray(json);
}

function optional<K extends string, T>(key: K, value: T | undefined): { [key in K]?: T } {
  return value === undefined ? {} : { [key]: value } as { [key in K]: T };
}

function failFormat(path: string, wanted: string, found: Json | undefined): never {
  fail("CLOUT_FORMAT", {
    what: `Cannot read the graph: "${path}" is not ${wanted}`,
    where: { path },
    why: found === undefined ? "It is missing" : `It is ${JSON.stringify(found).slice(0, 80)}`,
  });
}
