import type { Problem, SourcePosition } from "../base/mod.ts";
import type { CandidateKind, Completion, HoverInfo, OutlineEntry } from "../tosca/mod.ts";
import type { OpenDocument } from "./document.ts";
import type { Diagnostic, Range } from "./protocol.ts";

/** Converts a source position to an LSP range. A position without an end becomes one character long. */
export function rangeOf({ line, column, endLine, endColumn }: SourcePosition): Range {
  return {
    start: { line: line - 1, character: column - 1 },
    end: { line: (endLine ?? line) - 1, character: (endColumn ?? column + 1) - 1 },
  };
}

export function diagnosticOf(problem: Problem): Diagnostic {
  const { what, why, fix, code, severity, where } = problem;
  return {
    range: rangeOf(where!.position!),
    severity: severity === "error" ? 1 : 2,
    code,
    source: "khutulun",
    // Put the fix before the reason, because many editors show only the first one or two lines.
    message: [what, fix, why].filter(Boolean).join("\n"),
  };
}

/** Maps TOSCA candidate kinds to the closest LSP `CompletionItemKind`. */
const itemKinds: Readonly<Record<CandidateKind, number>> = {
  keyname: 14,
  type: 7,
  property: 10,
  attribute: 5,
  capability: 8,
  requirement: 18,
  interface: 2,
  node: 6,
  input: 6,
  group: 6,
  artifact: 17,
  function: 3,
  profile: 9,
  value: 12,
};

export function completionOf(document: OpenDocument, found: Completion | undefined): object {
  if (!found) return { isIncomplete: false, items: [] };
  const range = document.rangeOf(found.start, found.end);
  const typed = document.text.slice(found.start, found.end);
  const items = found.items.map(({ name, kind, detail, description, text }, at) => {
    const about = description?.();
    return {
      label: name,
      kind: itemKinds[kind],
      ...(detail && { detail }),
      ...(about && { documentation: markdown(about) }),
      sortText: String(at).padStart(4, "0"),
      filterText: /^["']/.test(typed) ? typed[0] + name : name,
      textEdit: { range, newText: text },
    };
  });
  return { isIncomplete: found.isPartial, items };
}

export function hoverOf(document: OpenDocument, found: HoverInfo | undefined): object | null {
  if (!found) return null;
  const { name, kind, detail, description } = found.candidate;
  const title = `**${name}** (${kind}${detail ? `: ${detail}` : ""})`;
  const about = description?.();
  return {
    contents: markdown(about ? `${title}\n\n${about}` : title),
    range: document.rangeOf(found.start, found.end),
  };
}

function markdown(value: string): object {
  return { kind: "markdown", value };
}

/** Maps each template section to the LSP `SymbolKind` of its entries. */
const symbolKinds: Readonly<Record<string, number>> = {
  node_templates: 19,
  inputs: 13,
  outputs: 13,
  policies: 14,
  groups: 2,
  workflows: 12,
  functions: 12,
};

export function symbolsOf(document: OpenDocument, entries: readonly OutlineEntry[]): object[] {
  return entries.map(({ name, section, start, end, nameStart, nameEnd, children }) => ({
    name: name || "?",
    kind: symbolKinds[section] ?? (section.endsWith("_types") ? 5 : 3),
    range: document.rangeOf(start, end),
    selectionRange: document.rangeOf(nameStart, nameEnd),
    children: symbolsOf(document, children),
  }));
}
