import assert from "node:assert/strict";
import { ensureBuilt } from "../../../scripts/build/build.ts";
import { compileVariant } from "../../../scripts/release/compile.ts";
import { runtimeVersion } from "../../../scripts/release/executable/runtime.ts";
import { smokeTestError } from "../../../scripts/release/executable/try_executable.ts";
import { testSize } from "../../support/test_size.ts";

Deno.test("the smoke test accepts the self-extracting executable, and names the check that a broken one fails", async () => {
  const folder = await Deno.makeTempDir();
  try {
    const [path, cache] = [`${folder}/khutulun`, `${folder}/cache`];
    await ensureBuilt();
    await Deno.writeFile(path, await compileVariant(Deno.build.arch), { mode: 0o755 });
    const test = () => smokeTestError(["env", `KHUTULUN_CACHE=${cache}`, path]);
    assert.equal(await test(), undefined);

    // Each removal breaks an earlier check than the previous removal.
    const [{ name }] = [...Deno.readDirSync(cache)];
    const parts: [string, RegExp][] = [
      ["examples/hello-world", /^demo: /],
      ["core/platform/jinja/render_worker.js", /^rendered file: /],
      ["build/dashboard", /^dashboard: /],
    ];
    for (const [part, check] of testSize({ sample: parts.slice(-1), full: parts })) {
      await Deno.remove(`${cache}/${name}/${part}`, { recursive: true });
      assert.match(await test() ?? "", check);
    }
    const withoutTls = '[ "$1" = --context ] && exit 7; exec "$0" "$@"';
    const argv = ["env", `KHUTULUN_CACHE=${cache}`, "sh", "-c", withoutTls, path];
    assert.match(await smokeTestError(argv) ?? "", /^request over TLS: .* code 7/);

    const fake = (runtime: string, command: string) =>
      Deno.writeTextFile(
        path,
        `#!/bin/sh\ncase $1 in version) echo '{"runtime":"Deno ${runtime}"}' ;; ${command}) exit 4 ;; esac\n`,
      );
    await fake("2.9.4", "seed");
    assert.match(await test() ?? "", /^version: The runtime is Deno 2.9.4/);
    await fake(runtimeVersion, "tosca");
    assert.match(await test() ?? "", /^machine's certificate authorities: .* code 4/);
    await fake(runtimeVersion, "seed | namespace");
    assert.match(await test() ?? "", /^agent: .* code 4/);
    await Deno.writeTextFile(path, "\u007fELF of another machine");
    assert.match(await smokeTestError([path]) ?? "", /^version: /);
  } finally {
    await Deno.remove(folder, { recursive: true });
  }
});
