import assert from "node:assert/strict";
import { listStrictly, withCopy } from "../../support/system/copied_directory.ts";
import { testWith } from "../../support/needs.ts";

const signal = new AbortController().signal;

testWith(
  ["python3"],
  "a killed IncomingCopy resumes without transferring completed files again",
  async () => {
    await withCopy(async ({ from, incoming, open, to }) => {
      await Deno.mkdir(`${from}/many`);
      for (let at = 0; at < 300; at++) {
        const bytes = crypto.getRandomValues(new Uint8Array(at % 60_000));
        await Deno.writeFile(`${from}/many/${at}`, bytes);
      }
      const large = await Deno.open(`${from}/large`, { write: true, create: true });
      for (let at = 0; at < 70 * 20; at++) {
        await large.write(crypto.getRandomValues(new Uint8Array(52_429)));
      }
      large.close();
      const notes = `${to}.notes`;
      await copyUntilKilled(from, to, notes, `${incoming}/large`, "20000000");

      const { receivedBytes } = await open({ notes }).round(signal, { isLast: true });
      assert.ok(receivedBytes < 60_000_000, `${receivedBytes}`);
      assert.deepEqual(await listStrictly(incoming), await listStrictly(from));
    });
  },
);

async function copyUntilKilled(...args: string[]): Promise<void> {
  const program = new URL("copying_program.ts", import.meta.url).pathname;
  const config = new URL("../../../deno.json", import.meta.url).pathname;
  const { signal, stderr } = await new Deno.Command(Deno.execPath(), {
    args: ["run", "-A", "--config", config, program, ...args],
  }).output();
  assert.equal(signal, "SIGKILL", new TextDecoder().decode(stderr));
}
