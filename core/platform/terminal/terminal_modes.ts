/** Sets the mode of the terminal on standard input. The layout of `struct termios` differs between systems, so only Linux uses libc. */
import { libc } from "../libc.ts";

/** `unprocessed` passes output unchanged, `raw` also passes each key, and `hidden` echoes only line ends. */
export type TerminalMode = "unprocessed" | "raw" | "hidden";

interface ModeChange {
  apply(): void;
  restore(): void;
}

const standardInput = 0;
/** An upper bound for the size of `struct termios`, which starts with the 32-bit input, output, control and local flags. */
const termiosBytes = 64;
const outputFlags = 4;
const lineFlags = 12;
const postProcess = 0x1; // OPOST
const echo = 0x8; // ECHO
const echoLineEnds = 0x40; // ECHONL
const afterDrain = 1; // TCSADRAIN
const afterFlush = 2; // TCSAFLUSH

/** Reads the current settings. Returns `undefined` if the terminal has none. */
export function prepareMode(mode: TerminalMode): ModeChange | undefined {
  if (Deno.build.os !== "linux") return withStty(mode);
  const before = new Uint8Array(termiosBytes);
  if (libc().tcgetattr(standardInput, before) !== 0) return undefined;
  const after = before.slice();
  if (mode === "raw") libc().cfmakeraw(after);
  if (mode === "hidden") after[lineFlags] = after[lineFlags] & ~echo | echoLineEnds;
  else after[outputFlags] &= ~postProcess;
  return {
    apply: () => libc().tcsetattr(standardInput, afterDrain, after),
    restore: () =>
      libc().tcsetattr(standardInput, mode === "hidden" ? afterFlush : afterDrain, before),
  };
}

/** Uses only the operands that POSIX defines. */
function withStty(mode: TerminalMode): ModeChange | undefined {
  const stty = (...args: string[]): Deno.CommandOutput =>
    new Deno.Command("stty", { args, stdin: "inherit" }).outputSync();
  const { stdout, success } = stty("-g");
  const operands = {
    unprocessed: ["-opost"],
    raw: ["raw", "-echo", "-iexten", "-opost"],
    hidden: ["-echo", "echonl"],
  };
  if (!success) return undefined;
  return {
    apply: () => stty(...operands[mode]),
    restore: () => stty(new TextDecoder().decode(stdout).trim()),
  };
}
