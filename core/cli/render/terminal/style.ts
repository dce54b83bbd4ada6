import type { CliEnvironment, TextOutput } from "../../environment.ts";

export type Style = "bold" | "dim" | "red" | "green" | "yellow" | "cyan";

const codes: Readonly<Record<Style, number>> = {
  bold: 1,
  dim: 2,
  red: 31,
  green: 32,
  yellow: 33,
  cyan: 36,
};

/** Applies a style to text, or returns the text unchanged if colour is off. */
export type Paint = (style: Style, text: string) => string;

/** Returns the `Paint` for an output. Colour is used only on a terminal, and never with NO_COLOR (no-color.org). */
export function painter(env: CliEnvironment, output: TextOutput): Paint {
  const isColoured = output.isTerminal && !env.variable("NO_COLOR") &&
    env.variable("TERM") !== "dumb";
  return isColoured
    ? (style, text) => `\x1b[${codes[style]}m${text}\x1b[0m`
    : (_style, text) => text;
}

/** Returns the colour for a phase, status or liveness, or `undefined` for a neutral value. */
export function styleOf(word: string): Style | undefined {
  if (/^(ready|ok|alive|settled)$/.test(word)) return "green";
  if (/^(failed|down|error)$/.test(word)) return "red";
  if (/^(pending|starting|held|degraded|suspect|restarting|warning|deleting|unknown)$/.test(word)) {
    return "yellow";
  }
  return undefined;
}

/** Returns the maximum table width on stdout, which is unlimited if stdout is not a terminal. */
export function tableColumnsMax(env: CliEnvironment): number {
  return env.stdout.isTerminal ? lineWidth(env, env.stdout) : Infinity;
}

/** Returns the line width: the COLUMNS variable if it is set, or else the terminal's width. */
export function lineWidth(env: CliEnvironment, output: TextOutput): number {
  const wanted = env.variable("COLUMNS") ?? "";
  return /^[1-9]\d{0,4}$/.test(wanted) ? Number(wanted) : output.columns();
}
