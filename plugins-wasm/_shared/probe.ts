/**
 * Probes: commands that ask about the host. A probe has three results: yes, no, and unknown. An unknown result ends the plugin call,
 * so that no step is based on it. The agent then leaves the items as they are, reports the cause, and retries.
 */
import { cannotCheck, exec, ExecResult } from "../../plugin-pdk/assemblyscript/mod";

/** The messages for a path that does not exist. The agent runs commands in the C locale. */
export const noSuchPath = ["No such file or directory", "Not a directory"];

/** Podman's messages for a missing container. Its exit code is the same as for any other error. */
export const noSuchContainer = ["no such container", "no such object"];

/**
 * Runs a probe, and returns only if the result is known. These failures mean "no":
 * - an error message that contains one of `noMessages`
 * - exit code 1 without a message, which is also how the empty host of `service script` answers
 * - a program that is not installed
 */
export function probe(argv: string[], noMessages: string[] = []): ExecResult {
  const result = exec(argv);
  const isNo = result.failure == "not-found" || result.exit == 1 && result.stderr == "" ||
    hasExited(result) && includesAny(result.stderr, noMessages);
  if (!result.isOk && !isNo) failProbe(argv, result);
  return result;
}

/** Runs a probe such as `podman network exists`, whose exit code 1 always means "no", even after a warning. */
export function probeExists(argv: string[]): bool {
  const result = exec(argv);
  if (!result.isOk && result.exit != 1 && result.failure != "not-found") failProbe(argv, result);
  return result.isOk;
}

/** Runs `systemctl is-active` or `is-enabled`, which exit with 3 for an inactive unit, and with 1 or 4 for a missing one. */
export function probeUnit(argv: string[]): ExecResult {
  const result = exec(argv);
  const isNo = result.failure == "not-found" || result.exit == 3 || result.exit == 4 ||
    result.exit == 1 && (result.stderr == "" || includesAny(result.stderr, noUnitMessages));
  if (!result.isOk && !isNo) failProbe(argv, result);
  return result;
}

const noUnitMessages = [".service: No such file or directory", "not been booted with systemd"];

/** Whether the command ended by itself, and not by a timeout or a signal. */
export function hasExited(result: ExecResult): bool {
  return result.exit >= 0 && (result.exit <= 128 || result.exit > 192);
}

export function includesAny(text: string, parts: string[]): bool {
  for (let i = 0; i < parts.length; i++) if (text.includes(parts[i])) return true;
  return false;
}

/** Ends the plugin call, because the result of a probe is unknown. */
export function failProbe(argv: string[], result: ExecResult): void {
  // Formats and lists of names would only hide the cause.
  const words = argv.slice(0, 3).filter((each: string) => !includesAny(each, ["=", " ", "{"]));
  const command = `The command "${words.join(" ")}"`;
  const lines = result.stderr.trim().split("\n");
  const message = lines[0].startsWith("Error") ? lines[0] : lines[lines.length - 1];
  if (result.failure == "timeout") cannotCheck(`${command} timed out`);
  const status = result.failure == "" ? `exit code ${result.exit}` : result.failure;
  cannotCheck(`${command} failed: ${message == "" ? status : message}`);
}
