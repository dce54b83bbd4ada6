import { fail } from "../../../base/mod.ts";
import type { CliEnvironment } from "../../environment.ts";

/** Asks a yes/no question at the terminal; the default is no. Fails without a terminal, where `--yes` is required. */
export async function askToConfirm(env: CliEnvironment, question: string): Promise<boolean> {
  if (env.terminal === undefined) {
    fail("CLI_USAGE", {
      what: "Cannot ask for confirmation",
      why: "Standard input is not a terminal",
      fix: "Add --yes to proceed, or --dry-run to only show the plan",
    });
  }
  env.stderr.write(`${question} [y/N] `);
  const typed = await readTypedLine(env);
  return /^\s*y(es)?\s*$/i.test(new TextDecoder().decode(typed));
}

/** Prompts for a line with echo turned off, as for a password. */
export async function askHidden(env: CliEnvironment, question: string): Promise<Uint8Array> {
  env.stderr.write(question);
  const show = env.terminal?.hideTyping();
  try {
    return await readTypedLine(env) ?? fail("CLI_INTERRUPTED", {
      what: "The command was interrupted before a value was typed",
      why: "Nothing was changed",
    });
  } finally {
    show?.();
  }
}

/** Reads one line, including its line break. Returns `undefined` after Ctrl-C or Ctrl-D. */
async function readTypedLine(env: CliEnvironment): Promise<Uint8Array | undefined> {
  const unsubscribe = env.onInterrupt(() => stopped.resolve({ done: true, value: undefined }));
  const stopped = Promise.withResolvers<ReadableStreamReadResult<Uint8Array>>();
  const reader = env.stdin().getReader();
  try {
    const { value } = await Promise.race([reader.read(), stopped.promise]);
    if (value === undefined) env.stderr.write("\n");
    return value;
  } finally {
    unsubscribe();
    await reader.cancel().catch(() => {});
  }
}
