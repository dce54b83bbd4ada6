import * as fs from "node:fs";
import type { CommandResult, ProcessIdentity } from "../../ports/mod.ts";

/** How much of the end of each output stream is part of a result. */
const resultBytesMax = 1024 * 1024;
/** An output file is emptied at this size, because the runtime directory is in memory. */
const fileBytesMax = 8 * resultBytesMax;
const lineBytesMax = 4_096;

const streams = ["stdout", "stderr"] as const;

/** The files of one background command. The agent writes the input files; the supervisor writes `pid`, `exit` and the output. */
export class CommandDirectory {
  readonly path: string;
  readonly #seenBytes = { stdout: 0, stderr: 0 };
  #isTruncated = false;
  #resultBytesMax = resultBytesMax;

  constructor(path: string) {
    this.path = path;
  }

  create(files: Readonly<Record<string, string | Uint8Array>>): void {
    fs.mkdirSync(this.path.slice(0, this.path.lastIndexOf("/")), { recursive: true });
    fs.mkdirSync(this.path, { mode: 0o700 });
    for (const [name, content] of Object.entries(files)) {
      fs.writeFileSync(`${this.path}/${name}`, content, { mode: 0o600 });
    }
  }

  remove(): void {
    fs.rmSync(this.path, { recursive: true, force: true, maxRetries: 3 });
  }

  /** Returns an empty string if the file cannot be read. */
  read(name: string): string {
    try {
      return fs.readFileSync(`${this.path}/${name}`, "utf8");
    } catch {
      return "";
    }
  }

  /** Returns `undefined` if the supervisor has not started. */
  supervisor(): ProcessIdentity | undefined {
    const [pid, startTicks] = this.read("pid").split(" ").map(Number);
    return pid > 1 ? { pid, startTicks } : undefined;
  }

  /** Returns the supervisor if it has started. Otherwise claims its pid file, so that a late supervisor runs nothing. */
  settleStart(): ProcessIdentity | undefined {
    try {
      fs.writeFileSync(`${this.path}/pid`, "", { flag: "wx" });
    } catch { /* the supervisor created the file first */ }
    return this.supervisor();
  }

  /** Returns the newest complete line if there is new output. A progress bar ends its lines with a carriage return. */
  newLine(): string | undefined {
    let newest: string | undefined;
    for (const stream of streams) {
      const size = this.#sizeOf(stream);
      if (size === this.#seenBytes[stream]) continue;
      this.#seenBytes[stream] = size;
      const lines = this.#tail(stream, lineBytesMax).split(/[\r\n]+/).slice(0, -1);
      newest = lines.findLast((line) => line.trim() !== "") ?? newest;
    }
    return newest;
  }

  keepWholeOutput(): void {
    this.#resultBytesMax = fileBytesMax;
  }

  limitOutput(): void {
    for (const stream of streams) {
      if (this.#sizeOf(stream) <= fileBytesMax) continue;
      fs.truncateSync(`${this.path}/${stream}`);
      this.#isTruncated = true;
    }
  }

  output(): Pick<CommandResult, "stdout" | "stderr" | "truncated"> {
    return {
      stdout: this.#tail("stdout", this.#resultBytesMax),
      stderr: this.#tail("stderr", this.#resultBytesMax),
      truncated: this.#isTruncated ||
        streams.some((each) => this.#sizeOf(each) > this.#resultBytesMax),
    };
  }

  #sizeOf(name: string): number {
    return fs.statSync(`${this.path}/${name}`, { throwIfNoEntry: false })?.size ?? 0;
  }

  #tail(name: string, bytesMax: number): string {
    const size = this.#sizeOf(name);
    if (size === 0) return "";
    const bytes = new Uint8Array(Math.min(size, bytesMax));
    const file = fs.openSync(`${this.path}/${name}`, "r");
    try {
      const length = fs.readSync(file, bytes, 0, bytes.length, size - bytes.length);
      return new TextDecoder().decode(bytes.subarray(0, length));
    } finally {
      fs.closeSync(file);
    }
  }
}
