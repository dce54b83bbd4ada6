import { formatBytes } from "../../base/mod.ts";
import type { CliEnvironment } from "../environment.ts";
import { clearLine } from "./terminal/progress.ts";

const barWidth = 20;
/** Without a terminal, a long transfer prints a line at this interval. */
const lineEveryMs = 10_000;

/** Shows the progress of a transfer on stderr, below its title: a bar on a terminal, and plain lines otherwise. */
export class TransferProgress {
  #doneBytes = 0;
  #printedMs: number;

  constructor(
    private readonly env: Pick<CliEnvironment, "stderr" | "monotonicMs">,
    title: string,
    private readonly totalBytes: number,
  ) {
    env.stderr.write(`${title}\n`);
    this.#printedMs = env.monotonicMs();
  }

  add(bytes: number): void {
    const { env, env: { stderr }, totalBytes } = this;
    this.#doneBytes += bytes;
    if (this.#doneBytes >= totalBytes) return;
    const share = this.#doneBytes / totalBytes;
    const text = `${Math.floor(share * 100)}%, ${formatBytes(this.#doneBytes)}`;
    if (stderr.isTerminal) {
      const bar = "#".repeat(Math.floor(share * barWidth)).padEnd(barWidth, "-");
      stderr.writeBytes(clearLine);
      stderr.write(`  [${bar}] ${text}`.slice(0, stderr.columns() - 1));
    } else if (env.monotonicMs() - this.#printedMs >= lineEveryMs) {
      this.#printedMs = env.monotonicMs();
      stderr.write(`  ${text}\n`);
    }
  }

  end(): void {
    if (this.env.stderr.isTerminal) this.env.stderr.writeBytes(clearLine);
  }
}
