import type { Reader } from "./grammar.ts";

// deno-lint-ignore no-explicit-any
export type AnyReader = Reader<any>;

/** The structure that a reader accepts, such as its keynames and their readers. Editor completion uses shapes. */
export type Shape =
  | {
    readonly kind: "entity";
    readonly noun: string;
    readonly fields: Readonly<Record<string, AnyReader>>;
    readonly mandatory: readonly string[];
  }
  /** Elements with user-chosen names. In a named list, each element is a list item (`- name: …`). */
  | { readonly kind: "map" | "named list"; readonly noun: string; readonly entry: AnyReader }
  | { readonly kind: "list"; readonly item: AnyReader };

const shapes = new WeakMap<AnyReader, () => Shape | undefined>();

/** Registers the shape of a reader. */
export function shaped<R extends AnyReader>(shape: Shape, reader: R): R {
  shapes.set(reader, () => shape);
  return reader;
}

/** Gives a reader that also accepts short notation the shape of the long-notation reader. */
export function shapedLike<R extends AnyReader>(long: AnyReader, reader: R): R {
  shapes.set(reader, () => shapeOf(long));
  return reader;
}

/** Returns the shape of a reader, or `undefined` if the reader accepts a name or an arbitrary value. */
export function shapeOf(reader: AnyReader): Shape | undefined {
  return shapes.get(reader)?.();
}
