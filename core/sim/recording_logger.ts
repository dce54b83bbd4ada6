import type { Logger, LogLevel } from "../ports/mod.ts";

export interface LogLine {
  readonly level: LogLevel;
  readonly message: string;
  readonly fields?: Readonly<Record<string, unknown>>;
}

/** A logger that retains the newest `linesMax` lines in memory. */
export class RecordingLogger implements Logger {
  readonly lines: LogLine[] = [];

  constructor(readonly linesMax = 10_000) {}

  log(level: LogLevel, message: string, fields?: Readonly<Record<string, unknown>>): void {
    this.lines.push({ level, message, ...(fields && { fields }) });
    if (this.lines.length > this.linesMax) this.lines.shift();
  }

  /** Formats the log as text, one entry per line. */
  text(): string {
    return this.lines.map(({ level, message, fields }) =>
      `${level}: ${message}${fields ? ` ${JSON.stringify(fields)}` : ""}`
    ).join("\n");
  }
}
