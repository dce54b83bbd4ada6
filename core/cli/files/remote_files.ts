import { fail } from "../../base/mod.ts";
import { type Content, digestOf, largeBytesMin } from "./pack_upload.ts";
import type { CliEnvironment } from "../environment.ts";

/** Download limits for one command. */
const limits = { timeoutMs: 30_000, bytesMax: 64 * 1024 * 1024, filesMax: 500 };

/** Limits for one large artifact. The timeout applies to inactivity, not to the whole download. */
const largeLimits = { timeoutMs: 30_000, bytesMax: 64 * 1024 * 1024 * 1024 };

/** Whether an argument is an HTTP or HTTPS URL. */
export function isUrl(word: string): boolean {
  return /^https?:\/\//i.test(word);
}

/** Downloads and caches remote files. Prints each file's digest, because the content behind a URL can change. */
export class RemoteFiles {
  readonly #env: CliEnvironment;
  readonly #found = new Map<string, Uint8Array | { readonly failure: string }>();
  #leftBytes = limits.bytesMax;

  constructor(env: CliEnvironment) {
    this.#env = env;
  }

  /** Returns a file's bytes, or `undefined` if the download failed; `failure()` has the reason. */
  async read(url: string): Promise<Uint8Array | undefined> {
    const found = this.#found.get(url) ?? await this.#fetch(url);
    this.#found.set(url, found);
    return found instanceof Uint8Array ? found : undefined;
  }

  /** Like `read()`, for a file of any size. Large files are downloaded to disk. */
  async readAny(url: string): Promise<Content | undefined> {
    const known = this.#found.get(url);
    if (known instanceof Uint8Array) return known;
    const found = await this.#env.downloadLarge(url, largeLimits);
    if ("failure" in found) return void this.#found.set(url, found);
    const { sizeBytes, readPart } = found;
    this.#report(url, sizeBytes, await digestOf(found));
    return sizeBytes < largeBytesMin ? await readPart(0, sizeBytes) : found;
  }

  /** Returns why a download failed, as a clause to embed in a message. */
  failure(url: string): string | undefined {
    const found = this.#found.get(url);
    return found === undefined || found instanceof Uint8Array ? undefined : found.failure;
  }

  /** Returns a file's bytes, and fails the command if the download fails. */
  async require(url: string): Promise<Uint8Array> {
    const bytes = await this.read(url);
    if (bytes) return bytes;
    fail("CLI_FILE", {
      what: `Cannot fetch "${url}"`,
      why: this.failure(url),
      fix: "Check the address and the network, or copy the file here and name its path",
    });
  }

  async #fetch(url: string): Promise<Uint8Array | { readonly failure: string }> {
    if (this.#found.size >= limits.filesMax) {
      return { failure: `more than ${limits.filesMax} files would be fetched` };
    }
    const { timeoutMs } = limits;
    const answer = await this.#env.download(url, { timeoutMs, bytesMax: this.#leftBytes });
    if ("failure" in answer) return answer;
    this.#leftBytes -= answer.bytes.length;
    const digest = await crypto.subtle.digest("SHA-256", answer.bytes as Uint8Array<ArrayBuffer>);
    this.#report(url, answer.bytes.length, `sha256:${new Uint8Array(digest).toHex()}`);
    return answer.bytes;
  }

  #report(url: string, sizeBytes: number, digest: string): void {
    this.#env.stderr.write(`fetched ${url} (${sizeBytes} bytes, ${digest})\n`);
  }
}
