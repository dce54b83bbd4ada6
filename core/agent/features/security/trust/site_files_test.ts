import assert from "node:assert/strict";
import { LocalFiles } from "../../../../platform/mod.ts";
import type { Processes } from "../../../../ports/mod.ts";
import type { TrustedNeeds } from "../../../services/state/trusted_ends.ts";
import { ReaderFiles } from "./reader_files.ts";
import { SiteFiles, unusedFileMs, withSitePaths } from "./site_files.ts";

const pem = (text: string) => ({ certificate: text, issuers: " issuers", key: " key" });

Deno.test("SiteFiles keeps every file that a front's configuration may refer to", async () => {
  const path = await Deno.makeTempDir({ prefix: "khutulun-test-" });
  try {
    let nowMs = 0;
    const files = new LocalFiles();
    const readers = new ReaderFiles({ files, processes: {} as Processes });
    const siteFiles = new SiteFiles({ clock: { monotonicMs: () => nowMs }, files, readers });
    const folder = { path, permissions: { uid: Deno.statSync(path).uid!, mode: 0o400 } };
    const write = (names: string[], texts: Record<string, string>) =>
      siteFiles.write(
        folder,
        names,
        new Map(Object.entries(texts).map(([name, text]) => [name, pem(text)])),
      );
    const long = `${"a".repeat(62)}.`.repeat(4) + "b";
    const names = ["a.test", long, "new.test"];

    const first = await write(names, { "a.test": "A", [long]: "L" });
    const needs = {
      certificates: [{ node: "tls", sites: { names, directory: `${path}/sites` } }],
      shown: { to: { tls: { certificate: "/fallback.pem" } } },
    } as unknown as TrustedNeeds;
    const paths = withSitePaths(needs, new Map([["tls", first]])).shown.to.tls.sites as Record<
      string,
      string
    >;
    assert.equal(await Deno.readTextFile(paths["a.test"]), "A issuers key");
    assert.equal(await Deno.readTextFile(paths[long]), "L issuers key");
    assert.equal(paths["new.test"], "/fallback.pem");

    assert.deepEqual(await write(names, {}), first, "unreadable certificates keep their files");
    assert.notEqual((await write(names, { "a.test": "renewed" })).digest, first.digest);

    await write(["a.test"], {});
    assert.equal((await files.list(`${path}/sites`)).length, 2);
    nowMs += unusedFileMs;
    await write(["a.test"], {});
    assert.deepEqual(await files.list(`${path}/sites`), ["a.test.pem"]);
    await siteFiles.remove(path);
    assert.deepEqual(await files.list(path), []);
  } finally {
    await Deno.remove(path, { recursive: true });
  }
});
