/**
 * The audit log. Each host writes separate logs, which rotate separately, so that a caller without administrator rights
 * cannot push out the entries of other callers:
 *
 *     audit/<host>.jsonl                 changes by administrators, and joins
 *     audit/<host>+<role>:<name>.jsonl   changes by one context with another role
 *     audit/<host>+hosts.jsonl           requests from other hosts, which any caller's change can cause
 *     audit/<host>+instances.jsonl       changes by programs
 *     audit/<host>+refused.jsonl         refused requests
 *
 * Older agents write all entries to `<host>.jsonl`. They read every file of the directory, so it has no subdirectories.
 */
import { compareStrings, type Json, type JsonObject, Mutex } from "../../base/mod.ts";
import type { StoreContext } from "../files/context.ts";
import { listNames, makeDurableDirectory } from "../files/directories.ts";
import { guarded, isFileError } from "../files/file_problems.ts";
import type { AuditEntry } from "../schemas/logs.ts";
import { encodeKey, encodeName, Layout } from "../files/layout.ts";
import type { AuditFilter, AuditLog } from "../store.ts";
import { linesBackwardsIn } from "./read_backwards.ts";

/** A log is rotated to `<log>.<age>.jsonl` at this size, and `oldLogsMax` rotated files are kept of each log. */
const logBytesMax = 4 * 1_024 * 1_024;
const oldLogsMax = 4;

/** The share of a listing that refused requests may take from changes. */
const refusedShareMax = 0.25;

export class HostAuditLog implements AuditLog {
  readonly #context: StoreContext;
  readonly #directory: string;
  readonly #mutex = new Mutex();
  /** The logs that end with a complete line. In any other log, a crash or a full disk may have truncated the last line. */
  readonly #complete = new Set<string>();

  constructor(context: StoreContext) {
    this.#context = context;
    this.#directory = new Layout(context.root).audit;
  }

  append(entry: AuditEntry): Promise<void> {
    // Serialise appends, so that lines stay in order and rotation never interrupts a write.
    return this.#mutex.run(() => this.#append(entry));
  }

  read(limit: number, filter: AuditFilter = {}): Promise<AuditEntry[]> {
    return guarded(this.#context, "read the audit log", async () => {
      let entries: AuditEntry[] = [];
      for (const name of await listNames(this.#context, this.#directory)) {
        const found = await this.#readFile(name, limit, filter);
        entries = selectNewest([...entries, ...found], limit);
      }
      return entries;
    });
  }

  /** Returns up to `limit` of a file's newest changes and as many refused requests, oldest first. */
  async #readFile(name: string, limit: number, filter: AuditFilter): Promise<AuditEntry[]> {
    const found: AuditEntry[] = [];
    const counts = { changes: 0, refused: 0 };
    const isRefusalLog = name.includes("+refused.");
    if (isRefusalLog && (filter.outcome ?? "refused") !== "refused") return [];
    for await (const line of linesBackwardsIn(this.#context, `${this.#directory}/${name}`)) {
      const entry = parseEntry(line);
      if (entry === undefined || !matches(entry, filter)) continue;
      if (counts[isRefused(entry) ? "refused" : "changes"]++ < limit) found.push(entry);
      if (counts[isRefusalLog ? "refused" : "changes"] >= limit) break;
    }
    return found.reverse();
  }

  #append(entry: AuditEntry): Promise<void> {
    return guarded(this.#context, "write the audit log", async () => {
      const { files, writer } = this.#context;
      await makeDurableDirectory(this.#context, this.#directory, 0o700);
      const log = `${this.#directory}/${encodeName(writer.host)}${suffixOf(entry)}`;
      const path = `${log}.jsonl`;
      const lead = this.#complete.delete(log) ? "" : "\n";
      await files.append(path, `${lead}${JSON.stringify(entry)}\n`, { mode: 0o600, sync: true });
      this.#complete.add(log);
      const info = await files.stat(path);
      if (info && info.sizeBytes >= logBytesMax) await this.#rotate(log);
    });
  }

  async #rotate(log: string): Promise<void> {
    const at = (age: number) => `${log}${age === 0 ? "" : `.${age}`}.jsonl`;
    for (let age = oldLogsMax; age >= 1; age--) {
      await this.#context.files.rename(at(age - 1), at(age)).catch((error) => {
        if (!isFileError(error, "ENOENT")) throw error;
      });
    }
  }
}

/** Returns the part of a log's file name that follows the host. */
function suffixOf(entry: AuditEntry): string {
  if (isRefused(entry)) return "+refused";
  const [role] = entry.who.split(":");
  // The only change by `nobody` is a join, which needs a token.
  if (role === "admin" || role === "nobody") return "";
  if (role === "host" || role === "instance") return `+${role}s`;
  // Encode dots, so that the log of `ci.1` is not a rotated log of `ci`.
  return `+${encodeKey(entry.who).replaceAll(".", "%2E")}`;
}

function isRefused({ outcome }: AuditEntry): boolean {
  return outcome === "refused";
}

function matches(entry: AuditEntry, { who, outcome }: AuditFilter): boolean {
  const isCaller = who === undefined || entry.who === who || entry.who.endsWith(`:${who}`);
  return isCaller && (outcome === undefined || entry.outcome === outcome);
}

/** Returns the newest `limit` entries, oldest first. Refused requests beyond their share only fill unused places. */
function selectNewest(entries: AuditEntry[], limit: number): AuditEntry[] {
  const changeCount = entries.filter((entry) => !isRefused(entry)).length;
  let refusedLeft = Math.max(Math.ceil(limit * refusedShareMax), limit - changeCount);
  return entries.sort((a, b) => compareStrings(a.at, b.at)).reverse()
    .filter((entry) => !isRefused(entry) || refusedLeft-- > 0)
    .slice(0, limit).reverse();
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
