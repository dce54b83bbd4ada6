import { Redactor } from "../../base/mod.ts";
import type { TextOutput } from "../environment.ts";

/** Shows a program's output without secret values. An incomplete line waits, because it may end inside a value. */
export function redactedOutput(
  output: TextOutput,
  secrets: readonly Uint8Array[],
): { show(bytes: Uint8Array): void; flush(): void } {
  const [redactor, decoder] = [new Redactor(secrets), new TextDecoder()];
  let pending = "";
  const write = (length: number): void => {
    if (length > 0) {
      output.writeBytes(new TextEncoder().encode(redactor.text(pending.slice(0, length))));
    }
    pending = pending.slice(length);
  };
  return {
    show(bytes): void {
      if (secrets.length === 0) return output.writeBytes(bytes);
      pending += decoder.decode(bytes, { stream: true });
      write(pending.lastIndexOf("\n") + 1);
    },
    flush: () => write(pending.length),
  };
}
