import { libc } from "./libc.ts";

/**
 * Returns unused memory to the operating system after a burst of work. An idle process allocates too little to trigger
 * a full garbage collection, and the C library retains freed memory.
 *
 * `gc` exists only with `--v8-flags=--expose-gc`, which the executable and the npm launcher pass.
 */
export function releaseMemory(): void {
  (globalThis as { gc?: () => void }).gc?.();
  libc().malloc_trim(0n);
}
