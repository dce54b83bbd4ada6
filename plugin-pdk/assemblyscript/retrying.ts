/** Wraps a command in a shell loop that retries it up to `retries` times. The exit code is that of the last attempt. */
export function retrying(command: string[], retries: i64, delayMs: i64): string[] {
  if (retries <= 0) return command;
  const delay = delayMs % 1000 == 0
    ? `${delayMs / 1000}`
    : `${delayMs / 1000}.${(delayMs % 1000).toString().padStart(3, "0")}`;
  const script = `left=${retries}; until "$@"; do code=$?; [ $left -gt 0 ] || exit $code; ` +
    `left=$((left - 1)); sleep ${delay}; done`;
  return ["/bin/sh", "-c", script, "job"].concat(command);
}
