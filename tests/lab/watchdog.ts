/**
 * Cleans up after a killed lab run. Waits for the run's lock, which is released when its owner exits.
 *
 *     deno run -A tests/lab/watchdog.ts RUNS NUMBER
 */
import { isKept, prefixOf } from "./laboratory.ts";
import { findLeftovers, reap } from "./reap.ts";

const attemptsMax = 10;
const [runs, number] = Deno.args;
using lock = await Deno.open(`${runs}/${number}.lock`, { write: true });
await lock.lock(true);
const [folder, prefix] = [`${runs}/${number}`, prefixOf(Number(number))];
// Repeat the cleanup, because a command that the owner started may still be creating resources.
for (let attempt = 0; attempt < attemptsMax && !await isKept(folder); attempt++) {
  await reap(folder, prefix);
  await new Promise((resolve) => setTimeout(resolve, 500));
  if ((await findLeftovers(folder, prefix)).length === 0) break;
}
