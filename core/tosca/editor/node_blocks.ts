import { elementsOf, lineEnd } from "./lines.ts";
import { type Place, placeAt } from "./place.ts";

/** The text range of one node template. */
export interface NodeBlock {
  readonly name: string;
  /** The offset of the template's first line. `end` is the offset of the next template. */
  readonly start: number;
  readonly end: number;
}

/** The text ranges of a document's node templates, by name. */
export type NodeBlocks = ReadonlyMap<string, NodeBlock>;

const nodesLine =
  /^service_template:[^\n]*\n(?:(?:[ \t]+[^\n]*|#[^\n]*)?\n)*?([ ]+)node_templates:[ \t]*(?:#[^\n]*)?\n/m;

/**
 * Finds the node templates by indentation, without parsing them, because this scan can run on every keystroke in a long
 * document.
 */
export function findNodeBlocks(text: string): NodeBlocks {
  const blocks = new Map<string, NodeBlock>();
  const head = nodesLine.exec(text);
  if (!head) return blocks;
  const outer = head[1].length;
  let indent: number | undefined;
  let open: { readonly name: string; readonly start: number } | undefined;
  const close = (end: number) => {
    if (open && !blocks.has(open.name)) blocks.set(open.name, { ...open, end });
    open = undefined;
  };
  let at = head.index + head[0].length;
  while (at < text.length) {
    let first = at;
    while (text.charCodeAt(first) === 0x20) first++;
    const code = text.charCodeAt(first);
    const isBlank = first >= text.length || code === 0x0a || code === 0x23;
    if (!isBlank && first - at <= outer) break;
    if (!isBlank) indent ??= first - at;
    if (!isBlank && first - at === indent) {
      close(at);
      const { elements } = elementsOf(text, at, lineEnd(text, at));
      if (elements[0]?.kind === "key") open = { name: elements[0].name, start: at };
    }
    const end = text.indexOf("\n", first);
    at = end < 0 ? text.length : end + 1;
  }
  close(at);
  return blocks;
}

/**
 * Updates the node template ranges after an edit from `start` to `end` that added `added` characters. If the edit is
 * within one template, only that template is rescanned.
 */
export function changeNodeBlocks(
  blocks: NodeBlocks,
  text: string,
  { start, end, added }: { readonly start: number; readonly end: number; readonly added: number },
): NodeBlocks {
  const own = blockAt(blocks, start);
  const firstEnd = own ? text.indexOf("\n", own.start) : -1;
  if (!own || firstEnd < 0 || start <= firstEnd || end >= own.end) return findNodeBlocks(text);
  const indent = text.slice(own.start, firstEnd).search(/[^ ]/);
  const left = new RegExp(`\\n {0,${indent}}[^ #\\n]`);
  if (left.test(text.slice(firstEnd, own.end + added))) return findNodeBlocks(text);
  const changed = new Map<string, NodeBlock>();
  for (const [name, each] of blocks) {
    if (each.end <= start) changed.set(name, each);
    else {
      const from = each === own ? each.start : each.start + added;
      changed.set(name, { name, start: from, end: each.end + added });
    }
  }
  return changed;
}

/** Returns the node template that contains an offset. */
export function blockAt(blocks: NodeBlocks, offset: number): NodeBlock | undefined {
  for (const each of blocks.values()) if (each.start <= offset && offset < each.end) return each;
}

const word = `["']?([^\\s"',{}]+)`;
/** Fast path for the common layout, in which `type` is the first key of the node template. */
const typeFirst = new RegExp(`[^\\n{]*(?:\\{|\\n) *type:[ \\t]+${word}`, "y");
const typeInFlow = new RegExp(`^[^\\n]*?:[ \\t]*\\{(?:[^{}\\n]*,)?[ \\t]*type:[ \\t]+${word}`);

/** Extracts the `type` of a node template from its text. */
export function typeNameIn(text: string, { start, end }: NodeBlock): string | undefined {
  typeFirst.lastIndex = start;
  const first = typeFirst.exec(text);
  if (first && typeFirst.lastIndex <= end) return first[1];
  const block = text.slice(start, end);
  const flow = typeInFlow.exec(block);
  if (flow) return flow[1];
  const inner = /\n( +)[^\s#]/.exec(block)?.[1].length;
  return inner === undefined
    ? undefined
    : new RegExp(`\\n {${inner}}type:[ \\t]+${word}`).exec(block)?.[1];
}

/** Like `placeAt`, but skips the node templates above the cursor, of which there can be thousands. */
export function placeIn(
  { text, blocks }: { readonly text: string; readonly blocks: NodeBlocks },
  offset: number,
): Place | undefined {
  const own = blockAt(blocks, offset);
  const [first] = blocks.values();
  return placeAt(text, offset, own && { from: own.start, to: first.start });
}
