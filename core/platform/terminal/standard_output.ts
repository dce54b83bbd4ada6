const columnsDefault = 80;
const rowsDefault = 24;

/** The exit code that a shell reports for a process killed by SIGPIPE. */
const brokenPipeExit = 141;

/** Stdout or stderr. If the reader closes the pipe, the process exits silently. */
export class StandardOutput {
  readonly isTerminal: boolean;
  readonly #stream: typeof Deno.stdout | typeof Deno.stderr;

  constructor(stream: typeof Deno.stdout | typeof Deno.stderr) {
    this.#stream = stream;
    this.isTerminal = stream.isTerminal();
  }

  write(text: string): void {
    this.writeBytes(new TextEncoder().encode(text));
  }

  writeBytes(bytes: Uint8Array): void {
    try {
      for (let written = 0; written < bytes.length;) {
        written += this.#stream.writeSync(bytes.subarray(written));
      }
    } catch (error) {
      if (error instanceof Deno.errors.BrokenPipe) Deno.exit(brokenPipeExit);
      throw error;
    }
  }

  columns(): number {
    return consoleSize()?.columns || columnsDefault;
  }

  rows(): number {
    return consoleSize()?.rows || rowsDefault;
  }
}

function consoleSize(): { readonly columns: number; readonly rows: number } | undefined {
  try {
    return Deno.consoleSize();
  } catch {
    return undefined; // none of the standard streams is a terminal
  }
}
