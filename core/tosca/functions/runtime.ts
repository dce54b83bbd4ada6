import { Call, type GraphCall, isDeferred, readGraphCall, type Value } from "../../clout/mod.ts";
import { Datum, fromValue, toValue } from "./datum.ts";
import { selectNested } from "./evaluate.ts";
import { builtInFunctions, EvaluationError, fitsKind } from "./library/mod.ts";
import { baseOf } from "./coerce.ts";
import { nativeFunction } from "./native_functions.ts";

/** The result of evaluating a value at run time. */
export type Evaluation =
  | { readonly value: Value }
  /** The value is not available yet. `waitsFor` describes the missing dependency. */
  | { readonly waitsFor: string }
  | { readonly problem: string };

/** Supplies runtime values to `evaluateValue`. */
export interface AttributeSource {
  /**
   * Returns the attribute, property or artifact path that a call refers to, ignoring nested keys. Returns `undefined`
   * if the value is not available yet. The result may contain further calls.
   */
  read(call: GraphCall): Value | undefined;
}

/** Evaluation deeper than this is treated as a dependency cycle. */
const depthMax = 64;

/** Evaluates the deferred calls in a Clout value, using the current runtime values. */
export function evaluateValue(value: Value, source: AttributeSource): Evaluation {
  try {
    return { value: new Evaluator(source).evaluate(value, 0) };
  } catch (error) {
    if (error instanceof NotAvailable) return { waitsFor: error.message };
    if (error instanceof EvaluationError) return { problem: error.why };
    throw error;
  }
}

class NotAvailable extends Error {}

class Evaluator {
  constructor(readonly source: AttributeSource) {}

  evaluate(value: Value, depth: number): Value {
    if (depth > depthMax) throw new EvaluationError("it depends on itself");
    if (!isDeferred(value)) return value;
    if (value instanceof Call) return this.#call(value, depth);
    if (value instanceof Map) {
      return new Map([...value].map(([key, each]) => [key, this.evaluate(each, depth + 1)]));
    }
    return (value as readonly Value[]).map((each) => this.evaluate(each, depth + 1));
  }

  #call(call: Call, depth: number): Value {
    const graph = readGraphCall(call);
    if (graph) return this.#read(graph, depth);
    const args = call.args.map((each) => fromValue(this.evaluate(each, depth + 1)));
    const builtIn = builtInFunctions.get(call.name);
    const own = builtIn ? undefined : nativeFunction(call.name);
    if (!builtIn && !own) {
      const hint = /(^|:)secret$/.test(call.name)
        ? ": it must be the whole input of an operation, or part of the command, entrypoint or health check of a process or container, and its argument must be known at the deploy"
        : "";
      throw new EvaluationError(`the function "$${call.name}" cannot be run here${hint}`);
    }
    for (const [index, arg] of args.entries()) {
      const kind = builtIn?.params[Math.min(index, builtIn.params.length - 1)];
      const base = baseOf(arg);
      if (kind && base && !fitsKind(base, kind)) {
        throw new EvaluationError(`"$${call.name}" cannot take ${base} as argument ${index}`);
      }
    }
    return toValue(new Datum(builtIn ? builtIn.run(args) : own!(args), undefined));
  }

  #read(graph: GraphCall, depth: number): Value {
    const found = this.source.read(graph);
    if (found === undefined) throw new NotAvailable(`${graph.name} of ${placeOf(graph)}`);
    let at = fromValue(this.evaluate(found, depth + 1));
    for (const key of graph.nested) {
      const inner = selectNested(at, fromValue(this.evaluate(key, depth + 1)).content);
      if (!inner) {
        throw new EvaluationError(`${graph.name} of ${placeOf(graph)} has no part "${key}"`);
      }
      at = inner;
    }
    return toValue(at);
  }
}

function placeOf({ path }: GraphCall): string {
  if (path.edge) return `${path.vertex}'s ${path.edge.name}[${path.edge.index}]`;
  return path.capability === undefined ? path.vertex : `${path.vertex}'s ${path.capability}`;
}
