import { Call } from "../../clout/mod.ts";
import type { Clause } from "../resolve/model.ts";
import { type Datum, DatumList, DatumMap } from "./datum.ts";
import { describeClauses } from "./describe_schema.ts";
import type { Scope } from "./scope.ts";

/** Warns that a validation clause is not applied to a value that depends on an attribute. Plugins check the values of the built-in types. */
export function warnUnchecked(clause: Clause, datum: Datum, { model }: Scope, label: string): void {
  const isBuiltIn = /^org\.(khutulun|oasis-open)\b/.test(clause.toscaFile.profile ?? "");
  if (isBuiltIn || !datum.at || !readsAttribute(datum.content)) return;
  model.report.warn("TOSCA_VALIDATION", datum.at, {
    what: `Cannot validate ${label}: its value is known only at run time`,
    why: `This rule is not enforced: ${describeClauses([clause]).join(", ")}`,
    fix: "Use a value that is known at the deploy, such as an input, or remove the rule",
  });
}

function readsAttribute(value: unknown): boolean {
  if (value instanceof Call) {
    return value.name === "get_attribute" || value.args.some(readsAttribute);
  }
  if (value instanceof DatumList) return value.items.some((each) => readsAttribute(each.content));
  if (value instanceof DatumMap) {
    return value.entries.some((each) => readsAttribute(each.value.content));
  }
  return (Array.isArray(value) || value instanceof Map) && [...value.values()].some(readsAttribute);
}
