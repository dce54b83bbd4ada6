import { fail, type Problem } from "../base/mod.ts";
import { fixFor, LanguageService, outlineOf, usesOf } from "../tosca/mod.ts";
import { completionOf, diagnosticOf, hoverOf, rangeOf, symbolsOf } from "./convert.ts";
import type { OpenDocument } from "./document.ts";
import type { OpenFiles } from "./open_files.ts";
import type { Position, Range } from "./protocol.ts";

/** The maximum number of quick fixes per request. Most editor menus show no more. */
const fixesMax = 20;

/**
 * Handles the LSP requests for a single document: completion, hover, definition, references, rename, symbols and quick
 * fixes.
 */
export class RequestHandler {
  readonly #files: OpenFiles;
  readonly #services = new WeakMap<OpenDocument, LanguageService>();

  constructor(files: OpenFiles) {
    this.#files = files;
  }

  async complete(document: OpenDocument, position: Position): Promise<object> {
    const offset = document.offsetAt(position);
    const found = await this.#serviceFor(document).complete(this.#files.edited(document), offset);
    return completionOf(document, found);
  }

  async hover(document: OpenDocument, position: Position): Promise<object | null> {
    return hoverOf(document, await this.#explain(document, position));
  }

  async definition(document: OpenDocument, position: Position): Promise<object | null> {
    const found = await this.#explain(document, position);
    const uri = found?.at && await this.#files.locate(found.at.file);
    return uri ? { uri, range: rangeOf(found!.at!) } : null;
  }

  /** Returns the references to the name at a position, or `null` if this file does not define that name. */
  async references(
    document: OpenDocument,
    position: Position,
    withDefinition: boolean,
  ): Promise<object[] | null> {
    const uses = await this.#uses(document, position);
    return uses?.filter((each) => withDefinition || !each.isDefinition).map(({ start, end }) => ({
      uri: document.uri,
      range: document.rangeOf(start, end),
    })) ?? null;
  }

  /** Returns the range of the name to rename, or `null` if the position has no name that can be renamed. */
  async prepareRename(document: OpenDocument, position: Position): Promise<Range | null> {
    const offset = document.offsetAt(position);
    const uses = await this.#uses(document, position);
    const own = uses?.find(({ start, end }) => start <= offset && offset <= end);
    return own ? document.rangeOf(own.start, own.end) : null;
  }

  async rename(
    document: OpenDocument,
    position: Position,
    name: string,
  ): Promise<object | null> {
    if (!/^[A-Za-z_][\w.-]*$/.test(name)) {
      fail("CLI_USAGE", {
        what: `Cannot rename it to "${name}"`,
        why:
          "A name must start with a letter and contain only letters, digits, dots, dashes and underscores",
      });
    }
    const uses = await this.#uses(document, position);
    const edits = uses?.map(({ start, end }) => ({
      range: document.rangeOf(start, end),
      newText: name,
    }));
    return edits ? { changes: { [document.uri]: edits } } : null;
  }

  #uses(document: OpenDocument, position: Position) {
    const offset = document.offsetAt(position);
    return usesOf(this.#serviceFor(document), this.#files.edited(document), offset);
  }

  symbols(document: OpenDocument): object[] {
    return symbolsOf(document, outlineOf(document.text));
  }

  /** Returns quick fixes for the problems within a range. */
  async fixes(
    document: OpenDocument,
    range: Range,
    problems: readonly Problem[],
  ): Promise<object[]> {
    const actions: object[] = [];
    for (const each of problems) {
      const place = rangeOf(each.where!.position!);
      if (place.end.line < range.start.line || place.start.line > range.end.line) continue;
      const offset = document.offsetAt(place.start);
      const fix = await fixFor(this.#files.edited(document), each, offset);
      if (!fix) continue;
      const edits = fix.edits.map(({ at, text }) => ({ range: rangeOf(at), newText: text }));
      actions.push({
        title: fix.title,
        kind: "quickfix",
        diagnostics: [diagnosticOf(each)],
        isPreferred: true,
        edit: { changes: { [document.uri]: edits } },
      });
      if (actions.length === fixesMax) break;
    }
    return actions;
  }

  #explain(document: OpenDocument, position: Position) {
    const offset = document.offsetAt(position);
    return this.#serviceFor(document).explain(this.#files.edited(document), offset);
  }

  #serviceFor(document: OpenDocument): LanguageService {
    let service = this.#services.get(document);
    if (!service) this.#services.set(document, service = new LanguageService());
    return service;
  }
}
