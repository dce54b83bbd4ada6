/**
 * Wraps a command so that it loads secret values from a file, which keeps the values out of the arguments. If the file
 * is not readable, the command does not run.
 */
export function withSecretValues(file: string, command: string[]): string[] {
  if (file.length == 0) return command;
  return ["sh", "-c", 'set -a && . "$0" && exec "$@"', file].concat(command);
}
