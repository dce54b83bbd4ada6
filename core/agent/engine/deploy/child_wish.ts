import { type JsonObject, sameJson } from "../../../base/mod.ts";
import { abbreviateValue } from "../../../mesh/mod.ts";
import type { ChildRequestSpec, InputChange, ParentSpec } from "../../../store/mod.ts";

/** How many changes of a child are kept: enough to see two programs undo each other's. */
const changesMax = 8;

export function isSameWish(one: ChildRequestSpec, other: ChildRequestSpec): boolean {
  return sameJson(asJson(one), asJson(other));
}

/** Returns two wishes as a change records them. No wish means that there is no child. */
export function fromTo(
  from: ChildRequestSpec | undefined,
  to: ChildRequestSpec | undefined,
): Pick<InputChange, "from" | "to"> {
  const short = (wish: ChildRequestSpec | undefined) => abbreviateValue(wish ? asJson(wish) : null);
  return { from: short(from), to: short(to) };
}

/** Returns the latest changes of a child, with one more. */
export function withChange(known: ParentSpec | undefined, change: InputChange): InputChange[] {
  return [...known?.changes ?? [], change].slice(-changesMax);
}

/**
 * Returns the parent of a child after a failed update: the wish is rolled back with the child. Otherwise a program that asks for the
 * same again would be told that it has it. Returns nothing if no wish has changed.
 */
export function parentRolledBack(
  known: ParentSpec | undefined,
  before: ParentSpec | undefined,
  now: Pick<InputChange, "at" | "by">,
): ParentSpec | undefined {
  if (!known || !before || isSameWish(known.wish, before.wish)) return undefined;
  const change: InputChange = { ...now, ...fromTo(known.wish, before.wish), isRolledBack: true };
  return { ...known, wish: before.wish, changes: withChange(known, change) };
}

function asJson({ template, digest, inputs }: ChildRequestSpec): JsonObject {
  return { template, digest, inputs };
}
