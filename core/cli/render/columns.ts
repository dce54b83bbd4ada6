import type { Surroundings, TextOutput } from "../surroundings.ts";

/** Returns the maximum table width on stdout, which is unlimited if stdout is not a terminal. */
export function tableColumnsMax(env: Surroundings): number {
  return env.stdout.isTerminal ? lineWidth(env, env.stdout) : Infinity;
}

/** Returns the line width: the COLUMNS variable if it is set, or else the terminal's width. */
export function lineWidth(env: Surroundings, output: TextOutput): number {
  const wanted = env.env("COLUMNS") ?? "";
  return /^[1-9]\d{0,4}$/.test(wanted) ? Number(wanted) : output.columns();
}
