import { visibleText } from "../../../base/mod.ts";
import type { TextOutput } from "../../environment.ts";

/** ANSI colour and style sequences. They are safe to pass through, because they do not move the cursor. */
// deno-lint-ignore no-control-regex -- it begins with one
const styleSequence = /(\x1b\[[\d;]{0,32}m)/;

/**
 * Wraps a terminal output so that control sequences, except colours, are shown escaped. Names, logs and messages come
 * from templates, plugins and workloads, which could otherwise forge terminal output.
 *
 * `writeBytes` and outputs that are not terminals are unaffected.
 */
export function guardedOutput(output: TextOutput): TextOutput {
  if (!output.isTerminal) return output;
  return {
    isTerminal: true,
    columns: () => output.columns(),
    rows: () => output.rows(),
    writeBytes: (bytes) => output.writeBytes(bytes),
    write: (text) => output.write(escapeControls(text)),
  };
}

function escapeControls(text: string): string {
  return text.replaceAll("\r\n", "\n").split(styleSequence)
    .map((part, at) => at % 2 === 1 ? part : visibleText(part)).join("");
}
