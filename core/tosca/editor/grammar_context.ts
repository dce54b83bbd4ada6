import { type AnyReader, type Shape, shapeOf } from "../read/grammar.ts";
import { anyValue } from "../read/scalars.ts";
import type { PathPart } from "./lines.ts";

/** A grammar element that encloses the cursor, such as `node template "web"`. */
export interface Owner {
  readonly noun: string;
  readonly name: string;
  readonly path: readonly PathPart[];
  /** The keyname of this element under which the cursor is located. */
  readonly keyname: string | undefined;
}

/** The grammatical context of a cursor position. */
export interface GrammarContext {
  /** The enclosing grammar elements, innermost first. */
  readonly owners: readonly Owner[];
  /** The user-chosen names between the innermost owner and the cursor, such as a property name. */
  readonly names: readonly string[];
  /** The structure that the grammar expects at the cursor, or `undefined` for a name or a value. */
  readonly shape: Shape | undefined;
  /** Whether the cursor is in a value, which may contain function calls. */
  readonly isValue: boolean;
  /** The remaining path within the value. */
  readonly rest: readonly PathPart[];
}

/** Follows a YAML path through the grammar. Returns `undefined` if the path has an unknown keyname. */
export function grammarContextAt(
  root: AnyReader,
  path: readonly PathPart[],
): GrammarContext | undefined {
  const owners: Owner[] = [];
  let names: string[] = [];
  let reader: AnyReader | undefined = root;
  let shape = shapeOf(root);
  const enter = (at: number) => {
    shape = reader && shapeOf(reader);
    if (shape?.kind !== "entity") return;
    const name = names.at(-1) ?? owners[0]?.keyname ?? "";
    owners.unshift({ noun: shape.noun, name, path: path.slice(0, at), keyname: undefined });
    names = [];
  };
  enter(0);
  for (const [at, part] of path.entries()) {
    const isCall = typeof part === "string" && /^\$\w/.test(part);
    if (!shape || isCall) {
      const isValue = isCall || reader === anyValue;
      return { owners, names, shape: undefined, isValue, rest: path.slice(at) };
    }
    if (shape.kind === "entity") {
      if (typeof part !== "string" || !Object.hasOwn(shape.fields, part)) return undefined;
      owners[0] = { ...owners[0], keyname: part };
      reader = shape.fields[part];
    } else if (shape.kind === "list") {
      if (typeof part !== "number") return undefined;
      reader = shape.item;
    } else {
      if (typeof part === "number") continue; // Skip the index of a named list's item: the name follows.
      names.push(part);
      reader = shape.entry;
    }
    enter(at + 1);
  }
  return { owners, names, shape, isValue: reader === anyValue, rest: [] };
}
