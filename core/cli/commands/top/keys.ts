/** A key press, independent of the terminal's escape sequences. */
export type Key =
  | { readonly is: "up" | "down" | "pageUp" | "pageDown" | "first" | "last" }
  | { readonly is: "enter" | "escape" | "erase" | "clear" | "interrupt" }
  | { readonly is: "character"; readonly text: string };

const named: Readonly<Record<string, Exclude<Key["is"], "character">>> = {
  "\r": "enter",
  "\n": "enter",
  "\x03": "interrupt",
  "\x7f": "erase",
  "\b": "erase",
  "\x15": "clear",
  "\x1b": "escape",
  "\x1b[A": "up",
  "\x1bOA": "up",
  "\x1b[B": "down",
  "\x1bOB": "down",
  "\x1b[5~": "pageUp",
  "\x1b[6~": "pageDown",
  "\x1b[H": "first",
  "\x1bOH": "first",
  "\x1b[1~": "first",
  "\x1b[F": "last",
  "\x1bOF": "last",
  "\x1b[4~": "last",
};

// deno-lint-ignore no-control-regex -- keys that are no characters begin with one
const oneKey = /\x1b(?:\[[\d;]*[A-Za-z~]|O[A-Za-z])?|[^]/gu;

/** Parses a chunk of terminal input into key presses. Unknown control sequences are dropped. */
export function keysIn(text: string): Key[] {
  return (text.match(oneKey) ?? []).flatMap((each): Key[] => {
    const is = named[each];
    if (is !== undefined) return [{ is }];
    return each < " " ? [] : [{ is: "character", text: each }];
  });
}
