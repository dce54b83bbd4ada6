import type { Files, Processes } from "../../../ports/mod.ts";

/** What calls of plugins need of files: they are read, and never changed. */
export type ObservedFiles = Pick<Files, "stat" | "list" | "readText" | "readBytes" | "readPart">;

/** What calls of plugins need of processes: commands that only observe. */
export type ObservedProcesses = Pick<Processes, "run">;
