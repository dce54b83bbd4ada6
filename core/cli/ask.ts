import { fail } from "../base/mod.ts";
import type { Surroundings } from "./surroundings.ts";

/** Asks a yes/no question at the terminal; the default is no. Fails without a terminal, where `--yes` is required. */
export async function isWanted(it: Surroundings, question: string): Promise<boolean> {
  if (it.terminal === undefined) {
    fail("CLI_USAGE", {
      what: "Cannot ask whether to do it",
      why: "Standard input is not a terminal",
      fix: "Add --yes to do it, or --dry-run to only see it",
    });
  }
  it.stderr.write(`${question} [y/N] `);
  const typed = await typedLine(it);
  return /^\s*y(es)?\s*$/i.test(new TextDecoder().decode(typed));
}

/** Prompts for a line with echo turned off, as for a password. */
export async function askHidden(it: Surroundings, question: string): Promise<Uint8Array> {
  it.stderr.write(question);
  const show = it.terminal?.hideTyping();
  try {
    return await typedLine(it) ?? fail("CLI_INTERRUPTED", {
      what: "The command was interrupted before a value was typed",
      why: "Nothing is changed",
    });
  } finally {
    show?.();
  }
}

/** Reads one line, including its line break. Returns `undefined` after Ctrl-C or Ctrl-D. */
async function typedLine(it: Surroundings): Promise<Uint8Array | undefined> {
  const unsubscribe = it.onInterrupt(() => stopped.resolve({ done: true, value: undefined }));
  const stopped = Promise.withResolvers<ReadableStreamReadResult<Uint8Array>>();
  const reader = it.stdin().getReader();
  try {
    const { value } = await Promise.race([reader.read(), stopped.promise]);
    if (value === undefined) it.stderr.write("\n");
    return value;
  } finally {
    unsubscribe();
    await reader.cancel().catch(() => {});
  }
}
