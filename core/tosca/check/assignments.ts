import { nearest } from "../../base/mod.ts";
import type { YamlNode } from "../../yaml/mod.ts";
import { checkExpression, infer } from "../functions/check.ts";
import type { StaticScope } from "../functions/scope.ts";
import { parseExpression } from "../read/expression.ts";
import { capitalised, type Entries, formatNames } from "../read/grammar.ts";
import { suggestNearest } from "../read/suggestions.ts";
import { placeOf } from "../read/report.ts";
import { attributeValue } from "../resolve/attribute_value.ts";
import type { Property } from "../resolve/model.ts";
import { reportFixed } from "../resolve/properties.ts";

/** The entity that receives property or attribute assignments, such as a node template. */
export interface Assignee {
  /** The entity's name in messages, such as `node template "web"`. */
  readonly label: string;
  /** The YAML node at which missing values are reported. */
  readonly key: YamlNode;
  /** The label of the type that defines the values, such as `node type "Server"`. */
  readonly type: string;
  /** Whether the type is only partly resolved, and so may have unknown definitions. */
  readonly isPartial: boolean;
  /** Whether some assignments failed to parse. Missing values are then not reported. */
  readonly isIncomplete?: boolean;
  /** Whether assigning an undefined name is a warning instead of an error. */
  readonly isLoose?: boolean;
}

/** Checks assignments of properties or attributes against their definitions. */
export function checkAssignments(
  assigned: Entries<YamlNode> | undefined,
  defined: ReadonlyMap<string, Property>,
  scope: StaticScope,
  to: Assignee,
  noun: "property" | "attribute",
): void {
  const { report } = scope.model;
  for (const { name, key, value } of assigned?.values() ?? []) {
    const definition = defined.get(name);
    const label = `${noun} "${name}" of ${to.label}`;
    if (!definition) {
      if (!to.isPartial) reportUndefined(scope, key, noun, name, defined.keys(), to, assigned);
      checkValue(value, scope, undefined, label);
      continue;
    }
    if (definition.fixed) {
      reportFixed(scope.model, key, label, definition);
      continue;
    }
    const plain = noun === "attribute" ? attributeValue(value, definition, report, label) : value;
    if (plain) checkValue(plain, scope, definition, label);
  }
  if (noun === "attribute" || to.isIncomplete) return;
  const unknown = [...assigned?.keys() ?? []].filter((name) => !defined.has(name));
  for (const definition of defined.values()) {
    const isGiven = assigned?.has(definition.name) || definition.default || definition.fixed;
    if (isGiven || !definition.isRequired || !definition.schema) continue;
    // Skip a required property that appears to be misspelt: the misspelling was already reported.
    if (nearest(definition.name, unknown) !== undefined) continue;
    report.error("TOSCA_PROPERTY_MISSING", to.key, {
      what: `Cannot complete ${to.label}: property "${definition.name}" has no value`,
      why: `${capitalised(definition.owner)} requires it (${placeOf(definition.key)})`,
      fix: `Assign "${definition.name}" in properties, or give the definition a default`,
    });
  }
}

function checkValue(
  value: YamlNode,
  scope: StaticScope,
  definition: Property | undefined,
  label: string,
): void {
  const expression = parseExpression(value, scope.model.report);
  if (expression) checkExpression(expression, scope, definition?.schema, label);
}

/** Reports an assignment to a name that the type does not define. */
export function reportUndefined(
  scope: Pick<StaticScope, "model">,
  at: YamlNode,
  noun: string,
  name: string,
  known: Iterable<string>,
  to: Pick<Assignee, "label" | "type" | "isLoose">,
  /** Names that are already assigned, and so are not suggested as corrections. */
  taken?: ReadonlyMap<string, unknown>,
): void {
  const names = [...known];
  scope.model.report[to.isLoose ? "warn" : "error"]("TOSCA_UNDEFINED", at, {
    what: `Cannot assign the ${noun} "${name}" of ${to.label}: ${to.type} defines no such ${noun}`,
    why: `It defines ${formatNames(names)}`,
    fix: suggestNearest(name, names.filter((each) => !taken?.has(each))) ??
      `Define "${name}" in the type, or remove it here`,
  });
}

/** Parses a YAML value as an expression and checks it against the expected schema, if there is one. */
export function checkValueNode(
  node: YamlNode,
  scope: StaticScope,
  expected: Parameters<typeof checkExpression>[2],
  label: string,
): void {
  const expression = parseExpression(node, scope.model.report);
  if (!expression) return;
  if (expected) checkExpression(expression, scope, expected, label);
  else infer(expression, scope);
}
