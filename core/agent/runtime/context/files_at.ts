import type { Files } from "../../../ports/mod.ts";

/** The files that a host has: its own, and those of the shared state. */
export interface PlacedFiles {
  readonly files: Files;
  readonly stateFiles: Files;
  /** Where the state is mounted. */
  readonly state: string;
}

/** Returns the files that a path is reached by: those of the state fail in time where its server does not answer. */
export function filesAt(path: string, { files, state, stateFiles }: PlacedFiles): Files {
  return path.startsWith(`${state}/`) ? stateFiles : files;
}
