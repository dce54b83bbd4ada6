/** Output of the demo, which looks like a shell session with comments. */
import { shellLine } from "../base/mod.ts";

/** Prints an explanation of the next demo step, as a shell comment. */
export function say(text: string): void {
  console.log(`\n${formatComment(text)}`);
}

/** Makes text bold if stdout is a terminal and NO_COLOR is not set. */
export function bold(text: string): string {
  return Deno.stdout.isTerminal() && !Deno.env.get("NO_COLOR") ? `\x1b[1m${text}\x1b[0m` : text;
}

export function formatComment(text: string): string {
  return text.split("\n").map((line) => `# ${line}`).join("\n");
}

/** Formats a command as it would be typed at a shell prompt. `suffix` is not quoted, so it can be a redirection. */
export function formatCommand(argv: readonly string[], suffix = ""): string {
  return `$ ${shellLine(argv)}${suffix}`;
}

/** Shortens a long argument, such as a join token, for display. */
export function abbreviate(word: string): string {
  return word.length > 60 ? `${word.slice(0, 12)}…` : word;
}
