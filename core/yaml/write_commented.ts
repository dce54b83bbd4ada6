import {
  type Collection,
  entriesOf,
  entryCount,
  inline,
  isBlockText,
  isCollection,
  isPlain,
  quote,
  type Writable,
  writeLiteral,
} from "./write.ts";

/** The comments and formatting options for one value in human-readable YAML. */
export interface Layout {
  /** The comment lines above the value, without `#`. */
  readonly above?: readonly string[];
  /** The comment at the end of the value's line. */
  readonly beside?: string;
  /** Whether to put an empty line above the value. */
  readonly isApart?: boolean;
  /** Whether to use block style even if the collection would fit on one line. */
  readonly isTall?: boolean;
  /** Whether a list of collections may use flow style too. */
  readonly isWide?: boolean;
}

/** Encodes a path of keys and indexes as a key for the `layout` map of `writeCommented`. */
export function pathKey(path: readonly (string | number)[]): string {
  return path.join("\u0000");
}

const columnsMax = 100;
/** Maps with more entries than this use block style, which is easier to read and to diff. */
const entriesOfLineMax = 3;

/**
 * Serialises a value as human-readable YAML: short collections use flow style, and `layout` adds comments by `pathKey`.
 * The output parses back to the same value.
 */
export function writeCommented(value: Writable, layout: ReadonlyMap<string, Layout>): string {
  return new CommentedWriter(layout).write(value);
}

type Path = readonly (string | number)[];

class CommentedWriter {
  readonly #lines: string[] = [];
  /** The paths that have a descendant with a layout entry, and so must use block style. */
  readonly #blockPaths = new Set<string>();

  constructor(readonly layout: ReadonlyMap<string, Layout>) {
    for (const key of layout.keys()) {
      for (let at = key.lastIndexOf("\u0000"); at > 0; at = key.lastIndexOf("\u0000", at - 1)) {
        this.#blockPaths.add(key.slice(0, at));
      }
    }
  }

  write(value: Writable): string {
    if (isCollection(value) && entryCount(value) > 0) this.#block(value, [], 0);
    else this.#lines.push(inline(value));
    return `${this.#lines.join("\n")}\n`;
  }

  #block(value: Collection, path: Path, indent: number, head = ""): void {
    const isList = Array.isArray(value);
    const entries = isList
      ? (value as readonly Writable[]).map((item, at): [number, Writable] => [at, item])
      : [...entriesOf(value)];
    let before = head;
    for (const [key, item] of entries) {
      if (item === undefined) continue;
      const at = [...path, key];
      const around = this.layout.get(pathKey(at));
      const start = before === "" ? " ".repeat(indent) : before;
      // A comment that is indented further than its line could continue a literal block above it.
      this.#above(around, start.slice(0, start.length - start.trimStart().length));
      before = "";
      if (isList) this.#item(item, at, indent, `${start}- `, around);
      else this.#entry(item, at, indent, `${start}${keyText(String(key))}:`, around);
    }
  }

  #above(around: Layout | undefined, pad: string): void {
    // After a text that ends with an empty line, another one would become part of the text.
    if (around?.isApart && this.#lines.at(-1)) this.#lines.push("");
    for (const text of around?.above ?? []) this.#lines.push(`${pad}# ${text}`.trimEnd());
  }

  /** Writes a list item. The first key of a map goes on the same line as the dash. */
  #item(item: Writable, path: Path, indent: number, start: string, around?: Layout): void {
    if (this.#literal(item, indent, start, besideOf(around))) return;
    const line = isMap(item) && !isCall(item) && entryCount(item) > 0
      ? undefined
      : this.#line(item, path, start);
    if (line !== undefined || !isCollection(item)) {
      this.#lines.push(start + (line ?? inline(item)) + besideOf(around));
      return;
    }
    this.#block(item, path, indent + 2, start);
  }

  #entry(item: Writable, path: Path, indent: number, start: string, around?: Layout): void {
    const beside = besideOf(around);
    if (this.#literal(item, indent, `${start} `, beside)) return;
    const line = this.#line(item, path, `${start} `);
    if (line !== undefined || !isCollection(item)) {
      this.#lines.push(`${start} ${line ?? inline(item)}${beside}`);
      return;
    }
    this.#lines.push(start + beside);
    this.#block(item, path, indent + 2);
  }

  /** Writes a multi-line string as a literal block. Returns `false`, without writing, for any other value. */
  #literal(item: Writable, indent: number, start: string, beside: string): boolean {
    if (typeof item !== "string" || !isBlockText(item)) return false;
    const [head, ...body] = writeLiteral(item, indent + 2).slice(0, -1).split("\n");
    this.#lines.push(start + head + beside, ...body);
    return true;
  }

  /** Formats a value on one line. Returns `undefined` if the value is too long or its parts have comments. */
  #line(item: Writable, path: Path, start: string): string | undefined {
    if (!isCollection(item) || entryCount(item) === 0) return inline(item);
    const key = pathKey(path);
    if (this.layout.get(key)?.isTall || this.#blockPaths.has(key)) return undefined;
    const line = flow(item, this.layout.get(key)?.isWide);
    return line !== undefined && start.length + line.length <= columnsMax ? line : undefined;
  }
}

function besideOf(around: Layout | undefined): string {
  return around?.beside ? ` # ${around.beside}` : "";
}

function keyText(key: string): string {
  return isPlain(key) ? key : quote(key);
}

/** Formats a value in flow style. Returns `undefined` if the value is too complex to read on one line. */
function flow(item: Writable, isWide = false): string | undefined {
  if (typeof item === "string" && item.includes("\n")) return undefined;
  if (typeof item === "string") return /[,[\]{}:]/.test(item) ? quote(item) : inline(item);
  if (!isCollection(item)) return inline(item);
  if (Array.isArray(item)) {
    const items = item as readonly Writable[];
    if (!isWide && items.some((each) => isCollection(each) && !isCall(each))) return undefined;
    const parts = items.map((each) => flow(each));
    return parts.includes(undefined) ? undefined : `[${parts.join(", ")}]`;
  }
  const entries = [...entriesOf(item)].filter(([, value]) => value !== undefined);
  if (entries.length === 0) return "{}";
  if (entries.length > entriesOfLineMax) return undefined;
  const parts: string[] = [];
  for (const [key, value] of entries) {
    const text = flow(value as Writable);
    if (text === undefined) return undefined;
    parts.push(`${/[,[\]{}:]/.test(key) ? quote(key) : keyText(key)}: ${text}`);
  }
  return `{ ${parts.join(", ")} }`;
}

function isMap(item: Writable): item is Exclude<Collection, readonly Writable[]> {
  return isCollection(item) && !Array.isArray(item);
}

/** Whether a value is a TOSCA function call such as `{ $get_input: port }`, which is kept on one line like a scalar. */
function isCall(item: Writable): boolean {
  if (!isMap(item)) return false;
  const keys = [...entriesOf(item)];
  return keys.length === 1 && keys[0][0].startsWith("$");
}
