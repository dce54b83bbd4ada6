import type { Files } from "../../../ports/mod.ts";

/** The files that a host has: its own, and those of the shared state. */
export interface PlacedFiles {
  readonly files: Files;
  readonly stateFiles: Files;
  /** Where the state is mounted. */
  readonly state: string;
}

/** Selects the file access for a path. Access to shared storage has a timeout. */
export function filesAt(path: string, { files, state, stateFiles }: PlacedFiles): Files {
  return path.startsWith(`${state}/`) ? stateFiles : files;
}
