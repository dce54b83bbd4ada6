import { equal, match } from "node:assert/strict";
import { sourceVersion } from "../../../core/base/mod.ts";
import { must } from "../../lab/command.ts";
import { testWith } from "../../support/needs.ts";

const root = new URL("../../..", import.meta.url).pathname;

testWith(
  ["apt", "node", "rpm"],
  "a release is complete, and each form runs the demo outside the checkout",
  async (test) => {
    const folder = await Deno.makeTempDir({ prefix: "khutulun-" });
    const env = {
      TMPDIR: folder,
      KHUTULUN_CACHE: `${folder}/cache`,
      npm_config_cache: `${folder}/npm`,
      CHECKOUT: root,
      DENO: Deno.execPath(),
    };
    const shell = (line) =>
      must(["bash", "-ec", `cd "$TMPDIR"; ${line}`], { env, timeoutMs: 20 * 60_000 });
    try {
      await shell('cd "$CHECKOUT"; "$DENO" task release "$TMPDIR/files"');
      const checked = await shell("cd files; sha256sum --check SHA256SUMS");
      equal(
        checked.match(/(-linux|\.deb|\.rpm|\.tgz|-manual\.tar\.gz|LICENSES\.txt): OK/g).length,
        9,
      );
      match(await shell("tar -tf files/*-manual.tar.gz"), /manual\/start\/install\.html/);
      match(await shell("cat files/LICENSES.txt"), /Apache License[^]*hono/);
      const forms = {
        "executable": 'files/khutulun-"$(uname -m)"-linux',
        "deb package":
          'dpkg-deb -x files/*_"$(dpkg --print-architecture)".deb deb; deb/usr/bin/khutulun',
        "npm package":
          "npm install --prefix packed ./files/*.tgz; packed/node_modules/.bin/khutulun",
        "Git URL":
          'npm install --prefix cloned "git+file://$CHECKOUT"; cloned/node_modules/.bin/khutulun',
      };
      for (const [form, line] of Object.entries(forms)) {
        await test.step(form, async () => {
          await shell(`${line} demo`);
          const version = await shell(`${line.split("; ").at(-1)} version -o name`);
          equal(version.split("+")[0], sourceVersion);
        });
      }
    } finally {
      await Deno.remove(folder, { recursive: true });
    }
  },
);
