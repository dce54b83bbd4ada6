import type { YamlNode } from "../../yaml/mod.ts";
import type { CallExpression } from "../read/expression.ts";
import type { CustomFunction } from "../resolve/custom_function.ts";
import type { ToscaFile } from "../resolve/load_files.ts";
import type { Model } from "../resolve/model.ts";
import type { Datum } from "./datum.ts";

/** The context in which an expression is evaluated. */
export interface Scope {
  readonly model: Model;
  /** The file whose namespace resolves the names in the expression. */
  readonly toscaFile: ToscaFile;
  /** Functions that the service template defines or refines. */
  readonly functions?: ReadonlyMap<string, CustomFunction>;
  /** The value of `$value`, inside validation clauses. */
  readonly value?: Datum;
  /** Access to the graph. If absent, graph query functions are deferred. */
  readonly graph?: GraphAccess;
}

/** Evaluates graph query functions relative to a node, a relationship or the service. */
export interface GraphAccess {
  /** The names of optional inputs that have no value. */
  readonly omittedInputs: ReadonlySet<string>;
  /** Evaluates a graph query function. On failure, reports the problem and returns `undefined`. */
  call(call: CallExpression, args: readonly Datum[]): Datum | undefined;
  /** Runs `run` without the provisional views used during target selection, so that the result is safe to cache. */
  withoutProvisionalValues<T>(run: () => T): T;
}

/** Resolves a function name in a scope. */
export function findFunction(
  scope: Pick<Scope, "model" | "toscaFile" | "functions">,
  name: string,
): CustomFunction | undefined {
  return scope.functions?.get(name) ?? scope.model.function(scope.toscaFile, name);
}

/** Returns the source text of a YAML node, collapsed to one line and truncated. */
export function textOf(node: YamlNode, lengthMax = 80): string {
  const text = node.source.text.slice(node.start, node.end).replaceAll(/\s+/g, " ").trim();
  return text.length <= lengthMax ? text : `${text.slice(0, lengthMax - 1)}…`;
}
