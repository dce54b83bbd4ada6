import assert from "node:assert/strict";
import { makeDeb } from "../../../scripts/release/package/deb.ts";
import { addToRepository } from "../../../scripts/release/package/repository.ts";
import { makeRpm } from "../../../scripts/release/package/rpm.ts";
import type { PackageOptions } from "../../../scripts/release/package/tree.ts";
import { must } from "../../lab/command.ts";
import { testWith } from "../../support/needs.ts";

/** Provides a small script as the executable, because packaging does not depend on the file's content. */
async function withProgram(
  check: (folder: string, options: PackageOptions) => Promise<void>,
): Promise<void> {
  const folder = await Deno.makeTempDir({ prefix: "khutulun-package-" });
  const executable = `${folder}/program`;
  await Deno.writeTextFile(executable, "#!/bin/sh\necho it runs\n", { mode: 0o755 });
  const about = { machine: "aarch64", version: "1.2.3-dev", revision: "7", epoch: 1_700_000_000 };
  try {
    await check(folder, { executable, licences: "To be kept\n", ...about });
  } finally {
    await Deno.remove(folder, { recursive: true });
  }
}

testWith(
  ["apt"],
  "makeDeb() is reproducible and includes the executable, licences, completions, man pages and maintainer scripts",
  async () => {
    await withProgram(async (folder, options) => {
      const path = await makeDeb(options, folder);
      assert.equal(path, `${folder}/khutulun_1.2.3~dev-7_arm64.deb`);
      const first = await Deno.readFile(path);
      assert.deepEqual(await Deno.readFile(await makeDeb(options, folder)), first);
      const root = `${folder}/root`;
      await must(["dpkg-deb", "--extract", path, root]);
      assert.equal(await must([`${root}/usr/bin/khutulun`]), "it runs\n");
      assert.equal(
        await Deno.readTextFile(`${root}/usr/share/doc/khutulun/copyright`),
        "To be kept\n",
      );
      for (
        const [file, text] of [
          ["bash-completion/completions/khutulun", "complete "],
          ["zsh/vendor-completions/_khutulun", "#compdef khutulun"],
          ["fish/vendor_completions.d/khutulun.fish", "complete -c khutulun"],
          ["man/man1/khutulun.1", ".TH KHUTULUN 1 2023-11-14"],
          ["man/man1/khutulun-service.1", "service deploy"],
          ["man/man7/khutulun-types.7", "HealthCheck"],
          ["doc/khutulun/docs/reference/cli.md", "## Exit codes"],
        ]
      ) assert.ok((await Deno.readTextFile(`${root}/usr/share/${file}`)).includes(text), file);
      await must(["dpkg-deb", "--control", path, `${folder}/control`]);
      for (const script of ["postinst", "prerm"]) {
        await must(["sh", "-n", `${folder}/control/${script}`]);
        // The maintainer scripts ignore actions other than installation and removal.
        assert.equal(await must([`${folder}/control/${script}`, "failed-upgrade"]), "");
      }
    });
  },
);

testWith(["apt"], "addToRepository() creates a signed repository that APT accepts", async () => {
  await withProgram(async (folder, options) => {
    const env = { GNUPGHOME: `${folder}/keys` };
    await Deno.mkdir(env.GNUPGHOME, { mode: 0o700 });
    const key = "packages@example.org";
    const make = ["gpg", "--batch", "--quiet", "--passphrase", "", "--quick-generate-key", key];
    await must([...make, "ed25519", "sign", "never"], { env });
    const repository = `${folder}/apt`;
    const add = async (revision: string) =>
      await addToRepository(
        repository,
        [await makeDeb({ ...options, revision }, folder)],
        key,
        env,
      );
    await add("7");
    const sources = await add("8");
    const apt = await privateApt(folder, sources);
    await must([...apt, "update", "-qq"]);
    assert.match(
      await must([...apt, "download", "--print-uris", "khutulun"]),
      /_1\.2\.3~dev-8_arm64/,
    );
    // APT detects a package list that was changed after signing.
    const list = await Deno.readTextFile(`${repository}/InRelease`);
    await Deno.writeTextFile(`${repository}/InRelease`, list.replace("stable", "broken"));
    await assert.rejects(must([...apt, "update", "-qq", "--error-on=any"]), /sign/i);
    await must(["gpgconf", "--kill", "all"], { env });
  });
});

/** Returns an isolated apt-get command that uses only this repository, for the arm64 architecture. */
async function privateApt(folder: string, sources: string): Promise<string[]> {
  const root = `${folder}/apt-root`;
  for (const each of ["lists/partial", "cache/archives/partial", "etc/sources.list.d"]) {
    await Deno.mkdir(`${root}/${each}`, { recursive: true });
  }
  await Deno.writeTextFile(`${root}/status`, "");
  await Deno.writeTextFile(`${root}/etc/sources.list.d/khutulun.sources`, sources);
  const options = {
    "APT::Architecture": "arm64",
    "APT::Sandbox::User": "",
    "Dir::State": root,
    "Dir::State::lists": `${root}/lists`,
    "Dir::State::status": `${root}/status`,
    "Dir::Cache": `${root}/cache`,
    "Dir::Etc::sourcelist": "/dev/null",
    "Dir::Etc::sourceparts": `${root}/etc/sources.list.d`,
  };
  return [
    "apt-get",
    ...Object.entries(options).flatMap(([name, value]) => ["-o", `${name}=${value}`]),
  ];
}

testWith(["rpm"], "makeRpm() builds a package for the requested architecture", async () => {
  await withProgram(async (folder, options) => {
    const path = await makeRpm(options, folder);
    assert.equal(path, `${folder}/khutulun-1.2.3~dev-7.aarch64.rpm`);
    const files = await must(["rpm", "--query", "--package", "--list", "--nosignature", path]);
    for (
      const each of [
        "bin/khutulun",
        "share/zsh/site-functions/_khutulun",
        "share/man/man7/khutulun-problems.7",
      ]
    ) {
      assert.ok(files.split("\n").includes(`/usr/${each}`), each);
    }
    const scripts = await must(["rpm", "--query", "--package", "--scripts", "--nosignature", path]);
    assert.match(scripts, /^postinstall .*[^]*\$\{runtime##\*\/\}[^]*^preuninstall /m);
  });
});
