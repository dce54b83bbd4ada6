/** A copy is the same as its source, though a program went on writing until the last round. */
import assert from "node:assert/strict";
import { listStrictly, withCopy } from "../../support/copied_directory.ts";
import { testWith } from "../../support/needs.ts";

const signal = new AbortController().signal;
const programPath = new URL("random_writer.py", import.meta.url).pathname;

/** Runs a program that changes the directory at random; resolves once there is something in it. */
async function startWriter(directory: string, seed: number): Promise<() => Promise<void>> {
  const args = [programPath, directory, String(seed)];
  const writer = new Deno.Command("python3", { args, stdin: "piped", stdout: "piped" }).spawn();
  const reader = writer.stdout.getReader();
  await reader.read();
  return async () => {
    await writer.stdin.close();
    await reader.cancel();
    assert.equal((await writer.status).code, 0);
  };
}

// What a seed does depends on how far the program gets between two rounds: more seeds find more.
for (const seed of [1, 2, 3]) {
  testWith(
    ["python3"],
    `IncomingCopy copies what a program changes at random: seed ${seed}`,
    async () => {
      await withCopy(async ({ from, incoming, open }) => {
        const stop = await startWriter(from, seed);
        const copy = open();
        try {
          await copy.round(signal);
          await copy.round(signal);
        } finally {
          await stop();
        }
        await copy.round(signal, { isLast: true });
        assert.deepEqual(await listStrictly(incoming), await listStrictly(from));
        await copy.compare(signal);
      });
    },
  );
}
