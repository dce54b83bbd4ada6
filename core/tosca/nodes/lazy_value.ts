import type { YamlNode } from "../../yaml/mod.ts";
import { conform } from "../functions/conform.ts";
import type { Datum } from "../functions/datum.ts";
import { evaluate } from "../functions/evaluate.ts";
import { type Scope, textOf } from "../functions/scope.ts";
import { type Expression, parseExpression } from "../read/expression.ts";
import type { Entries } from "../read/grammar.ts";
import { placeOf } from "../read/report.ts";
import { attributeValue } from "../resolve/attribute_value.ts";
import type { Evaluated, Property, Schema, ToscaFile } from "../resolve/model.ts";
import { withoutOmittedInputs } from "./omitted_inputs.ts";

/** The source of a value: an assignment, a default, a fixed value, or an already evaluated value from outside. */
export type Origin = "assigned" | "default" | "fixed" | "external";

/** The entity that a lazy value belongs to. */
interface Owner {
  readonly label: string;
}

/**
 * A value in the graph that is evaluated on first access and then cached.
 *
 * Access during its own evaluation is reported as a dependency cycle. Every value of every node has an instance, so the
 * label is built only when a problem needs it.
 */
export class LazyValue {
  #state: "new" | "busy" | "done" = "new";
  #value: Datum | undefined;

  constructor(
    /** The name in messages: `property "port"` if there is an owner, otherwise the full label. */
    readonly name: string,
    readonly owner: Owner | undefined,
    readonly expression: Expression | undefined,
    readonly schema: Schema | undefined,
    readonly scope: Scope,
    readonly origin: Origin,
  ) {}

  /** Wraps a value that is already evaluated. */
  static of(name: string, value: Datum, scope: Scope): LazyValue {
    const lazyValue = new LazyValue(name, undefined, undefined, value.schema, scope, "external");
    lazyValue.#value = value;
    lazyValue.#state = "done";
    return lazyValue;
  }

  /** The name in messages, such as `property "port" of node template "web"`. */
  get label(): string {
    return this.owner ? `${this.name} of ${this.owner.label}` : this.name;
  }

  /** The evaluated value, or `undefined` if evaluation failed and was reported. */
  get value(): Datum | undefined {
    if (this.#state === "done") return this.#value;
    const { evaluating } = this.scope.model;
    if (this.#state === "busy") {
      this.#reportCycle(evaluating.slice(evaluating.indexOf(this)));
      return undefined;
    }
    if (evaluating.length >= depthMax) throw new TooDeepError(this);
    return evaluating.length > 0 ? this.#get() : this.#getStepwise();
  }

  /**
   * Evaluates without overflowing the stack: if a dependency chain is too deep, evaluates the deeper values first and
   * retries.
   */
  #getStepwise(): Datum | undefined {
    const stack: LazyValue[] = [this];
    for (let lazyValue = stack.at(-1); lazyValue; lazyValue = stack.at(-1)) {
      try {
        lazyValue.#get();
        stack.pop();
      } catch (error) {
        if (!(error instanceof TooDeepError)) throw error;
        const { lazyValue: deeper } = error;
        if (stack.includes(deeper)) {
          this.#reportCycle(stack.slice(stack.indexOf(deeper)));
          for (const each of stack) each.#state = "done";
          return undefined;
        }
        stack.push(deeper);
      }
    }
    return this.#value;
  }

  #get(): Datum | undefined {
    if (this.#state === "done") return this.#value;
    const { expression, schema, scope, origin } = this;
    const known = origin === "default" && expression ? plainDefaults.get(expression) : undefined;
    if (known && known.schema === schema) {
      this.#state = "done";
      return this.#value = known;
    }
    this.#state = "busy";
    const { evaluating } = scope.model;
    evaluating.push(this);
    try {
      this.#value = scope.model.report.unmuted(() => {
        const { graph } = scope;
        return graph ? graph.withoutProvisionalValues(() => this.#evaluate()) : this.#evaluate();
      });
      this.#state = "done";
    } finally {
      evaluating.pop();
      // After a `PendingError`, reset the state so that the next access retries the evaluation.
      if (this.#state === "busy") this.#state = "new";
    }
    return this.#value;
  }

  /** Evaluates the value provisionally for a node filter, without caching the result or reporting problems. */
  get preview(): Datum | undefined {
    if (this.#state === "busy") return undefined;
    if (this.expression === undefined) return this.#value;
    const { model } = this.scope;
    if (model.previewDepth >= depthMax) return this.value;
    const before = this.#state;
    this.#state = "busy";
    model.previewDepth++;
    try {
      return model.report.quietly(() => this.#evaluate());
    } finally {
      model.previewDepth--;
      this.#state = before;
    }
  }

  #evaluate(): Datum | undefined {
    const { expression, schema, scope, origin } = this;
    const found = expression && evaluate(expression, scope, schema);
    const result = found && schema ? conform(found, schema, scope, this.label) : found;
    if (result && origin === "default" && isPlain(expression!, schema)) {
      plainDefaults.set(expression!, result);
    }
    return result;
  }

  #reportCycle(cycle: readonly Evaluated[]): void {
    const first = cycle[0].expression;
    if (!first) return;
    this.scope.model.report.error("TOSCA_EVALUATION_CYCLE", first.at, {
      what: `Cannot evaluate ${cycle[0].label}: it depends on itself`,
      why: `The cycle is ${
        [...cycle, cycle[0]].map((each) =>
          `${each.label}${each.expression ? ` (${placeOf(each.expression.at)})` : ""}`
        ).join(" → ")
      }`,
      fix: "Break the cycle by assigning one of these values directly",
    });
  }
}

/** The maximum depth of nested evaluations, to avoid a stack overflow. */
const depthMax = 100;

/** Thrown if evaluations nest too deeply. `lazyValue` must be evaluated first. */
class TooDeepError extends Error {
  constructor(readonly lazyValue: LazyValue) {
    super(`${lazyValue.label} is nested too deeply in other evaluations`);
  }
}

/** A cache of literal defaults, which are the same for every node. */
const plainDefaults = new WeakMap<Expression, Datum>();

/**
 * Whether an expression is a literal of a built-in type without validation, so that its value can be shared between
 * nodes.
 */
function isPlain(expression: Expression, schema: Schema | undefined): boolean {
  return expression.kind === "literal" && schema !== undefined && schema.type.isBuiltIn &&
    schema.clauses.length === 0;
}

/** Lazy values, keyed by property or attribute name. */
export type LazyValues = ReadonlyMap<string, LazyValue>;

/** A shared empty map, which saves memory because most relationships and capabilities have no values. */
export const noValues: LazyValues = new Map();

/** Creates a lazy value for each definition that has a fixed, assigned or default value. */
export function lazyValuesOf(
  defined: ReadonlyMap<string, Property>,
  assigned: Entries<YamlNode> | undefined,
  scope: Scope,
  owner: Owner,
  noun: "property" | "attribute",
): LazyValues {
  let lazyValues: Map<string, LazyValue> | undefined;
  for (const property of defined.values()) {
    const given = assigned?.get(property.name)?.value;
    const value = given && noun === "attribute" ? attributeValue(given, property) : given;
    const lazyValue = makeSlot(property, value, scope, owner, noun);
    if (lazyValue) (lazyValues ??= new Map()).set(property.name, lazyValue);
  }
  return lazyValues ?? noValues;
}

function makeSlot(
  property: Property,
  assigned: YamlNode | undefined,
  scope: Scope,
  owner: Owner,
  noun: string,
): LazyValue | undefined {
  const [node, toscaFile, origin]: [YamlNode | undefined, ToscaFile, Origin] = property.fixed
    ? [property.fixed.node, property.fixed.toscaFile, "fixed"]
    : assigned
    ? [assigned, scope.toscaFile, "assigned"]
    : [property.default?.node, property.default?.toscaFile ?? scope.toscaFile, "default"];
  if (!node) return undefined;
  const written = parseExpression(node, scope.model.report);
  const expression = written &&
    withoutOmittedInputs(written, scope.graph?.omittedInputs ?? noInputs);
  if (written && !expression) return slotWithoutInput(property, written, scope, owner, noun);
  const inner = toscaFile === scope.toscaFile ? scope : { ...scope, toscaFile };
  return new LazyValue(
    `${noun} "${property.name}"`,
    owner,
    expression,
    property.schema,
    inner,
    origin,
  );
}

const noInputs: ReadonlySet<string> = new Set();

/**
 * Handles a property that is assigned an omitted optional input: uses the default, or reports an error if the property
 * is required.
 */
function slotWithoutInput(
  property: Property,
  written: Expression,
  scope: Scope,
  owner: Owner,
  noun: string,
): LazyValue | undefined {
  if (property.default && property.default.node !== written.at) {
    return makeSlot(property, undefined, scope, owner, noun);
  }
  if (!property.isRequired || noun === "attribute") return undefined;
  const text = textOf(written.at);
  scope.model.report.error("TOSCA_INPUT", written.at, {
    what: `Cannot set ${noun} "${property.name}" of ${owner.label}: ${text} has no value`,
    why: `The ${noun} is required and has no default; the input is optional and was not given`,
    fix: "Give the input a value or a default",
    topic: property.name,
  });
}
