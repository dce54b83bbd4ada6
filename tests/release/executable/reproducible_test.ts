import assert from "node:assert/strict";
import { fileURLToPath } from "node:url";
import { checkoutParts, lockBuild } from "../../../scripts/build/build.ts";
import { compile } from "../../../scripts/release/compile.ts";
import { commitFile, readCommit } from "../../../scripts/build/build_version.ts";

const root = fileURLToPath(new URL("../../../", import.meta.url));

/** Returns the path and digest of each file in the bundle. */
async function digestsOf(folder: string, prefix = ""): Promise<string[]> {
  const found: string[] = [];
  for (const { name, isDirectory } of Deno.readDirSync(folder)) {
    if (isDirectory) found.push(...await digestsOf(`${folder}/${name}`, `${prefix}${name}/`));
    else {
      const bytes = await Deno.readFile(`${folder}/${name}`);
      const digest = new Uint8Array(await crypto.subtle.digest("SHA-256", bytes)).toHex();
      found.push(`${prefix}${name} ${digest}`);
    }
  }
  return found.sort();
}

/**
 * Returns the digests of this checkout's bundle. Holds the build lock, because other tests may be building
 * concurrently.
 */
async function digestsHere(): Promise<string[]> {
  using _lock = await lockBuild();
  return await digestsOf(`${root}build/bundle`);
}

Deno.test("compile() builds identical bytes from identical sources in a different folder", async () => {
  const top = await Deno.makeTempDir();
  // Use an unusually deep folder, so that any dependence on the checkout's path changes the output.
  const folder = `${top}/a/b/c/d/e`;
  await Deno.mkdir(folder, { recursive: true });
  try {
    const [here] = await compile([Deno.build.arch]);
    const bundle = await digestsHere();
    for (const name of checkoutParts) {
      const { success } = await new Deno.Command("cp", { args: ["-r", `${root}${name}`, folder] })
        .output();
      assert.ok(success, name);
    }
    // The copy has no Git repository, and names its commit as a source archive does.
    const { hash, time } = (await readCommit(root))!;
    await Deno.writeTextFile(`${folder}/${commitFile}`, `${hash} ${time}\n`);
    // Reuse the compressed runtime and the JavaScript engine: they take long to build, and do not depend on the
    // sources.
    await Deno.mkdir(`${folder}/build`);
    for (const { name } of Deno.readDirSync(`${root}build`)) {
      if (!/^(?:engine|runtime-\w+)$/.test(name)) continue;
      await new Deno.Command("cp", {
        args: ["-r", `${root}build/${name}`, `${folder}/build/${name}`],
      }).output();
    }
    const { code, stdout, stderr } = await new Deno.Command(Deno.execPath(), {
      args: ["run", "-A", `${folder}/scripts/release/compile.ts`, "--lean", Deno.build.arch],
      cwd: folder,
      env: { NO_COLOR: "1" },
    }).output();
    assert.equal(code, 0, new TextDecoder().decode(stderr));
    assert.deepEqual(await digestsOf(`${folder}/build/bundle`), bundle);
    const [, how, sha256] = new TextDecoder().decode(stdout)
      .match(/ {2}(deno compile|self-extracting) {2}.* sha256:(\w+)/)!;
    assert.equal(how, here.how);
    // `deno compile` adds its own data to the bundle, so only the self-extracting executable is compared byte for byte.
    if (how === "self-extracting") assert.equal(sha256, here.sha256);
  } finally {
    await Deno.remove(top, { recursive: true });
  }
});
