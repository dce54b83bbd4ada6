/**
 * Implements the interfaces of `ports/` with Deno and Linux: clock, files, locks, processes and network.
 *
 * This module contains no policy. Only `main.ts` and `wiring/` connect it to the other modules, which depend on the
 * interfaces.
 *
 *     const isolated = new IsolatedFiles();
 *     await isolated.files.list("/mnt/khutulun");
 */
export { SystemBackgroundCommands } from "./processes/background_commands.ts";
export { type SshSession, sshSession } from "./processes/ssh_session.ts";
export { systemClock } from "./clock.ts";
export { download, downloadLarge } from "./network/download.ts";
export { LocalFiles } from "./files/local_files.ts";
export { IsolatedFiles, type IsolatedFilesOptions } from "./files/isolated_files.ts";
export { LocalLocks } from "./files/local_locks.ts";
export { lineLogger, type LineLoggerOptions } from "./logger.ts";
export { PidFileWatch, type PidFileWatchOptions } from "./processes/pid_file_watch.ts";
export { SystemProcesses } from "./processes/system_processes.ts";
export { systemRandom } from "./random.ts";
export { networkTransports } from "./network/transport.ts";
export { runProgram, withScratch } from "./terminal/local_work.ts";
export { reexecute } from "./reexecute.ts";
export { attachToPort, listenOnLoopback } from "./network/forwarding.ts";
