/** The values with which a Jinja file is rendered. */
import type { JsonObject } from "../../../base/mod.ts";
import type { Clout } from "../../../clout/mod.ts";
import { LocalNames, type View } from "../../../mesh/mod.ts";
import type { ShownPaths } from "../../services/state/trusted_ends.ts";

export interface TemplateSubject {
  readonly clout: Clout;
  readonly vertex: string;
  readonly view: View;
  readonly trusted?: ShownPaths;
}

/** Omits the time, the generation and the instance's own attributes, which would change the file on every render. */
export function valuesOf({ view, trusted }: TemplateSubject): JsonObject {
  const { asOf: _, generation: __, self: { attributes: ___, ...self }, ...rest } = view;
  return {
    ...rest,
    self: { ...self, ...(trusted?.own && { trusted: trusted.own }) },
    ...(trusted && { trusted: trusted.to }),
  } as unknown as JsonObject;
}

/**
 * Returns the values to try for a file, in order. A file may loop over all nodes, so it gets each node under one name, unless it
 * mentions both names. A file that refers to no local name gets the qualified names first, as in older versions, so that an upgrade
 * does not change the file. The local names come second, because the file may compute a name.
 */
export function valuesToTry(subject: TemplateSubject, text: string): JsonObject[] {
  const { clout, vertex, view, trusted } = subject;
  const localNames = new Set<string>();
  const names = new LocalNames(clout, vertex, (qualified, local) => {
    localNames.add(local);
    return new RegExp(quoted(qualified)).test(text) ? [qualified, local] : [local];
  });
  const local = valuesOf({
    ...subject,
    view: names.view(view),
    trusted: trusted && { ...trusted, to: names.nodes(trusted.to) },
  });
  if (localNames.size === 0) return [valuesOf(subject)];
  return localNames.values().some((name) => refersTo(text, name))
    ? [local]
    : [valuesOf(subject), local];
}

/** Matches `to.web`, `to["web"]`, `to.get("web")` and `"web" in to`, and the same for the other maps by node. */
function refersTo(text: string, name: string): boolean {
  const map = String.raw`\b(to|all|trusted|ports)\b`;
  const lookup = String.raw`${map}(\.${RegExp.escape(name)}\b|(\[|\.get\()\s*${quoted(name)})`;
  const test = String.raw`${quoted(name)}\s+(not\s+)?in\s+[\w.]*${map}`;
  const tags = text.match(/\{\{.*?\}\}|\{%.*?%\}/gs) ?? [];
  return new RegExp(`${lookup}|${test}`).test(tags.join("\n"));
}

function quoted(name: string): string {
  return `["']${RegExp.escape(name)}["']`;
}
