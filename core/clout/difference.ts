import { type Json, type JsonObject, sameJson } from "../base/mod.ts";
import type { Clout, Edge, Vertex } from "./model.ts";
import { edgeKey } from "./query.ts";
import { jsonToClout, jsonToVertex } from "./read.ts";
import { cloutToJson, vertexToJson } from "./write.ts";

/** The diff between two Clouts. Source positions and the order of map keys are ignored. */
export interface CloutDifference {
  /** Changes to the inputs, outputs, groups, policies, metadata and description. */
  readonly service: readonly Change[];
  readonly added: readonly Vertex[];
  readonly removed: readonly string[];
  readonly changed: readonly VertexDifference[];
  /** The new order of all vertex ids. Present only if the additions and removals do not imply that order. */
  readonly order?: readonly string[];
}

export interface VertexDifference {
  readonly id: string;
  /** Whether the node type changed. The vertex then counts as a different node with the same name. */
  readonly isReplaced: boolean;
  readonly changes: readonly Change[];
  /** The new order of all edge keys. Present only if the changes do not imply that order. */
  readonly edgeOrder?: readonly string[];
}

/** One added (no `from`), removed (no `to`) or modified field. Values are in the format of `valueToJson`. */
export interface Change {
  /** The path of the changed field, such as `["properties", "port"]` or `["edges", "connection.0", "target"]`. */
  readonly path: readonly string[];
  readonly from?: Json;
  readonly to?: Json;
}

/** Computes the diff that turns `before` into `after`. */
export function difference(before: Clout, after: Clout): CloutDifference {
  const added = [...after.vertexes.values()].filter(({ id }) => !before.vertexes.has(id));
  const removed = [...before.vertexes.keys()].filter((id) => !after.vertexes.has(id));
  const changed = [...before.vertexes.values()].flatMap((vertex) => {
    const other = after.vertexes.get(vertex.id);
    return other === undefined || other === vertex ? [] : vertexDifference(vertex, other);
  });
  const order = [...after.vertexes.keys()];
  const impliedOrder = [
    ...[...before.vertexes.keys()].filter((id) => after.vertexes.has(id)),
    ...added.map(({ id }) => id),
  ];
  return {
    service: treeChanges(serviceTree(before), serviceTree(after), []),
    added,
    removed,
    changed,
    ...(!sameJson(order, impliedOrder) && { order }),
  };
}

/** Applies a diff: `apply(difference(before, after), before)` equals `after`. */
export function apply({ service, ...diff }: CloutDifference, before: Clout): Clout {
  const removed = new Set(diff.removed);
  const changed = new Map(diff.changed.map((each) => [each.id, each]));
  const vertexes = [...before.vertexes.values()].filter(({ id }) => !removed.has(id))
    .map((vertex) => {
      const change = changed.get(vertex.id);
      return change === undefined ? vertex : applyToVertex(change, vertex);
    });
  const byId = new Map([...vertexes, ...diff.added].map((vertex) => [vertex.id, vertex]));
  const order = diff.order ?? [...byId.keys()];
  return {
    service: jsonToClout(applyToTree(service, serviceTree(before))).service,
    vertexes: new Map(order.map((id) => [id, byId.get(id)!])),
  };
}

function vertexDifference(before: Vertex, after: Vertex): VertexDifference[] {
  const changes = treeChanges(vertexTree(before), vertexTree(after), []);
  const order = after.edges.map(edgeKey);
  const kept = before.edges.map(edgeKey).filter((key) => order.includes(key));
  const impliedOrder = [...kept, ...order.filter((key) => !kept.includes(key))];
  const isReordered = !sameJson(order, impliedOrder);
  if (changes.length === 0 && !isReordered) return [];
  return [{
    id: after.id,
    isReplaced: before.types[0] !== after.types[0],
    changes,
    ...(isReordered && { edgeOrder: order }),
  }];
}

function applyToVertex({ changes, edgeOrder }: VertexDifference, before: Vertex): Vertex {
  const tree = applyToTree(changes, vertexTree(before));
  const edges = (tree.edges ?? {}) as JsonObject;
  const order = edgeOrder ?? Object.keys(edges);
  const vertex = jsonToVertex({ ...tree, edges: order.map((key) => edges[key]) });
  const sources = new Map(before.edges.map((edge) => [edgeKey(edge), edge.source]));
  return withSource(
    { ...vertex, edges: vertex.edges.map((edge) => withSource(edge, sources.get(edgeKey(edge)))) },
    before.source,
  );
}

function withSource<T extends Vertex | Edge>(element: T, source: T["source"]): T {
  return source === undefined ? element : { ...element, source };
}

function serviceTree(clout: Clout): JsonObject {
  return cloutToJson({ ...clout, vertexes: new Map() }, { withoutSources: true });
}

/** Converts a vertex to a JSON tree with the edges keyed by name, so that edges are compared individually. */
function vertexTree(vertex: Vertex): JsonObject {
  const json = vertexToJson(vertex, { withoutSources: true });
  const edges = (json.edges ?? []) as readonly JsonObject[];
  return {
    ...json,
    edges: Object.fromEntries(vertex.edges.map((edge, index) => [edgeKey(edge), edges[index]])),
  };
}

function treeChanges(
  from: Json | undefined,
  to: Json | undefined,
  path: readonly string[],
): Change[] {
  if (isBranch(from) && isBranch(to)) {
    return union(Object.keys(from), Object.keys(to)).flatMap((key) =>
      treeChanges(own(from, key), own(to, key), [...path, key])
    );
  }
  if (from !== undefined && to !== undefined && sameJson(from, to)) return [];
  return [{ path, ...(from !== undefined && { from }), ...(to !== undefined && { to }) }];
}

function applyToTree(changes: readonly Change[], tree: JsonObject): JsonObject {
  return changes.reduce((json, change) => withChange(json, change.path, change.to), tree);
}

function withChange(json: JsonObject, path: readonly string[], to: Json | undefined): JsonObject {
  const [key, ...rest] = path;
  if (rest.length === 0) {
    if (to !== undefined) return { ...json, [key]: to };
    return Object.fromEntries(Object.entries(json).filter(([each]) => each !== key));
  }
  return { ...json, [key]: withChange(own(json, key) as JsonObject, rest, to) };
}

/** Whether the diff descends into a JSON value. A tagged value (`{"$.float": …}` or a call) is compared as a whole. */
function isBranch(json: Json | undefined): json is JsonObject {
  return typeof json === "object" && json !== null && !Array.isArray(json) &&
    !Object.keys(json).some((key) => /^\$(?!\$)/.test(key));
}

function own(json: JsonObject, key: string): Json | undefined {
  return Object.hasOwn(json, key) ? json[key] : undefined;
}

function union(a: readonly string[], b: readonly string[]): string[] {
  const known = new Set(a);
  return [...a, ...b.filter((key) => !known.has(key))];
}
