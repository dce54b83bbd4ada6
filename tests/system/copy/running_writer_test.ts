/** Tests that a copy equals its source although a program keeps writing until the last round. */
import assert from "node:assert/strict";
import { listStrictly, withCopy } from "../../support/system/copied_directory.ts";
import { testWith } from "../../support/needs.ts";
import { testSize } from "../../support/test_size.ts";

const signal = new AbortController().signal;
const programPath = new URL("random_writer.py", import.meta.url).pathname;

/** Starts the program that changes the directory, and waits until it has made half of its changes. */
async function startWriter(directory: string, seed: number): Promise<Deno.ChildProcess> {
  const args = [programPath, directory, String(seed)];
  const writer = new Deno.Command("python3", { args, stdin: "null", stdout: "piped" }).spawn();
  const reader = writer.stdout.getReader();
  await reader.read();
  await reader.cancel();
  return writer;
}

for (const seed of testSize({ sample: [1], full: [1, 2, 3] })) {
  testWith(
    ["python3"],
    `IncomingCopy matches a source that changes randomly during the copy (seed ${seed})`,
    async () => {
      await withCopy(async ({ from, incoming, open }) => {
        const writer = await startWriter(from, seed);
        let isWriting = true;
        const exited = writer.status.finally(() => isWriting = false);
        const copy = open();
        try {
          await copy.round(signal);
          do await copy.round(signal); while (isWriting);
        } finally {
          assert.equal((await exited).code, 0);
        }
        await copy.round(signal, { isLast: true });
        assert.deepEqual(await listStrictly(incoming), await listStrictly(from));
        await copy.compare(signal);
      });
    },
  );
}
