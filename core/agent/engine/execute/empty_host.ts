import { type CommandResult, FileError, type Files, type Processes } from "../../../ports/mod.ts";

/** An empty, read-only file system, for planning a first deploy. */
export const emptyFiles: Files = {
  readText: (path) => absent("readText", path),
  readBytes: (path) => absent("readBytes", path),
  readPart: (path) => absent("readPart", path),
  writeNew: (path) => refused("writeNew", path),
  append: (path) => refused("append", path),
  link: (from) => refused("link", from),
  rename: (from) => refused("rename", from),
  replace: (path) => refused("replace", path),
  overwrite: (path) => refused("overwrite", path),
  recall: (path) => refused("recall", path),
  remove: (path) => refused("remove", path),
  makeDirectory: (path) => refused("makeDirectory", path),
  removeDirectory: (path) => refused("removeDirectory", path),
  list: (path) => absent("list", path),
  stat: () => Promise.resolve(undefined),
  statMany: (paths) => Promise.resolve(new Float64Array(paths.length * 2).fill(NaN)),
  realPath: (path) => absent("realPath", path),
  setMode: (path) => refused("setMode", path),
  setOwner: (path) => refused("setOwner", path),
  syncDirectory: (path) => refused("syncDirectory", path),
};

/** Simulates a host on which nothing runs: every command exits with code 1. */
export function idleProcesses(real: Processes): Processes {
  const nothing: CommandResult = { exit: 1, stdout: "", stderr: "", truncated: false };
  return {
    run: () => Promise.resolve(nothing),
    spawnDetached: () => refused("spawnDetached", ""),
    attach: (command) => real.attach(command),
    isRunning: () => Promise.resolve(false),
    end: () => Promise.resolve(),
    which: (name) => real.which(name),
  };
}

function absent(operation: string, path: string): Promise<never> {
  return Promise.reject(new FileError("ENOENT", operation, path));
}

function refused(operation: string, path: string): Promise<never> {
  return Promise.reject(
    new FileError("EROFS", operation, path, "the host is simulated for planning"),
  );
}
