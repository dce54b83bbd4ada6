/** The allow-list of confined namespaces, from `profiles/confinement.json`. A type or property that is not listed is refused. */

import declared from "../../../../profiles/confinement.json" with { type: "json" };

export type ClassifiedKind = keyof typeof declared;

/** `refused` gives the reason. `restricted` names one of the `valueChecks`. */
export type PropertyRule = "allowed" | {
  readonly refused: string;
  /** The check that replaces the refusal for a container with a user namespace. */
  readonly inUserNamespace?: string;
} | {
  readonly restricted: string;
  /** The check does not depend on the value, so the value may come from attributes. */
  readonly mayBeUnknown?: boolean;
};

export interface TypeRule {
  /** The reason why templates cannot use this type. A built-in type that derives from the type may still be allowed. */
  readonly refused?: string;
  /** The type from which the rules for properties are inherited. */
  readonly parent?: string;
  readonly properties?: Readonly<Record<string, PropertyRule>>;
  /** Properties that must have a value when the service is planned. */
  readonly required?: readonly string[];
  /** The only plugin that may implement the type. */
  readonly plugin?: string;
  /** Restricted properties may depend on attributes, because the host checks their final values. */
  readonly isCheckedOnHost?: boolean;
  /** The node types that a relationship may start at and lead to. By default, all allowed types. */
  readonly sources?: readonly string[];
  readonly targets?: readonly string[];
}

export const allowList = declared as Readonly<
  Record<ClassifiedKind, Readonly<Record<string, TypeRule>>>
>;

/** Returns the rule for an element, with the inherited rules for properties, or a rule that refuses the element. */
export function ruleFor(kind: ClassifiedKind, types: readonly string[]): TypeRule {
  const start = types.findIndex(isBuiltIn);
  if (start < 0) return { refused: "The type does not derive from a type of org.khutulun" };
  const lineage = types.slice(start);
  const rules = lineage.map((type): TypeRule | undefined => allowList[kind][type]);
  const [rule] = rules;
  if (rule === undefined) return { refused: "The type is not on the allow-list" };
  if (rule.refused !== undefined) return { refused: rule.refused };
  // Plugins select their behavior by type names, and a template can give its own types the names of built-in types.
  if (rules.some((each, at) => each === undefined || each.parent !== lineage[at + 1])) {
    return { refused: "The type has the name of a built-in type, but other ancestors" };
  }
  const inherited = rules.toReversed().map((each) => each!.properties);
  return { ...rule, properties: Object.assign(Object.create(null), ...inherited) };
}

/** The types of the Simple Profile count too, because the planner gives some of them a meaning. None of them is allowed. */
export function isBuiltIn(type: string): boolean {
  return type.startsWith("org.khutulun:") || type.startsWith("org.oasis-open.simple:");
}
