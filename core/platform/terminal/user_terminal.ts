import { prepareMode, type TerminalMode } from "./terminal_modes.ts";

/** The exit code that a shell reports for each terminating signal: 128 plus the signal's number. */
const signalExitCodes = { SIGTERM: 143, SIGHUP: 129, SIGQUIT: 131 } as const;

/** Returns the terminal on stdin, or `undefined` if stdin is not a terminal; see `UserTerminal` in `cli/`. */
export function userTerminal(type: string | undefined) {
  if (!Deno.stdin.isTerminal()) return undefined;
  return { type: type || "dumb", size: sizeNow, lend, hideTyping, onResize };
}

function sizeNow(): { rows: number; columns: number } {
  const { rows, columns } = Deno.consoleSize();
  return { rows: rows || 24, columns: columns || 80 };
}

/**
 * Configures the terminal for a remote program; see `UserTerminal.lend` in `cli/`. The settings are restored on any
 * exit except SIGKILL, so that the user's shell keeps working.
 *
 * Deno's raw mode is not used, because it still translates LF to CRLF. The remote terminal has already done that, and
 * translating twice garbles full-screen programs.
 */
function lend(
  { keys, screen = false }: { readonly keys: boolean; readonly screen?: boolean },
): () => void {
  if (screen) show(enterAlternateScreen);
  return changeMode(keys ? "raw" : "unprocessed", () => screen && show(leaveAlternateScreen));
}

/**
 * xterm sequences that switch to the alternate screen, hide the cursor and disable line wrapping, and that undo this.
 * Without wrapping, a line that overflows because of wide characters is cut off at the edge.
 */
const enterAlternateScreen = "\x1b[?1049h\x1b[?25l\x1b[?7l";
const leaveAlternateScreen = "\x1b[?7h\x1b[?25h\x1b[?1049l";

function show(sequence: string): void {
  Deno.stdout.writeSync(new TextEncoder().encode(sequence));
}

/**
 * Disables echo; see `UserTerminal.hideTyping` in `cli/`. The newline is still echoed, so that later output starts on a
 * new line.
 */
function hideTyping(): () => void {
  return changeMode("hidden");
}

/** Changes the terminal's mode until the returned function is called or the process exits. */
function changeMode(mode: TerminalMode, undo: () => void = () => {}): () => void {
  const change = prepareMode(mode);
  if (change === undefined) return () => {};
  let isChanged = true;
  const restore = () => {
    if (!isChanged) return;
    isChanged = false;
    undo();
    change.restore();
  };
  const listeners = Object.entries(signalExitCodes).map(([signal, code]) => {
    const listener = () => {
      restore();
      Deno.exit(code);
    };
    Deno.addSignalListener(signal as Deno.Signal, listener);
    return () => Deno.removeSignalListener(signal as Deno.Signal, listener);
  });
  globalThis.addEventListener("unload", restore);
  change.apply();
  return () => {
    restore();
    globalThis.removeEventListener("unload", restore);
    for (const stop of listeners) stop();
  };
}

function onResize(callback: (size: { rows: number; columns: number }) => void): () => void {
  const listener = () => callback(sizeNow());
  Deno.addSignalListener("SIGWINCH", listener);
  return () => Deno.removeSignalListener("SIGWINCH", listener);
}
