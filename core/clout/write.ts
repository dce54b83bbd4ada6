import { Float, type Json, type JsonObject } from "../base/mod.ts";
import type {
  Activity,
  Artifact,
  Capability,
  Clout,
  Edge,
  Group,
  Interface,
  Operation,
  Policy,
  Substitution,
  Vertex,
  Workflow,
} from "./model.ts";
import { ownNames, withAllValues } from "./own.ts";
import { Call, Scalar, type Value, type ValueMap } from "./value.ts";

/** The version number of the serialised Clout format. */
export const cloutFormat = 1;

export interface CloutWriteOptions {
  /** Omits the source position of each element. */
  readonly withoutSources?: boolean;
}

/**
 * Serialises a Clout to JSON. `jsonToClout` is the inverse.
 *
 * Empty fields are omitted. A value that JSON cannot represent becomes an object with a single `$` key. A map key that
 * starts with `$` is escaped with a second `$` (as in TOSCA 2.0, section 10.1):
 *
 *     1                                   an integer (any number without a fraction)
 *     1.5                                 a float
 *     {"$.float": "1.0"}                  a whole or non-finite float
 *     {"$.integer": "9007199254740993"}   an integer beyond 2^53
 *     {"$.scalar": [10, "s"]}             a number with its unit
 *     {"$get_attribute": ["web", "pid"]}  a call
 *     {"$.map": [["2", …], ["10", …]]}    a map whose key order an object would not preserve
 *
 * `tellsOwn` marks a Clout in which each element lists its user-defined values under `own`. Clouts of the first release
 * lack this marker. `profileRevision` is the release of the built-in profile that `own` refers to. Clouts of the first
 * two releases lack that field.
 */
export function cloutToJson(clout: Clout, options: CloutWriteOptions = {}): JsonObject {
  const { service } = clout;
  return compact({
    format: cloutFormat,
    tellsOwn: true,
    profileRevision: 3,
    description: service.description,
    metadata: valueMapToJson(service.metadata),
    inputs: valueMapToJson(service.inputs),
    outputs: valueMapToJson(service.outputs),
    groups: service.groups.map(groupToJson),
    policies: service.policies.map((each) => policyToJson(each, options)),
    workflows: service.workflows?.map((each) => workflowToJson(each, options)),
    vertexes: [...clout.vertexes.values()].map((vertex) => vertexToJson(vertex, options)),
  });
}

/** Serialises a Clout to JSON text, which is also valid YAML. Equal Clouts produce identical bytes. */
export function writeClout(clout: Clout, options: CloutWriteOptions = {}): string {
  return `${JSON.stringify(cloutToJson(clout, options), undefined, 2)}\n`;
}

/** Serialises a value in the format that `cloutToJson` describes. */
export function valueToJson(value: Value): Json {
  if (typeof value === "bigint") return integerToJson(value);
  if (value instanceof Float) return floatToJson(value);
  if (value instanceof Scalar) {
    return { "$.scalar": [valueToJson(value.number), value.unit] };
  }
  if (value instanceof Call) return { [`$${value.name}`]: value.args.map(valueToJson) };
  if (Array.isArray(value)) return value.map(valueToJson);
  if (value instanceof Map) return valueMapToJson(value);
  return value as null | boolean | string;
}

/** Serialises a map of values in the format that `cloutToJson` describes. */
export function valueMapToJson(map: ValueMap): JsonObject {
  return mapToJson(map, valueToJson);
}

/** Serialises a vertex and its edges. */
export function vertexToJson(element: Vertex, options: CloutWriteOptions = {}): JsonObject {
  const vertex = withAllValues(element);
  return compact({
    id: vertex.id,
    name: vertex.name,
    index: vertex.index,
    count: vertex.count,
    types: vertex.types,
    metadata: valueMapToJson(vertex.metadata),
    properties: valueMapToJson(vertex.properties),
    attributes: valueMapToJson(vertex.attributes),
    own: [...ownNames(element)],
    capabilities: mapToJson(vertex.capabilities, capabilityToJson),
    artifacts: mapToJson(vertex.artifacts, artifactToJson),
    interfaces: mapToJson(vertex.interfaces, interfaceToJson),
    edges: vertex.edges.map((edge) => edgeToJson(edge, options)),
    substitution: vertex.substitution && substitutionToJson(vertex.substitution, options),
    source: sourceToJson(vertex, options),
  });
}

function substitutionToJson(element: Substitution, options: CloutWriteOptions): JsonObject {
  return compact({
    template: element.template,
    service: element.service && cloutToJson(element.service, options),
    capabilities: mapToJson(
      element.capabilities,
      ({ vertex, capability }) => ({ vertex, capability }),
    ),
    operations: element.operations && mapToJson(element.operations, (workflow) => ({ workflow })),
    inputs: element.inputs && valueMapToJson(element.inputs),
  });
}

function edgeToJson(element: Edge, options: CloutWriteOptions): JsonObject {
  const edge = withAllValues(element);
  return compact({
    name: edge.name,
    index: edge.index,
    types: edge.types,
    metadata: valueMapToJson(edge.metadata),
    target: edge.target,
    isExact: edge.isExact,
    capability: edge.capability,
    properties: valueMapToJson(edge.properties),
    attributes: valueMapToJson(edge.attributes),
    own: [...ownNames(element)],
    interfaces: mapToJson(edge.interfaces, interfaceToJson),
    allocation: valueMapToJson(edge.allocation),
    filter: edge.filter === undefined ? undefined : valueToJson(edge.filter),
    source: sourceToJson(edge, options),
  });
}

function capabilityToJson(capability: Capability): JsonObject {
  return compact({
    types: capability.types,
    properties: valueMapToJson(capability.properties),
    attributes: valueMapToJson(capability.attributes),
    isExternal: capability.isExternal,
  });
}

function artifactToJson(artifact: Artifact): JsonObject {
  return compact({
    types: artifact.types,
    file: artifact.file,
    properties: valueMapToJson(artifact.properties),
    checksum: artifact.checksum && { ...artifact.checksum },
  });
}

function interfaceToJson(element: Interface): JsonObject {
  return compact({
    types: element.types,
    operations: mapToJson(element.operations, operationToJson),
  });
}

/** An empty implementation differs from a missing implementation, so it is written as `{}` instead of being omitted. */
function operationToJson({ implementation, inputs, mapped, sets }: Operation): JsonObject {
  const rest = compact({
    inputs: valueMapToJson(inputs),
    mapped,
    sets: sets && mapToJson(sets, ({ path, type }) => ({ path, type })),
  });
  if (!implementation) return rest;
  const { primary, dependencies } = implementation;
  return { implementation: compact({ primary, dependencies }), ...rest };
}

function groupToJson(group: Group): JsonObject {
  return compact({ ...group, properties: valueMapToJson(group.properties) });
}

function policyToJson(policy: Policy, options: CloutWriteOptions): JsonObject {
  const { name, types, properties, targets, triggers } = withAllValues(policy);
  return compact({
    name,
    types,
    properties: valueMapToJson(properties),
    own: [...ownNames(policy)],
    targets,
    triggers: triggers?.map(({ name, event, condition, action, source }) =>
      compact({
        name,
        event,
        condition: condition === undefined ? undefined : valueToJson(condition),
        action: action.map(activityToJson),
        source: sourceToJson({ source }, options),
      })
    ),
    source: sourceToJson(policy, options),
  });
}

function workflowToJson(element: Workflow, options: CloutWriteOptions): JsonObject {
  return compact({
    name: element.name,
    description: element.description,
    inputs: valueMapToJson(element.inputs),
    precondition: element.precondition === undefined
      ? undefined
      : valueToJson(element.precondition),
    steps: element.steps.map((step) =>
      compact({
        name: step.name,
        target: step.target,
        requirement: step.requirement,
        filter: step.filter === undefined ? undefined : valueToJson(step.filter),
        activities: step.activities.map(activityToJson),
        onSuccess: step.onSuccess,
        onFailure: step.onFailure,
        source: sourceToJson(step, options),
      })
    ),
    implementation: element.implementation,
    inputTypes: element.inputTypes && valueMapToJson(element.inputTypes),
    outputs: element.outputs,
    source: sourceToJson(element, options),
  });
}

function activityToJson({ kind, name, inputs }: Activity): JsonObject {
  return compact({ kind, name, inputs: valueMapToJson(inputs) });
}

function sourceToJson({ source }: Pick<Vertex, "source">, options: CloutWriteOptions) {
  return options.withoutSources || !source ? undefined : compact({ ...source });
}

function integerToJson(value: bigint): Json {
  const number = Number(value);
  return Number.isSafeInteger(number) ? number : { "$.integer": value.toString() };
}

function floatToJson(float: Float): Json {
  const { value } = float;
  return Number.isFinite(value) && !Number.isInteger(value)
    ? value
    : { "$.float": float.toString() };
}

/**
 * Uses the `$.map` form if a key is numeric or `__proto__`, because a JavaScript object would reorder or drop such
 * keys.
 */
function mapToJson<T>(map: ReadonlyMap<string, T>, toJson: (value: T) => Json): JsonObject {
  const keys = [...map.keys()];
  if (keys.some((key) => /^\d+$/.test(key) || key === "__proto__")) {
    return { "$.map": [...map].map(([key, value]) => [key, toJson(value)]) };
  }
  return Object.fromEntries(
    [...map].map(([key, value]) => [key.startsWith("$") ? `$${key}` : key, toJson(value)]),
  );
}

/** Omits fields that are `undefined`, an empty list or an empty map. */
function compact(parts: Record<string, Json | undefined>): JsonObject {
  return Object.fromEntries(
    Object.entries(parts).filter((entry): entry is [string, Json] => !isEmpty(entry[1])),
  );
}

function isEmpty(value: Json | undefined): boolean {
  if (value === undefined) return true;
  if (Array.isArray(value)) return value.length === 0;
  return typeof value === "object" && value !== null && Object.keys(value).length === 0;
}
