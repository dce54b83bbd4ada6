import type { HostFunctionInputs } from "./contract.ts";

/** The names of all host functions that plugins can import from `extism:host/user`. */
export const hostFunctionNames: readonly HostFunctionName[] = [
  "exec",
  "read_file",
  "list_dir",
  "write_file",
  "remove_file",
  "spawn",
  "end",
  "call_plugin",
  "lookup",
  "http",
  "log",
  "panic",
];

export type HostFunctionName = keyof HostFunctionInputs;

const changing: ReadonlySet<string> = new Set(["write_file", "remove_file", "spawn", "end"]);

/** Whether a host function call appends a step. Such a call always returns `{}`, regardless of the host's state. */
export function appendsStep(name: string, input: Uint8Array): boolean {
  if (name !== "exec") return changing.has(name);
  try {
    return JSON.parse(new TextDecoder().decode(input)).step !== undefined;
  } catch {
    return false; // The host function's handler reports the invalid input.
  }
}
