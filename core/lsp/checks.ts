import type { Problem } from "../base/mod.ts";
import { openDesk } from "../tosca/mod.ts";
import type { CheckAnswer, CheckCommand } from "./check_messages.ts";
import type { ChangedLines, OpenDocument } from "./document.ts";
import { type OpenFiles, pathFor } from "./open_files.ts";
import { between, shifted } from "./problem_lines.ts";
import type { EditorWorld, Thread } from "./world.ts";

/** The result of the last validation of an open file. */
interface Checked {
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
const quickLengthMin = 50_000;

/** Schedules validation and keeps the diagnostics of all open files and their imports up to date. */
export class Checks {
  readonly #world: EditorWorld;
  readonly #files: OpenFiles;
  readonly #publish: (path: string) => void;
  readonly #checked = new Map<string, Checked>();
  readonly #wanted = new Set<string>();
  #thread: Thread | undefined;
  /** The running validation, and the edits made since it started. */
  #current: { readonly id: number; readonly path: string; readonly changes: Change[] } | undefined;
  #count = 0;

  constructor(world: EditorWorld, files: OpenFiles, publish: (path: string) => void) {
    this.#world = world;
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
      if (known) problems.set(path, shifted(known, lines));
    }
  }

  /**
   * Queues a changed file and its importers for validation. In a long file, the region around the changed line is
   * checked first.
   */
  async check(document: OpenDocument, line?: number): Promise<void> {
    const path = pathFor(document.uri);
    if (line !== undefined && document.text.length >= quickLengthMin && document.isTosca) {
      await this.#checkAround(document, line);
    }
    for (const [importer, { files }] of this.#checked) {
      if (files.has(path)) this.#wanted.add(importer);
    }
    this.#wanted.delete(path);
    const others = [...this.#wanted];
    this.#wanted.clear();
    for (const each of [path, ...others]) this.#wanted.add(each);
    this.#next();
  }

  /** Queues all open files for validation. */
  checkAll(): void {
    for (const { uri } of this.#files.documents) this.#wanted.add(pathFor(uri));
    this.#next();
  }

  forget(document: OpenDocument): void {
    const path = pathFor(document.uri);
    this.#wanted.delete(path);
    for (const file of this.#replace(path, undefined)) this.#publish(file);
  }

  tellProfiles(): void {
    this.#thread?.send(this.#profiles());
  }

  async #checkAround(document: OpenDocument, line: number): Promise<void> {
    const path = pathFor(document.uri);
    const offset = document.offsetAt({ line, character: 0 });
    const desk = await openDesk(this.#files.edited(document), offset);
    const checked = this.#checked.get(path);
    if (!desk || !checked) return;
    const { firstLine, lastLine } = desk.excerpt;
    const isInside = between(firstLine, lastLine);
    const found = desk.problems.filter((each) =>
      each.where?.position?.file === path && isInside(each)
    );
    const others = (checked.problems.get(path) ?? []).filter((each) => !isInside(each));
    checked.problems.set(path, [...others, ...found]);
    this.#publish(path);
  }

  #next(): void {
    if (this.#current) return;
    for (const path of this.#wanted) {
      this.#wanted.delete(path);
      const uri = this.#files.uriFor(path) ?? path;
      const document = this.#files.get(uri);
      if (!document) continue;
      if (!document.isTosca) {
        for (const file of this.#replace(path, undefined)) this.#publish(file);
        continue;
      }
      this.#current = { id: ++this.#count, path, changes: [] };
      this.#tell({ kind: "check", id: this.#count, path });
      return;
    }
  }

  #tell(command: CheckCommand): void {
    if (!this.#thread) {
      this.#thread = this.#world.startThread(
        (answer) => void this.#hear(answer as CheckAnswer),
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

  async #hear(answer: CheckAnswer): Promise<void> {
    if (answer.kind === "read") {
      const { read, path, isArtifact } = answer;
      const bytes = isArtifact
        ? await this.#world.isFile(path) ? new Uint8Array() : undefined
        : await this.#files.read(path);
      const failure = bytes ? undefined : this.#world.failure(path);
      this.#thread?.send({ kind: "file", read, bytes, failure } satisfies CheckCommand);
      return;
    }
    const current = this.#current;
    if (answer.id !== current?.id) return;
    this.#current = undefined;
    this.#take(current.path, answer, current.changes);
    this.#next();
  }

  #take(path: string, answer: CheckAnswer & { kind: "checked" }, changes: readonly Change[]): void {
    if (!this.#files.get(this.#files.uriFor(path) ?? path)) return;
    const problems = new Map<string, Problem[]>();
    for (const each of answer.problems) {
      // A problem without a position is shown at the start of the file.
      const position = each.where?.position ?? { file: path, line: 1, column: 1 };
      const placed = { ...each, where: { ...each.where, position } };
      const known = problems.get(position.file);
      if (known) known.push(placed);
      else problems.set(position.file, [placed]);
    }
    for (const { path: file, lines } of changes) {
      const found = problems.get(file);
      if (found) problems.set(file, [...shifted(found, lines)]);
    }
    const checked = { problems, files: new Set(answer.files) };
    for (const file of this.#replace(path, checked)) this.#publish(file);
  }

  /** Replaces a file's validation result and returns the files whose diagnostics may have changed. */
  #replace(path: string, checked: Checked | undefined): ReadonlySet<string> {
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
