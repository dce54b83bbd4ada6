import { stableJson } from "../base/mod.ts";
import type { Command, CommandResult, Files, Processes } from "../ports/mod.ts";

/** A script can start another program than before without changing itself. */
const programBytesMin = 1024 * 1024;

/** Remembers the output of `PROGRAM --version` until the program's file changes. Podman takes as long for it as for a real query. */
export function withCachedVersions(
  processes: Pick<Processes, "run" | "which">,
  files: Pick<Files, "stat">,
): Processes["run"] {
  const versions = new Map<string, { readonly stamp: string; readonly result: CommandResult }>();
  return async (command: Command, signal?: AbortSignal): Promise<CommandResult> => {
    const { argv, env } = command;
    const path = argv.length === 2 && argv[1] === "--version" && !env?.PATH &&
      await processes.which(argv[0]);
    const info = path && await files.stat(path);
    if (!info || info.sizeBytes < programBytesMin) return await processes.run(command, signal);
    const stamp = stableJson([info.inode, info.modifiedMs, info.sizeBytes]);
    const known = versions.get(path);
    if (known?.stamp === stamp) return known.result;
    const result = await processes.run(command, signal);
    if (result.exit === 0) versions.set(path, { stamp, result });
    return result;
  };
}
