/** Variables that a POSIX shell sets, overwrites or treats as read-only. */
const shellVariables = new Set([
  ...["PWD", "OLDPWD", "SHLVL", "_", "IFS", "PS1", "PS2", "PS4", "OPTIND", "OPTARG", "PPID"],
  ...["LINENO", "RANDOM", "SECONDS", "UID", "EUID"],
  ...["ENV", "BASHOPTS", "SHELLOPTS", "POSIXLY_CORRECT"],
]);

/**
 * Whether a shell passes a variable to its commands unchanged. Names that start with `khutulun_` are excluded, because
 * the wrapper script assigns them and the shell would export the new values.
 */
export function passesThroughShell(name: string): boolean {
  return /^[A-Za-z_][A-Za-z0-9_]*$/.test(name) && !shellVariables.has(name) &&
    !name.startsWith("khutulun_");
}
