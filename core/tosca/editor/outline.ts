import { elementsOf, lineEnd } from "./lines.ts";

/** A named entry of the document outline, with its children. */
export interface OutlineEntry {
  readonly name: string;
  /** The name of the parent section, such as `node_templates`. */
  readonly section: string;
  readonly start: number;
  readonly end: number;
  /** The start offset of the entry's name. */
  readonly nameStart: number;
  readonly nameEnd: number;
  readonly children: readonly OutlineEntry[];
}

type Open = { -readonly [K in Exclude<keyof OutlineEntry, "children">]: OutlineEntry[K] } & {
  readonly indent: number;
  readonly children: Open[];
};

/** The depth of the outline: `service_template`, its sections, and their entries. */
const depthMax = 3;

/** Builds the outline of a document from indentation alone. */
export function outlineOf(text: string): OutlineEntry[] {
  const roots: Open[] = [];
  const open: Open[] = [];
  let at = 0;
  while (at < text.length) {
    let first = at;
    while (text.charCodeAt(first) === 0x20) first++;
    const next = text.indexOf("\n", first) + 1 || text.length + 1;
    const indent = first - at;
    const code = text.charCodeAt(first);
    const isBlank = first >= text.length || code === 0x0a || code === 0x23;
    if (!isBlank) {
      const outer = open.at(-1);
      const isInner = outer !== undefined && indent > outer.indent;
      if (!isInner || open.length < depthOf(open)) {
        const entry = entryAt(text, at, indent);
        if (entry) {
          while (open.length > 0 && open.at(-1)!.indent >= entry.indent) close(open, at);
          const parent = open.at(-1);
          (parent?.children ?? roots).push({ ...entry, section: parent?.name ?? "" });
          open.push((parent?.children ?? roots).at(-1)!);
        }
      }
    }
    at = next;
  }
  while (open.length > 0) close(open, text.length);
  return roots;
}

function close(open: Open[], end: number): void {
  open.pop()!.end = end;
}

function depthOf([root]: readonly Open[]): number {
  return root?.name === "service_template" ? depthMax : depthMax - 1;
}

function entryAt(text: string, at: number, indent: number): Open | undefined {
  const { elements } = elementsOf(text, at, lineEnd(text, at));
  const key = elements.find(({ kind }) => kind === "key");
  if (!key) return undefined;
  return {
    name: key.name,
    section: "",
    start: at + indent,
    end: text.length,
    nameStart: key.start,
    nameEnd: key.end,
    // A list dash may have the same indentation as its parent key, so count the dash as one column deeper.
    indent: elements[0].kind === "dash" ? indent + 1 : indent,
    children: [],
  };
}
