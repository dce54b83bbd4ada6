import type { Problem } from "../base/mod.ts";
import { openContext } from "../tosca/mod.ts";
import type { CheckCommand, CheckResponse } from "./check_messages.ts";
import type { ChangedLines, OpenDocument } from "./document.ts";
import { type OpenFiles, pathFor } from "./open_files.ts";
import { between, shiftProblems } from "./problem_lines.ts";
import type { LspEnvironment, Thread } from "./environment.ts";

/** The result of the last validation of an open file. */
interface ValidationResult {
  /** The problems in the validated file and its imports, keyed by file. */
  readonly problems: Map<string, readonly Problem[]>;
  readonly files: ReadonlySet<string>;
}

interface Change {
  readonly path: string;
  readonly lines: ChangedLines;
}

/**
 * In a document of at least this length, the region around a change is checked immediately, before the full background
 * validation.
 */
const excerptCheckLengthMin = 50_000;

/** Schedules validation and keeps the diagnostics of all open files and their imports up to date. */
export class DiagnosticsManager {
  readonly #env: LspEnvironment;
  readonly #files: OpenFiles;
  readonly #publish: (path: string) => void;
  readonly #checked = new Map<string, ValidationResult>();
  readonly #queue = new Set<string>();
  #thread: Thread | undefined;
  /** The running validation, and the edits made since it started. */
  #current: { readonly id: number; readonly path: string; readonly changes: Change[] } | undefined;
  #count = 0;

  constructor(env: LspEnvironment, files: OpenFiles, publish: (path: string) => void) {
    this.#env = env;
    this.#files = files;
    this.#publish = publish;
  }

  /**
   * Returns a file's known problems. An open file uses its own validation; a closed file uses the deduplicated results
   * of its importers.
   */
  problemsOf(path: string): readonly Problem[] {
    const own = this.#checked.get(path);
    if (own) return own.problems.get(path) ?? [];
    const found = new Map<string, Problem>();
    for (const { problems } of this.#checked.values()) {
      for (const each of problems.get(path) ?? []) {
        const { line, column } = each.where!.position!;
        found.set(`${line}:${column} ${each.code} ${each.what}`, each);
      }
    }
    return [...found.values()];
  }

  /** Shifts the positions of known problems after lines were inserted or deleted. */
  move(document: OpenDocument, lines: ChangedLines): void {
    const path = pathFor(document.uri);
    this.#current?.changes.push({ path, lines });
    for (const { problems } of this.#checked.values()) {
      const known = problems.get(path);
      if (known) problems.set(path, shiftProblems(known, lines));
    }
  }

  /**
   * Queues a changed file and its importers for validation. In a long file, the region around the changed line is
   * checked first.
   */
  async check(document: OpenDocument, line?: number): Promise<void> {
    const path = pathFor(document.uri);
    if (line !== undefined && document.text.length >= excerptCheckLengthMin && document.isTosca) {
      await this.#checkAround(document, line);
    }
    for (const [importer, { files }] of this.#checked) {
      if (files.has(path)) this.#queue.add(importer);
    }
    this.#queue.delete(path);
    const others = [...this.#queue];
    this.#queue.clear();
    for (const each of [path, ...others]) this.#queue.add(each);
    this.#next();
  }

  /** Queues all open files for validation. */
  checkAll(): void {
    for (const { uri } of this.#files.documents) this.#queue.add(pathFor(uri));
    this.#next();
  }

  forget(document: OpenDocument): void {
    const path = pathFor(document.uri);
    this.#queue.delete(path);
    for (const file of this.#replace(path, undefined)) this.#publish(file);
  }

  sendProfiles(): void {
    this.#thread?.send(this.#profiles());
  }

  async #checkAround(document: OpenDocument, line: number): Promise<void> {
    const path = pathFor(document.uri);
    const offset = document.offsetAt({ line, character: 0 });
    const context = await openContext(this.#files.edited(document), offset);
    const checked = this.#checked.get(path);
    if (!context || !checked) return;
    const { firstLine, lastLine } = context.excerpt;
    const isInside = between(firstLine, lastLine);
    const found = context.problems.filter((each) =>
      each.where?.position?.file === path && isInside(each)
    );
    const others = (checked.problems.get(path) ?? []).filter((each) => !isInside(each));
    checked.problems.set(path, [...others, ...found]);
    this.#publish(path);
  }

  #next(): void {
    if (this.#current) return;
    for (const path of this.#queue) {
      this.#queue.delete(path);
      const uri = this.#files.uriFor(path) ?? path;
      const document = this.#files.get(uri);
      if (!document) continue;
      if (!document.isTosca) {
        for (const file of this.#replace(path, undefined)) this.#publish(file);
        continue;
      }
      this.#current = { id: ++this.#count, path, changes: [] };
      this.#send({ kind: "check", id: this.#count, path });
      return;
    }
  }

  #send(command: CheckCommand): void {
    if (!this.#thread) {
      this.#thread = this.#env.startThread(
        (response) => void this.#onWorkerMessage(response as CheckResponse),
        () => {
          this.#thread = undefined;
          this.#current = undefined;
          this.#next();
        },
      );
      this.#thread.send(this.#profiles());
    }
    this.#thread.send(command);
  }

  #profiles(): CheckCommand {
    return { kind: "profiles", profiles: this.#files.profileFiles };
  }

  async #onWorkerMessage(response: CheckResponse): Promise<void> {
    if (response.kind === "read") {
      const { read, path, isArtifact } = response;
      const bytes = isArtifact
        ? await this.#env.isFile(path) ? new Uint8Array() : undefined
        : await this.#files.read(path);
      const failure = bytes ? undefined : this.#env.failure(path);
      this.#thread?.send({ kind: "file", read, bytes, failure } satisfies CheckCommand);
      return;
    }
    const current = this.#current;
    if (response.id !== current?.id) return;
    this.#current = undefined;
    this.#storeResult(current.path, response, current.changes);
    this.#next();
  }

  #storeResult(
    path: string,
    response: CheckResponse & { kind: "checked" },
    changes: readonly Change[],
  ): void {
    if (!this.#files.get(this.#files.uriFor(path) ?? path)) return;
    const problems = new Map<string, Problem[]>();
    for (const each of response.problems) {
      // A problem without a position is shown at the start of the file.
      const position = each.where?.position ?? { file: path, line: 1, column: 1 };
      const placed = { ...each, where: { ...each.where, position } };
      const known = problems.get(position.file);
      if (known) known.push(placed);
      else problems.set(position.file, [placed]);
    }
    for (const { path: file, lines } of changes) {
      const found = problems.get(file);
      if (found) problems.set(file, [...shiftProblems(found, lines)]);
    }
    const checked = { problems, files: new Set(response.files) };
    for (const file of this.#replace(path, checked)) this.#publish(file);
  }

  /** Replaces a file's validation result and returns the files whose diagnostics may have changed. */
  #replace(path: string, checked: ValidationResult | undefined): ReadonlySet<string> {
    const before = this.#checked.get(path);
    if (checked) this.#checked.set(path, checked);
    else this.#checked.delete(path);
    const touched = new Set([
      path,
      ...before?.problems.keys() ?? [],
      ...checked?.problems.keys() ?? [],
    ]);
    return touched;
  }
}
