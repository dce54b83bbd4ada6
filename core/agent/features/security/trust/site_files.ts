import { LruCache, mapConcurrently, ProblemError } from "../../../../base/mod.ts";
import type { Clock, Files } from "../../../../ports/mod.ts";
import { sha256 } from "../../../../store/mod.ts";
import { readCertificate } from "../../../../trust/mod.ts";
import {
  loginsFolder,
  sitesFolder,
  type TrustedNeeds,
} from "../../../services/state/trusted_ends.ts";
import type { ReaderFiles } from "./reader_files.ts";
import { type EndFolder, makeReadable } from "./trusted_folders.ts";

/** The file of a removed site is kept this long, because the front's current configuration may still refer to it. */
export const unusedFileMs = 10 * 60_000;

/** A longer host name is replaced by its digest, because a file name has at most 255 bytes. */
const nameCharactersMax = 200;

const writesMax = 16;

const cachedExpiriesMax = 10_000;

/** A site's certificate, issuer chain and private key, as PEM. */
export type SitePem = Readonly<Record<"certificate" | "issuers" | "key", string>>;

/** The values of the secrets that sites name. */
export interface FrontSecrets {
  /** The users of each login, by file name. */
  readonly logins: ReadonlyMap<string, string>;
  /** The own certificates by host name. An unusable one is `undefined`. */
  readonly certificates: ReadonlyMap<string, SitePem | undefined>;
}

export interface SiteFilesSummary {
  /** The host names that have a file. */
  readonly names: ReadonlySet<string>;
  /** Changes whenever one of these files changes. */
  readonly digest: string;
  /** The end of the validity of each file's certificate, by host name. */
  readonly expiries: ReadonlyMap<string, number>;
}

interface SiteFilesParts {
  readonly clock: Pick<Clock, "monotonicMs">;
  readonly files: Files;
  readonly readers: ReaderFiles;
}

/** Maintains a front's files: one for each host name, with the certificate chain and the key, and one for each login. */
export class SiteFiles {
  readonly #parts: SiteFilesParts;
  /** When each file of a removed site was first found, by folder and file name. */
  readonly #unusedSinceMs = new Map<string, ReadonlyMap<string, number>>();
  /** By the digest of a file, so that a pass parses only the changed certificates. */
  readonly #expiries = new LruCache<number>({ entriesMax: cachedExpiriesMax });

  constructor(parts: SiteFilesParts) {
    this.#parts = parts;
  }

  /** Writes the changed files. A name without an entry in `certificates` keeps its file, if it has one. */
  async write(
    { path, permissions }: EndFolder,
    names: readonly string[],
    certificates: ReadonlyMap<string, SitePem>,
    logins: FrontSecrets["logins"] = new Map(),
  ): Promise<SiteFilesSummary> {
    await this.#writeLogins({ path, permissions }, logins);
    const { files, readers } = this.#parts;
    const directory = `${path}/${sitesFolder}`;
    await makeReadable(files, directory);
    const texts = new Map<string, string>();
    await mapConcurrently(
      [...certificates],
      writesMax,
      async ([name, { certificate, issuers, key }]) => {
        texts.set(name, certificate + issuers + key);
        const bytes = new TextEncoder().encode(texts.get(name));
        await readers.put(`${directory}/${fileNameOf(name)}`, bytes, permissions, path);
      },
    );
    await this.#removeUnused(directory, new Set(names.map(fileNameOf)));
    return await this.summarize(path, names, texts);
  }

  /** Summarizes the existing files of `names`. The files in `known` are not read again. */
  async summarize(
    path: string,
    names: readonly string[],
    known: ReadonlyMap<string, string> = new Map(),
  ): Promise<SiteFilesSummary> {
    const { files } = this.#parts;
    const directory = `${path}/${sitesFolder}`;
    const existing = new Set(await files.list(directory));
    const written = names.filter((name) => existing.has(fileNameOf(name)));
    const texts: string[] = [];
    for (const name of written) {
      texts.push(known.get(name) ?? await files.readText(`${directory}/${fileNameOf(name)}`));
    }
    const expiries = new Map(written.map((name, index) => [name, this.#expiryOf(texts[index])]));
    const logins = `${path}/${loginsFolder}`;
    for (const name of await files.stat(logins) ? (await files.list(logins)).toSorted() : []) {
      texts.push(name, await files.readText(`${logins}/${name}`));
    }
    return { names: new Set(written), digest: sha256(texts.join("")), expiries };
  }

  /** A damaged file has no expiry. The next write replaces the file. */
  #expiryOf(text: string): number {
    const key = sha256(text);
    try {
      const notAfterMs = this.#expiries.get(key) ?? readCertificate(text).notAfterMs;
      this.#expiries.set(key, notAfterMs);
      return notAfterMs;
    } catch (error) {
      if (error instanceof ProblemError) return Infinity;
      throw error;
    }
  }

  /** Removes the files of a node that no longer has `for_sites`. */
  async remove(path: string): Promise<void> {
    const { files } = this.#parts;
    for (const directory of [`${path}/${sitesFolder}`, `${path}/${loginsFolder}`]) {
      if (await files.stat(directory) === undefined) continue;
      for (const name of await files.list(directory)) await files.remove(`${directory}/${name}`);
      await files.removeDirectory(directory);
      this.#unusedSinceMs.delete(directory);
    }
  }

  async #writeLogins(
    { path, permissions }: EndFolder,
    logins: FrontSecrets["logins"],
  ): Promise<void> {
    const { files, readers } = this.#parts;
    const directory = `${path}/${loginsFolder}`;
    await makeReadable(files, directory);
    for (const [name, text] of logins) {
      await readers.put(`${directory}/${name}`, new TextEncoder().encode(text), permissions, path);
    }
    for (const name of await files.list(directory)) {
      if (!logins.has(name)) await files.remove(`${directory}/${name}`);
    }
  }

  async #removeUnused(directory: string, used: ReadonlySet<string>): Promise<void> {
    const { clock, files } = this.#parts;
    const nowMs = clock.monotonicMs();
    const kept = new Map<string, number>();
    for (const name of await files.list(directory)) {
      if (used.has(name)) continue;
      const sinceMs = this.#unusedSinceMs.get(directory)?.get(name) ?? nowMs;
      if (nowMs - sinceMs < unusedFileMs) kept.set(name, sinceMs);
      else await files.remove(`${directory}/${name}`);
    }
    if (kept.size > 0) this.#unusedSinceMs.set(directory, kept);
    else this.#unusedSinceMs.delete(directory);
  }
}

/**
 * Adds `directory`, `logins` and `sites` to the paths that rendered files see for each node with `for_sites`. A name without a
 * file gets the path of the fallback certificate, so that a configuration never refers to a missing file.
 *
 * @param written The existing files, by Certificate node.
 */
export function withSitePaths(
  needs: TrustedNeeds,
  written: ReadonlyMap<string, SiteFilesSummary> | undefined,
): TrustedNeeds {
  const to = { ...needs.shown.to };
  for (const { node, sites } of needs.certificates) {
    if (sites === undefined) continue;
    const { names, directory, logins } = sites;
    const pathOf = (name: string) =>
      written?.get(node)?.names.has(name)
        ? `${directory}/${fileNameOf(name)}`
        : to[node].certificate;
    const paths = Object.fromEntries(names.map((name) => [name, pathOf(name)]));
    to[node] = { ...to[node], directory, logins, sites: paths };
  }
  return { ...needs, shown: { ...needs.shown, to } };
}

function fileNameOf(name: string): string {
  return `${
    name.length > nameCharactersMax ? sha256(name).slice("sha256:".length) : name.replace("*", "_")
  }.pem`;
}
