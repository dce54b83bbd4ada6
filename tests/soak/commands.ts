/** The commands that run an operation, and complete it. */
import type { Operation } from "./operations.ts";

/** The cluster must recover without a repeated command, unless the operation has further commands. */
export function retry(operation: Operation): string[] {
  const recover = "soak recover --fault";
  if (operation.retry === undefined) return [recover];
  const repeated = succeeding([operation.retry]);
  return operation.after
    ? [...repeated, ...succeeding(operation.after), recover, ...checkOf(operation)]
    : [recover, ...repeated, ...checkOf(operation), "soak recover"];
}

/** The command holds a lock, which a power cut releases too. */
export function inBackground(command: string): string {
  return `exec 9> /run/soak; flock 9; (${command} > /run/output 2>&1 &)`;
}

export const awaitBackground = "flock /run/soak cat /run/output || true";

export function awaitBackgroundAtMost(seconds: number): string {
  return `flock -w ${seconds} /run/soak true || true`;
}

export function judged({ command, fails }: Operation): string {
  return `soak ${fails ? "fails" : "succeeds"} ${command}`;
}

export function completion(operation: Operation): string[] {
  return [...succeeding(operation.after), ...checkOf(operation)];
}

function checkOf({ check }: Operation): string[] {
  return check === undefined ? [] : [check];
}

export function succeeding(commands: readonly string[] = []): string[] {
  return commands.map((command) => `soak succeeds ${command}`);
}
