import { visibleLine } from "../../../base/mod.ts";
import type { Progress } from "../../../api/mod.ts";
import type { CliEnvironment } from "../../environment.ts";
import { painter } from "./style.ts";

/**
 * The escape sequence that clears the current line. It is written as bytes, because `write` escapes control sequences.
 */
export const clearLine = new TextEncoder().encode("\r\x1b[K");

/** Shows progress on stderr: one line that is redrawn on a terminal, or one line per update in a pipe. */
export class ProgressView {
  readonly #env: CliEnvironment;
  #isDrawn = false;

  constructor(env: CliEnvironment) {
    this.#env = env;
  }

  show({ kind, done, total, message }: Progress): void {
    this.showText(kind === "step" ? `[${done}/${total}] ${message}` : message);
  }

  showText(message: string): void {
    const { stderr } = this.#env;
    const text = visibleLine(message);
    if (!stderr.isTerminal) {
      stderr.write(`${text}\n`);
      return;
    }
    const paint = painter(this.#env, stderr);
    const line = [...text].slice(0, Math.max(20, stderr.columns() - 1)).join("");
    stderr.writeBytes(clearLine);
    stderr.write(paint("dim", line));
    this.#isDrawn = true;
  }

  /** Erases the progress line, so that further output starts on an empty line. */
  clear(): void {
    if (this.#isDrawn) this.#env.stderr.writeBytes(clearLine);
    this.#isDrawn = false;
  }
}
