import { passesThroughShell } from "../../base/mod.ts";

/** The search path to use if this process has no `PATH`. */
const pathDefault = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";

/** Returns a command's complete environment: the defaults for `PATH` and `LANG`, overridden by the given variables. */
export function commandEnvironment(
  given: Readonly<Record<string, string>> | undefined,
): Record<string, string> {
  return { PATH: pathOfHost() || pathDefault, LANG: "C.UTF-8", ...given };
}

/**
 * Returns the host's `PATH`. On a host without Node, Deno prepends a directory with a `node` shim, which is removed
 * here.
 */
function pathOfHost(): string {
  const folders = (Deno.env.get("PATH") ?? "").split(":");
  return folders.filter((each) => !each.endsWith("/node_compat_bin")).join(":");
}

/** Variables that a shell adds to the environment of its commands. */
const shellAdditions = ["PWD", "OLDPWD", "SHLVL", "_"];

/**
 * Splits an environment so that it passes through a shell unchanged. `outer` is the shell's environment, and `argv` is
 * an `env` command that undoes the shell's changes.
 *
 * Only variables that a shell would alter go into `argv`, because other users can briefly read a process's arguments.
 */
export function environmentThroughShell(
  environment: Readonly<Record<string, string>>,
): { outer: Record<string, string>; argv: string[] } {
  const outer: Record<string, string> = {};
  const argv = ["env", ...shellAdditions.flatMap((name) => ["-u", name])];
  for (const [name, value] of Object.entries(environment)) {
    if (passesThroughShell(name)) outer[name] = value;
    else argv.push(`${name}=${value}`);
  }
  return { outer, argv };
}
