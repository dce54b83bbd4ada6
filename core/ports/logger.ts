export type LogLevel = "debug" | "info" | "warning" | "error";

/** A structured logger. Entries are for system administrators: a one-sentence message, with details in the fields. */
export interface Logger {
  log(level: LogLevel, message: string, fields?: Readonly<Record<string, unknown>>): void;
}
