import type { Files, Processes } from "../../../ports/mod.ts";

export type ObservedFiles = Pick<Files, "stat" | "list" | "readText" | "readBytes" | "readPart">;

export type ObservedProcesses = Pick<Processes, "run">;
