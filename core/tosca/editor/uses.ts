import { lineStart } from "./lines.ts";
import type { EditedFile } from "./context.ts";
import type { LanguageService } from "./language_service.ts";
import { type NamedPlace, placeOfName } from "./named.ts";

/** A definition of a name or a reference to it. */
export interface NameUse {
  readonly start: number;
  readonly end: number;
  readonly isDefinition: boolean;
}

/** The reference search gives up if a word occurs more often than this. */
const occurrencesMax = 2_000;

/**
 * Finds all references to the node template, input, group or type at an offset, if this file defines it. Each textual
 * match is resolved, so that unrelated entities with the same name are excluded.
 */
export async function usesOf(
  service: LanguageService,
  file: EditedFile,
  offset: number,
): Promise<NameUse[] | undefined> {
  const own = await definitionOf(service, file, offset);
  if (!own) return undefined;
  const { text } = file;
  const name = text.slice(own.start, own.end);
  const uses: NameUse[] = [{ ...own, isDefinition: true }];
  let count = 0;
  for (let at = text.indexOf(name); at >= 0; at = text.indexOf(name, at + 1)) {
    const isWhole = !/[\w.$-]/.test(text[at - 1] ?? " ") &&
      !/[\w$-]/.test(text[at + name.length] ?? " ");
    if (!isWhole || at === own.start) continue;
    if (++count > occurrencesMax) return undefined;
    const found = await service.explain(file, at);
    if (found && found.at?.file === file.path && offsetOf(text, found.at) === own.start) {
      uses.push({ start: at, end: at + name.length, isDefinition: false });
    }
  }
  return uses.sort((a, b) => a.start - b.start);
}

/** Returns the range of the definition of the name at an offset, if the definition is in this file. */
async function definitionOf(
  service: LanguageService,
  file: EditedFile,
  offset: number,
): Promise<NamedPlace | undefined> {
  const here = placeOfName(file, offset);
  if (here) return here;
  const { at } = await service.explain(file, offset) ?? {};
  return at?.file === file.path ? placeOfName(file, offsetOf(file.text, at)) : undefined;
}

function offsetOf(
  text: string,
  { line, column }: { readonly line: number; readonly column: number },
): number {
  let start = 0;
  for (let count = 1; count < line; count++) start = text.indexOf("\n", start) + 1;
  return lineStart(text, start) + column - 1;
}
