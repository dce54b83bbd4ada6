/** Tests backup files that users supply: created by real tar, compressed or truncated. */
import assert from "node:assert/strict";
import { localParts, withCopy } from "../support/system/copied_directory.ts";

Deno.test("readArchive() reads compressed archives, and reports a truncated archive", async () => {
  await withCopy(async ({ from, to }) => {
    for (const name of ["a", "b"]) await Deno.writeTextFile(`${from}/${name}`, name.repeat(700));
    const signal = new AbortController().signal;
    const trees = localParts(`${from}/../run`).openTrees(signal);
    const file = `${from}/../backup`;
    const archived = await Array.fromAsync(trees.archive(from));
    const bytes = new Uint8Array(await new Blob(archived as BlobPart[]).arrayBuffer());
    const restored = async (backup: Uint8Array) => {
      await Deno.writeFile(file, backup);
      await Deno.mkdir(to);
      const archive = trees.readArchive(file);
      let complaints: readonly string[] | undefined;
      const chunks = (async function* () {
        complaints = yield* archive;
      })();
      await trees.unpack(to, chunks);
      const names = (await Array.fromAsync(Deno.readDir(to))).map(({ name }) => name).sort();
      await Deno.remove(to, { recursive: true });
      return [names.join(), complaints ?? []];
    };
    assert.deepEqual(await restored(bytes), ["a,b", []]);
    const gzip = new Blob([bytes]).stream().pipeThrough(new CompressionStream("gzip"));
    const packed = new Uint8Array(await new Response(gzip).arrayBuffer());
    assert.deepEqual(await restored(packed), ["a,b", []]);
    await assert.rejects(restored(packed.subarray(0, packed.length / 2)), /read|unpack|gzip/i);
    await Deno.remove(to, { recursive: true });
    // Truncate between two files, which tar itself treats as a normal end.
    const second = new TextDecoder("latin1").decode(bytes).lastIndexOf("./b");
    const headers = Math.floor(second / 512) * 512;
    const [, complaints] = await restored(bytes.subarray(0, headers));
    assert.match(String(complaints), /its end is missing/);
  });
});
