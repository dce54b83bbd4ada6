import assert from "node:assert/strict";
import { existsSync } from "node:fs";
import { ensureFolder, pruneCache } from "./cache.ts";

function testWithCache(name: string, test: (cache: string) => Promise<void>) {
  Deno.test(name, async () => {
    const cache = await Deno.makeTempDir();
    await test(cache).finally(() => Deno.remove(cache, { recursive: true }));
  });
}

async function build(path: string) {
  await Deno.mkdir(`${path}.new`);
  await Deno.rename(`${path}.new`, path);
}

testWithCache("concurrent labs build a cache folder once", async (cache) => {
  let builds = 0;
  const ensure = () => ensureFolder(cache, ["a"], (path) => (builds++, build(path)));
  const paths = await Promise.all(Array.from({ length: 8 }, ensure));
  assert.deepEqual([builds, new Set(paths).size], [1, 1]);
});

testWithCache(
  "a running build delays neither other cache folders nor pruning, and is not pruned",
  async (cache) => {
    const unused = await ensureFolder(cache, ["unused"], build);
    await Deno.utime(unused, 0, 0);
    await ensureFolder(cache, ["slow"], async (path) => {
      await Deno.mkdir(`${path}.new`);
      await Deno.utime(`${path}.new`, 0, 0);
      const other = await ensureFolder(cache, ["other"], build);
      await pruneCache(cache);
      assert.deepEqual([unused, other, `${path}.new`].map((each) => existsSync(each)), [
        false,
        true,
        true,
      ]);
      await Deno.rename(`${path}.new`, path);
    });
  },
);

testWithCache("a failed build of a cache folder is repeated from the start", async (cache) => {
  const failed = ensureFolder(cache, ["a"], async (path) => {
    await Deno.mkdir(`${path}.new/part`, { recursive: true });
    throw new Error("no mirror");
  });
  await assert.rejects(failed, /no mirror/);
  assert.deepEqual([...Deno.readDirSync(await ensureFolder(cache, ["a"], build))], []);
});
