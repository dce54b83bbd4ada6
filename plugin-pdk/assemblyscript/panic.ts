import { hostPanic } from "./imports";
import { storeText } from "./kernel";

/**
 * Aborts the plugin call. The message becomes the reason of the reported problem. Never returns.
 *
 * Panic for bugs, and for items that cannot be implemented. For such an item, start the message with its id, so that
 * the error blames the template instead of the plugin: `panic(`${item.id}: text must not be empty`)`. For a runtime
 * failure, such as a failed command or a port in use, answer with phase `failed` instead.
 *
 * @param fix Advice for the user, if the cause is not a bug in the plugin. Needs contract 2.
 */
export function panic(message: string, fix: string = ""): void {
  const end = fix.length > 0 ? ',"fix":' + quotePlainly(fix) : "";
  hostPanic(storeText('{"message":' + quotePlainly(message) + end + "}"));
  unreachable();
}

/**
 * Aborts the plugin call, because the state of the host is unknown, as after a command's timeout. The agent changes nothing,
 * and calls the plugin again later. Never returns. Needs an agent of version 0.2.
 */
export function cannotCheck(cause: string): void {
  hostPanic(storeText('{"message":' + quotePlainly(cause) + ',"unknown":true}'));
  unreachable();
}

/**
 * The handler that the compiler calls for `assert`, `throw` and runtime checks. Set it with `--use
 * abort=…/panic/abort`.
 */
export function abort(
  message: string | null,
  file: string | null,
  line: u32,
  column: u32,
): void {
  const what = message === null ? "the plugin aborted" : message;
  const where = file === null ? "" : ` (${file}:${line}:${column})`;
  panic(what + where);
}

/** Quotes a JSON string without using `Json`, because `Json` depends on `panic`. */
function quotePlainly(text: string): string {
  let quoted = '"';
  for (let i = 0; i < text.length; i++) {
    const code = text.charCodeAt(i);
    if (code < 0x20 || code == 0x22 || code == 0x5c) {
      quoted += "\\u" + code.toString(16).padStart(4, "0");
    } else quoted += text.charAt(i);
  }
  return quoted + '"';
}
