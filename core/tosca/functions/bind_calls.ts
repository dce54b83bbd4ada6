import {
  Call,
  type Clout,
  type Edge,
  graphCall,
  type GraphFunction,
  type GraphPath,
  isDeferred,
  type Value,
  type ValueMap,
  type Vertex,
} from "../../clout/mod.ts";
import { fromValue, toValue } from "./datum.ts";
import { selectNested } from "./evaluate.ts";
import { EvaluationError } from "./library/mod.ts";
import { parsePath, type PathIndex, type PathStep } from "./path.ts";
import type { Evaluation } from "./runtime.ts";

/** The context in which a workflow's or trigger's expression is evaluated. */
export interface BindingContext {
  readonly clout: Clout;
  /** The vertex that `SELF` refers to; `undefined` for service-level expressions. */
  readonly self?: Vertex;
  /** The inputs of the workflow and of the service. */
  readonly inputs: ValueMap;
  /** The name prefix of the substituting service that contains the expression, such as `machine.`. */
  readonly prefix?: string;
}

/**
 * Binds the calls that a Clout stores unresolved, such as those in workflows. Substitutes inputs and resolves paths to
 * vertex ids, so that `evaluateValue` can evaluate the result.
 */
export function bindCalls(value: Value, place: BindingContext): Evaluation {
  try {
    return { value: bind(value, place) };
  } catch (error) {
    if (error instanceof EvaluationError) return { problem: error.why };
    throw error;
  }
}

function bind(value: Value, place: BindingContext): Value {
  if (!isDeferred(value)) return value;
  if (value instanceof Map) {
    return new Map([...value].map(([key, each]) => [key, bind(each, place)]));
  }
  if (!(value instanceof Call)) {
    return (value as readonly Value[]).map((each) => bind(each, place));
  }
  const args = value.args.map((each) => bind(each, place));
  switch (value.name) {
    case "get_input":
      return inputOf(args, place);
    case "node_index":
      return BigInt(selfOf(place, "$node_index").index);
    case "get_attribute":
    case "get_property":
    case "get_artifact":
      return typeof args[0] === "string" ? readOf(value.name, args, place) : value;
    default:
      return new Call(value.name, args);
  }
}

function inputOf([name, ...keys]: readonly Value[], { inputs }: BindingContext): Value {
  const found = inputs.get(String(name));
  if (found === undefined) throw new EvaluationError(`the input "${name}" has no value`);
  let at = fromValue(found);
  for (const key of keys) {
    const inner = selectNested(at, fromValue(key).content);
    if (!inner) throw new EvaluationError(`the input "${name}" has no part "${key}"`);
    at = inner;
  }
  return toValue(at);
}

function selfOf({ self }: BindingContext, asked: string): Vertex {
  if (self) return self;
  throw new EvaluationError(
    `"${asked}" is not available here: the expression does not belong to a node`,
  );
}

/** The current position while following a TOSCA Path. */
interface Position {
  readonly vertex: Vertex;
  readonly edge?: Edge;
  readonly capability?: string;
}

function readOf(name: GraphFunction, args: readonly Value[], place: BindingContext): Value {
  const parsed = parsePath(
    args.map((each) => ({
      content: typeof each === "string" || typeof each === "bigint" ? each : undefined,
      at: undefined,
    })),
    place.self && "node",
  );
  if (!("steps" in parsed)) throw new EvaluationError(parsed.why);
  let found: readonly Position[] = [];
  for (const step of parsed.steps) found = follow(found, step, place);
  const [what, ...nested] = args.slice(parsed.length);
  const calls = found.map((each) =>
    graphCall({ function: name, path: pathOf(each), name: String(what), nested })
  );
  if (parsed.steps.some((step) => "index" in step && step.index === "ALL")) return calls;
  if (calls.length > 0) return calls[0];
  throw new EvaluationError(`the path of "$${name}" matches no node or relationship`);
}

function follow(from: readonly Position[], step: PathStep, place: BindingContext): Position[] {
  const { clout, prefix = "" } = place;
  const vertexes = [...clout.vertexes.values()];
  const at = (id: string) => clout.vertexes.get(id)!;
  switch (step.kind) {
    case "self":
      return [{ vertex: selfOf(place, "SELF") }];
    case "template":
      return chosen(vertexes.filter(({ name }) => name === prefix + step.name), step.index)
        .map((vertex) => ({ vertex }));
    case "requirement":
      return from.flatMap(({ vertex }) =>
        chosen(vertex.edges.filter(({ name }) => name === step.name), step.index)
          .map((edge) => ({ vertex, edge }))
      );
    case "capability":
      return from.map(({ vertex }) => ({ vertex, capability: step.name }));
    case "source":
      return from.map(({ vertex }) => ({ vertex }));
    case "target":
      return from.map(({ edge }) => ({ vertex: at(edge!.target) }));
    case "relationship capability":
      return from.map(({ edge }) => ({ vertex: at(edge!.target), capability: edge!.capability }));
    case "incoming":
      return from.flatMap(({ vertex: { id }, capability }) => {
        const incoming = vertexes.flatMap((vertex) =>
          vertex.edges.filter((edge) => edge.target === id && edge.capability === capability)
            .map((edge) => ({ vertex, edge }))
        );
        return chosen(incoming, step.index);
      });
  }
}

function chosen<T>(all: readonly T[], index: PathIndex): readonly T[] {
  if (index === "ALL") return all;
  if (index === "unknown") throw new EvaluationError("an index in its path is not known");
  return all.slice(Number(index)).slice(0, 1);
}

function pathOf({ vertex: { id }, edge, capability }: Position): GraphPath {
  if (!edge) return { vertex: id, ...(capability !== undefined && { capability }) };
  return { vertex: id, edge: { name: edge.name, index: edge.index } };
}
