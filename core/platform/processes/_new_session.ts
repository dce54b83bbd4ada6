import { findCommand } from "./_find_command.ts";

/**
 * Returns the spawn options that start a command in a new session.
 *
 * Deno's `detached` option uses fork(2), which copies the agent's page tables and blocks its event loop for several
 * milliseconds. Without that option Deno uses posix_spawn(3), so setsid(1) creates the session if the host has that program.
 */
export function inNewSession(
  argv: readonly string[],
): { readonly program: string; readonly args: string[]; readonly detached: boolean } {
  const setsid = findCommand("setsid", "/usr/bin:/bin");
  const [program, ...args] = "path" in setsid ? [setsid.path, ...argv] : argv;
  return { program, args, detached: !("path" in setsid) };
}
