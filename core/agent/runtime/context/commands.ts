import { formatDurationMs, Redactor } from "../../../base/mod.ts";
import { type CommandResult, FileError, type Files } from "../../../ports/mod.ts";

/** How many last lines of a failed command's standard error are shown. */
const stderrLinesShown = 5;

/** A longer script of `sh -c` is omitted from a message, because it would hide the cause. */
const scriptLengthShownMax = 500;

/** Describes a command's failure in one sentence, with the last lines of its output. */
export function describeFailure(
  argv: readonly string[],
  result: CommandResult,
  timeoutMs: number,
  redactor: Redactor = Redactor.none,
): string {
  const outcome = result.failure === "timeout"
    ? `did not finish within ${formatDurationMs(timeoutMs)}`
    : result.failure === "aborted"
    ? "was stopped because it is no longer needed"
    : result.failure !== undefined
    ? `could not be started (${result.failure})`
    : `ended with exit code ${result.exit}`;
  const output = explainingLines(redactOutput(result, redactor)).join("\n").trim();
  const hasLongScript = argv[0] === "sh" && /^-e?c$/.test(argv[1]) &&
    argv[2]?.length > scriptLengthShownMax;
  const words = hasLongScript ? argv.with(2, "…") : argv;
  return `"${redactor.text(words.join(" "))}" ${outcome}${output ? `: ${output}` : ""}`;
}

function explainingLines({ stdout, stderr }: CommandResult): readonly string[] {
  const lastLines = (text: string) => text.trim().split("\n").slice(-stderrLinesShown);
  const lines = lastLines(stderr.trim() || stdout);
  // Skip the progress output before the error line.
  return lines.slice(Math.max(lines.findIndex((line) => /^error: /i.test(line)), 0));
}

/** Removes secret values from a command's output. Call it before the output is shortened, which could split a value. */
export function redactOutput(result: CommandResult, redactor: Redactor): CommandResult {
  return { ...result, stdout: redactor.text(result.stdout), stderr: redactor.text(result.stderr) };
}

/** Parses the line `PID STARTTICKS NOTE`. Returns `undefined` if the file is missing or malformed. */
export async function readPidFile(
  files: Files,
  path: string,
): Promise<{ pid: number; startTicks: number; note: string } | undefined> {
  const text = await files.readText(path).catch((error) => {
    if (error instanceof FileError && error.code === "ENOENT") return "";
    throw error;
  });
  const match = /^(\d+) (\d+)(?: (.*))?$/m.exec(text.trim());
  return match
    ? { pid: Number(match[1]), startTicks: Number(match[2]), note: match[3] ?? "" }
    : undefined;
}
