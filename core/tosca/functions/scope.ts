import type { YamlNode } from "../../yaml/mod.ts";
import type { CallExpression, Literal } from "../read/expression.ts";
import type { CustomFunction, Model, Parameter, Schema, ToscaFile } from "../resolve/model.ts";
import type { Datum } from "./datum.ts";
import type { NodeView, View } from "./views.ts";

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
  /** Values to use instead of these literals, such as strings with references to variables. */
  readonly replacements?: ReadonlyMap<Literal, Datum>;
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

/** The names and types that an expression can refer to during static checking, before the graph exists. */
export interface StaticScope extends Pick<Scope, "model" | "toscaFile" | "functions"> {
  /** The entity that `SELF` refers to; `undefined` if `SELF` is not allowed. */
  readonly self?: View;
  /** The node templates; `undefined` in type definitions, whose paths must start at `SELF`. */
  readonly templates?: ReadonlyMap<string, NodeView>;
  /** Whether more node templates may exist in a section that failed to parse. */
  readonly mayHaveMore?: boolean;
  /** The service's inputs; `undefined` in type definitions. */
  readonly inputs?: ReadonlyMap<string, Parameter>;
  /** The type of `$value`; `undefined` outside validation clauses. */
  readonly validatedSchema?: Schema | "anything";
  readonly hasNodeIndex?: boolean;
  readonly hasRelationshipIndex?: boolean;
}
