import { visibleText } from "../../../core/base/mod.ts";

/** Matches ANSI colour codes, which the dashboard strips. */
// deno-lint-ignore no-control-regex -- ANSI codes start with the escape character
const colours = /\x1b\[[\d;]*m/g;

/** Prepares a log line for display: strips colour codes and escapes control characters. */
export function logText(text: string): string {
  return visibleText(text.replaceAll(colours, ""));
}
