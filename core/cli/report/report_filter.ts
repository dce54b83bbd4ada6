/**
 * Removes users' data from the texts of a bug report.
 *
 * Redaction by value is not enough: the values of a deleted service are unknown, and so are all values while the agent is down. A
 * message has users' text in quotes or after a colon, so the filter also removes those parts.
 */
import { redactedCharactersMin, redactedText, Redactor } from "../../base/mod.ts";

export interface KnownTexts {
  /** Names of hosts, services and instances, which may stay in quotes. */
  readonly names: readonly string[];
  /** The values of inputs. */
  readonly values: readonly string[];
}

const omitted = "[omitted]";

/** A shorter value, such as a replica count, would match the numbers in most messages. */
const valueCharactersMin = 3;

/** Standard descriptions of failures, which are kept from an omitted text. */
const diagnoses = new RegExp(
  [
    String
      .raw`\bE(ACCES|ADDRINUSE|BUSY|CONNREFUSED|CONNRESET|DQUOT|EXIST|IO|MFILE|NOENT|NOMEM|NOSPC|NOTCONN|PERM|ROFS|STALE|TIMEDOUT)\b`,
    String.raw`\bSIG(ABRT|BUS|ILL|KILL|SEGV|TERM)\b`,
    String.raw`\b(exit code|exited with code|exit status|os error) \d{1,3}\b`,
    "address already in use|already exists|connection refused|connection reset|no route to host|timed out",
    "has failed|health check failed|is (alive|being drained|dead|down|not ready|suspect)",
    "no space left|no such file|not found|not permitted|out of memory|permission denied|read-only file system",
  ].join("|"),
  "gi",
);

export class ReportFilter {
  readonly #names: ReadonlySet<string>;
  readonly #redactor: Redactor;
  readonly #shortValues: readonly RegExp[];

  constructor({ names, values }: KnownTexts) {
    this.#names = new Set(names);
    const distinct = [...new Set(values)];
    this.#redactor = new Redactor(distinct);
    this.#shortValues = distinct
      .filter(({ length }) => length >= valueCharactersMin && length < redactedCharactersMin)
      .map((value) => new RegExp(`(?<![A-Za-z0-9])${RegExp.escape(value)}(?![A-Za-z0-9])`, "g"));
  }

  isName(text: string): boolean {
    return this.#names.has(text);
  }

  /** For a text about a host: removes input values, and URLs, which can contain credentials. */
  redact(text: string): string {
    const withoutUrls = this.#redactor.text(text).replace(
      /\b(?!file:)(\w+:\/\/)[^\s"]+/g,
      `$1${omitted}`,
    );
    return this.#shortValues.reduce(
      (rest, value) => rest.replace(value, redactedText),
      withoutUrls,
    );
  }

  /** For a message: keeps the first clause, without the quotations that are not names. */
  summarise(text: string, lengthMax = text.length): string {
    const [firstLine] = text.slice(0, lengthMax).split(/\n|\\n/);
    let clause = "";
    for (const [part] of firstLine.matchAll(/"[^"]*"?|: |[^]/g)) {
      const isQuotation = part.startsWith('"') && !this.#names.has(part.slice(1, -1));
      // A quoted value can contain quotes, so its end is unknown.
      if (part === ": " || isQuotation) break;
      clause += part;
    }
    const rest = text.slice(clause.length);
    return rest === "" ? this.redact(clause) : `${this.redact(clause).trimEnd()} ${omit(rest)}`;
  }
}

/** For a text that a workload may have written: keeps only the standard descriptions of failures. */
export function omit(text: string): string {
  const found = [...new Set(text.match(diagnoses))];
  return found.length === 0 ? omitted : `[omitted; mentions ${found.join(", ")}]`;
}
