import { libc } from "./libc.ts";

/** Replaces this process with a new run of its command line (execv(3)). The process keeps its id and its terminal. */
export function reexecute(): never {
  const words = Deno.readFileSync("/proc/self/cmdline");
  const start = Deno.UnsafePointer.value(Deno.UnsafePointer.of(words));
  const offsets = [...words.keys()].filter((at) => at === 0 || words[at - 1] === 0);
  const argv = new BigUint64Array([...offsets.map((at) => start + BigInt(at)), 0n]);
  // `Deno.execPath()` names no file once an upgrade has replaced the executable.
  libc().execv(new TextEncoder().encode("/proc/self/exe\0"), argv);
  throw new Error(`Cannot execute ${new TextDecoder().decode(words).replaceAll("\0", " ")}`);
}
