import { compareStrings, type Json, type JsonObject } from "../../base/mod.ts";
import type { StoreContext } from "../files/context.ts";
import { listNames, makeDurableDirectory, readIfThere } from "../files/directories.ts";
import { guarded, isFileError } from "../files/file_problems.ts";
import type { AuditEntry } from "../schemas/documents.ts";
import { encodeName, Layout } from "../files/layout.ts";
import type { AuditLog } from "../store.ts";

/** The log is rotated at this size, and `oldLogsMax` rotated logs are kept per host. */
const logBytesMax = 4 * 1_024 * 1_024;
const oldLogsMax = 4;

/** The audit log, with one file per host: `audit/<host>.jsonl`, rotated to `audit/<host>.<age>.jsonl`. */
export class HostAuditLog implements AuditLog {
  readonly #context: StoreContext;
  readonly #directory: string;
  #last: Promise<unknown> = Promise.resolve();
  /** A crash or a full disk may have truncated the last line. If so, the next append starts with a newline. */
  #mayBeTorn = true;

  constructor(context: StoreContext) {
    this.#context = context;
    this.#directory = new Layout(context.root).audit;
  }

  append(entry: AuditEntry): Promise<void> {
    // Serialise appends, so that lines stay in order and rotation never interrupts a write.
    const done = this.#last.then(() => this.#append(entry));
    this.#last = done.catch(() => {});
    return done;
  }

  read(limit: number): Promise<AuditEntry[]> {
    return guarded(this.#context, "read the audit log", async () => {
      const entries: AuditEntry[] = [];
      for (const name of await listNames(this.#context, this.#directory)) {
        const text = await readIfThere(this.#context, `${this.#directory}/${name}`) ?? "";
        const own = text.split("\n").flatMap((line) => parseEntry(line) ?? []);
        entries.push(...own.slice(-limit));
      }
      return entries.sort((a, b) => compareStrings(a.at, b.at)).slice(-limit);
    });
  }

  #append(entry: AuditEntry): Promise<void> {
    return guarded(this.#context, "write the audit log", async () => {
      const { files, writer } = this.#context;
      await makeDurableDirectory(this.#context, this.#directory, 0o700);
      const path = `${this.#directory}/${encodeName(writer.host)}.jsonl`;
      const lead = this.#mayBeTorn ? "\n" : "";
      this.#mayBeTorn = true;
      await files.append(path, `${lead}${JSON.stringify(entry)}\n`, { mode: 0o600, sync: true });
      this.#mayBeTorn = false;
      const info = await files.stat(path);
      if (info && info.sizeBytes >= logBytesMax) await this.#rotate(writer.host);
    });
  }

  async #rotate(host: string): Promise<void> {
    const at = (age: number) =>
      `${this.#directory}/${encodeName(host)}${age === 0 ? "" : `.${age}`}.jsonl`;
    for (let age = oldLogsMax; age >= 1; age--) {
      await this.#context.files.rename(at(age - 1), at(age)).catch((error) => {
        if (!isFileError(error, "ENOENT")) throw error;
      });
    }
  }
}

/** Returns `undefined` for a line that a crash truncated. */
function parseEntry(line: string): AuditEntry | undefined {
  try {
    const json = JSON.parse(line) as Json as JsonObject | null;
    const isWhole = json &&
      ["at", "host", "who", "from", "what", "outcome"].every((key) =>
        typeof json[key] === "string"
      );
    return isWhole ? json as unknown as AuditEntry : undefined;
  } catch {
    return undefined;
  }
}
