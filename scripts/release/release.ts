/** `deno task release`: builds all files of a release. The folder appears only if the release is complete. */
import { existsSync } from "node:fs";
import { basename, dirname, resolve } from "node:path";
import { sourceVersion } from "../../core/base/mod.ts";
import { must } from "../../tests/lab/command.ts";
import { commandExists } from "../../tests/support/needs.ts";
import { readCommit } from "../build/build_version.ts";
import { buildEngine } from "../build/engine.ts";
import { buildSite } from "../docs/site/build.ts";
import { exitWithUsageError, readArguments } from "../lib/read_arguments.ts";
import { compile, measure } from "./compile.ts";
import { runtimePackages } from "./executable/runtime.ts";
import { makePackages } from "./package.ts";

const root = new URL("../..", import.meta.url).pathname;
const name = `khutulun-${sourceVersion}`;
const timeoutMs = 10 * 60_000;

const usage = {
  task: "deno task release",
  about:
    "Builds both executables, the deb, rpm and npm packages, the offline manual, the licences and SHA256SUMS.",
  words: { name: "FOLDER", about: `a new folder for the files (default: dist/${name})`, max: 1 },
};

async function buildRelease(folder: string): Promise<void> {
  const machines = runtimePackages.map(({ machine }) => machine);
  console.error("build the executables");
  // Unlike other builds, a release must not lack the JavaScript kit.
  await buildEngine();
  for (const { path } of await compile(machines)) {
    await Deno.copyFile(path, `${folder}/${basename(path)}`);
  }
  await Deno.copyFile(`${root}build/licences.txt`, `${folder}/LICENSES.txt`);
  console.error("build the packages");
  await makePackages(["deb", "rpm"], machines, undefined, folder);
  await must(["npm", "pack", root, "--pack-destination", folder], { timeoutMs });
  console.error("build the manual");
  await packManual(folder);
  let sums = "";
  for (const file of [...Deno.readDirSync(folder)].map((entry) => entry.name).sort()) {
    sums += `${(await measure(`${folder}/${file}`)).sha256}  ${file}\n`;
  }
  await Deno.writeTextFile(`${folder}/SHA256SUMS`, sums);
}

async function packManual(folder: string): Promise<void> {
  const site = `${folder}/${name}-manual`;
  await buildSite({ docs: `${root}docs`, work: `${root}build/release-site-source`, site });
  await Deno.writeTextFile(
    `${site}/README.txt`,
    "Run this command in this folder, and open http://127.0.0.1:8000/\n\n    python3 -m http.server --bind 127.0.0.1\n",
  );
  const time = (await readCommit(root))?.time ?? 0;
  await must([
    ...["tar", "--sort=name", "--owner=0", "--group=0", "--numeric-owner", `--mtime=@${time}`],
    ...["-czf", `${site}.tar.gz`, "-C", folder, basename(site)],
  ], { timeoutMs });
  await Deno.remove(site, { recursive: true });
}

const target = resolve(readArguments(usage).words[0] ?? `${root}dist/${name}`);
if (existsSync(target)) {
  exitWithUsageError(usage, `"${target}" exists: remove it, or name another folder`);
}
const missing = ["dpkg-deb", "rpmbuild", "npm", "python3", "tar"].filter((tool) =>
  !commandExists(tool)
);
if (missing.length > 0) {
  exitWithUsageError(usage, `it needs ${missing.join(", ")}: run ".ci/install --release"`);
}

// An interrupted build leaves this folder behind, and the next build replaces it.
const partial = `${dirname(target)}/.${basename(target)}.partial`;
try {
  if (existsSync(partial)) await Deno.remove(partial, { recursive: true });
  await Deno.mkdir(partial, { recursive: true });
  await buildRelease(partial);
  await Deno.rename(partial, target);
  console.log(`${await Deno.readTextFile(`${target}/SHA256SUMS`)}\nThe release is in "${target}"`);
} catch (error) {
  if (existsSync(partial)) await Deno.remove(partial, { recursive: true });
  console.error(`${usage.task}: ${error instanceof Error ? error.message : error}`);
  Deno.exitCode = 1;
}
