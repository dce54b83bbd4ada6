/**
 * Node names for the directories of a project. Data belongs to node names, so a name must not depend on the order of the
 * compose file. A trial conversion records the directories, and the final conversion assigns all their names in advance.
 */
import { compareStrings } from "../../base/mod.ts";
import { cleanName, type Draft } from "../draft/mod.ts";

export type DirectoryKind = "volume" | "anonymous" | "path";

export interface NameRequest {
  readonly kind: DirectoryKind;
  /** Identifies the directory among those of its kind. */
  readonly source: string;
  readonly preferred: string;
  readonly fallback: string;
}

export class DirectoryNames {
  readonly requests: NameRequest[] = [];
  readonly #names = new Map<string, string>();
  readonly #draft: Draft;
  readonly #known: readonly NameRequest[];

  /** `known` contains the requests of a trial conversion. */
  constructor(draft: Draft, known: readonly NameRequest[] = []) {
    this.#draft = draft;
    // A volume whose name is already a valid node name wins over a volume such as `a.b` that needs conversion.
    const isConverted = ({ preferred }: NameRequest) => Number(cleanName(preferred) !== preferred);
    this.#known = known.toSorted((a, b) =>
      isConverted(a) - isConverted(b) || compareStrings(a.source, b.source) ||
      compareStrings(a.preferred, b.preferred) || compareStrings(a.fallback, b.fallback)
    );
  }

  /** Claims the names of all known directories of one kind: first the preferred names, then the fallbacks. */
  assign(kind: DirectoryKind): void {
    const requests = this.#known.filter((each) => each.kind === kind);
    for (const choice of ["preferred", "fallback"] as const) {
      for (const request of requests) {
        const name = cleanName(request[choice]);
        // The data of a bind mount stays at its path if the node is renamed, but moves if another path gets the node's
        // name. Therefore no bind mount gets a contested name.
        const isContested = kind === "path" &&
          requests.some((each) =>
            each.source !== request.source && cleanName(each[choice]) === name
          );
        if (this.#names.has(keyOf(request)) || isContested || this.#draft.isTaken(name)) continue;
        this.#names.set(keyOf(request), this.#draft.freeName(name));
      }
    }
    for (const request of requests) this.#claim(request, []);
  }

  /** Returns the node name of a directory, and records the request. */
  nameOf(request: NameRequest): string {
    this.requests.push(request);
    return this.#claim(request, [request.preferred, request.fallback]);
  }

  #claim(request: NameRequest, candidates: readonly string[]): string {
    const key = keyOf(request);
    const name = this.#names.get(key) ??
      this.#draft.freeName(...candidates, `${request.preferred}-${shortHash(key)}`);
    this.#names.set(key, name);
    return name;
  }
}

function keyOf({ kind, source }: NameRequest): string {
  return `${kind} ${source}`;
}

/** Returns six hexadecimal digits of the FNV-1a hash. Node names and host paths contain them, so they must never change. */
export function shortHash(text: string): string {
  const hash = new TextEncoder().encode(text)
    .reduce((sum, byte) => Math.imul(sum ^ byte, 0x01000193), 0x811c9dc5);
  return (hash >>> 8).toString(16).padStart(6, "0");
}
