import assert from "node:assert/strict";
import { testWith } from "../../support/needs.ts";

const launcher = new URL("../../../scripts/khutulun.cjs", import.meta.url).pathname;

/** A stand-in for the bundle, which prints its arguments and reports SIGTERM. */
const program = `
Deno.addSignalListener("SIGTERM", () => { console.log("ended in good order"); Deno.exit(0); });
console.log(Deno.args.join("|"));
if (Deno.args[0] === "end") Deno.exit(7);
setTimeout(() => Deno.exit(9), 30_000);
`;

/** Creates the `node_modules` layout that npm would install. */
async function withPackage(check: (command: string) => Promise<void>): Promise<void> {
  const folder = await Deno.makeTempDir({ prefix: "khutulun-npm-" });
  const [own, deno] = [`${folder}/node_modules/khutulun`, `${folder}/node_modules/deno`];
  try {
    for (const each of [`${own}/scripts`, `${own}/build/bundle`, deno]) {
      await Deno.mkdir(each, { recursive: true });
    }
    await Deno.copyFile(launcher, `${own}/scripts/khutulun.cjs`);
    await Deno.writeTextFile(`${own}/package.json`, '{ "type": "module" }');
    await Deno.writeTextFile(`${own}/build/bundle/main.js`, program);
    await Deno.writeTextFile(`${deno}/package.json`, '{ "name": "deno" }');
    await Deno.symlink(Deno.execPath(), `${deno}/deno`);
    await check(`${own}/scripts/khutulun.cjs`);
  } finally {
    await Deno.remove(folder, { recursive: true });
  }
}

testWith(["node"], "the npm launcher forwards the arguments and the exit code", async () => {
  await withPackage(async (command) => {
    const { code, stdout } = await new Deno.Command("node", { args: [command, "end", "a b", ""] })
      .output();
    assert.equal(new TextDecoder().decode(stdout), "end|a b|\n");
    assert.equal(code, 7);
  });
});

testWith(
  ["node"],
  "the npm launcher stops the agent on SIGTERM, even under npx, which does not forward the signal",
  async () => {
    await withPackage(async (command) => {
      for (
        const [env, line] of [
          [{}, 'exec node "$0" seed'],
          // npx runs the launcher in a shell, and only that shell receives the signal.
          [{ npm_command: "exec" }, 'node "$0" seed; :'],
        ] as const
      ) {
        const child = new Deno.Command("sh", { args: ["-c", line, command], env, stdout: "piped" })
          .spawn();
        const reader = child.stdout.pipeThrough(new TextDecoderStream()).getReader();
        assert.equal((await reader.read()).value, "seed\n");
        child.kill("SIGTERM");
        assert.equal((await reader.read()).value, "ended in good order\n");
        assert.equal((await reader.read()).done, true);
        await child.status;
      }
    });
  },
);
