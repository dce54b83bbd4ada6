/**
 * Packages the executables as `dist/khutulun_VERSION_amd64.deb`, `dist/khutulun-VERSION.x86_64.rpm` and their aarch64
 * counterparts.
 *
 *     deno task package [MACHINE…]
 *     deno task package --repository DIR [--key KEY]     also adds the .deb files to an APT repository
 *
 * Uses `dpkg-deb` and `rpmbuild`. If a tool is not installed, its format is skipped with a message.
 */
import { sourceVersion } from "../../core/base/mod.ts";
import { readCommit } from "../build/build_version.ts";
import { tryEngine } from "../build/engine.ts";
import { compile, formatBuiltFile, measure } from "./compile.ts";
import { runtimePackages } from "./executable/runtime.ts";
import { makeDeb } from "./package/deb.ts";
import { addToRepository } from "./package/repository.ts";
import { makeRpm } from "./package/rpm.ts";
import { commandExists } from "../../tests/support/needs.ts";
import type { Format, PackageOptions } from "./package/tree.ts";
import { exitWithUsageError, readArguments } from "../lib/read_arguments.ts";

const root = new URL("../..", import.meta.url).pathname;

/** For each package format: the required tool, the package that provides the tool, and the build function. */
const builders: Readonly<Record<Format, Builder>> = {
  deb: { tool: "dpkg-deb", of: "dpkg", make: makeDeb },
  rpm: { tool: "rpmbuild", of: "rpm (Debian) or rpm-build (Fedora)", make: makeRpm },
};

interface Builder {
  readonly tool: string;
  /** The distribution package that provides the tool. */
  readonly of: string;
  make(options: PackageOptions, target: string): Promise<string>;
}

const formats = Object.keys(builders) as Format[];
const known = runtimePackages.map(({ machine }) => machine);

const usage = {
  task: "deno task package",
  about:
    "Packages the executables in dist/, and prints each package's size and digest. A package from a newer commit\ninstalls as an upgrade.",
  options: {
    format: { value: "deb|rpm", oneOf: formats, about: "builds only this format" },
    repository: { value: "DIR", about: "adds the .deb files to the APT repository in DIR" },
    key: {
      value: "KEY",
      requires: "repository",
      about: "signs the repository with this key (passed to gpg --local-user)",
    },
    revision: {
      value: "N",
      range: [1, Number.MAX_SAFE_INTEGER],
      about:
        "the package revision, which the commit's hash follows (default: the time of the commit)",
    },
  },
  words: { name: "MACHINE", about: `${known.join(" or ")} (default: both)` },
} as const;

async function main(): Promise<void> {
  const { values, words } = readArguments(usage);
  const unknown = words.find((each) => !known.includes(each));
  if (unknown !== undefined) {
    exitWithUsageError(usage, `unknown architecture "${unknown}" (supported: ${known.join(", ")})`);
  }
  const { repository, key, revision } = values;
  const { possible, lacking } = chooseFormats(values.format, repository !== undefined);
  const made = await makePackages(
    possible,
    words.length > 0 ? words : known,
    revision,
    `${root}dist`,
  );
  for (const path of made) console.log(formatBuiltFile(await measure(path)));
  for (const format of lacking) console.log(`skipped: .${format}: it needs ${toolOf(format)}`);
  if (repository === undefined) return;
  const packages = made.filter((path) => path.endsWith(".deb"));
  const sources = await addToRepository(repository, packages, key);
  console.log(
    `\nTo use the repository, put this into /etc/apt/sources.list.d/khutulun.sources on each host:\n\n${sources}`,
  );
}

/** Splits the requested formats into formats that can be built and formats whose tool is not installed. */
function chooseFormats(
  format: Format | undefined,
  isForApt: boolean,
): { readonly possible: Format[]; readonly lacking: Format[] } {
  if (format === "rpm" && isForApt) {
    exitWithUsageError(usage, "APT cannot read .rpm files: omit --format or --repository");
  }
  const wanted = format ? [format] : formats;
  const possible = wanted.filter((each) => commandExists(builders[each].tool));
  const lacking = wanted.filter((each) => !possible.includes(each));
  if (possible.length === 0 || isForApt && lacking.includes("deb")) {
    exitWithUsageError(usage, `it needs ${lacking.map(toolOf).join(", or ")}`);
  }
  return { possible, lacking };
}

/** Builds a package for each format and architecture, and returns the paths of the packages. */
export async function makePackages(
  wanted: readonly Format[],
  machines: readonly string[],
  revision: number | undefined,
  folder: string,
): Promise<string[]> {
  const commit = await readCommit(root);
  const epoch = Deno.env.get("SOURCE_DATE_EPOCH");
  const built = epoch ? Number(epoch) : commit?.time;
  await tryEngine();
  const compiled = await compile(machines);
  const about = {
    version: sourceVersion,
    revision: `${revision ?? revisionOf(built)}${commit ? `.g${commit.hash}` : ""}`,
    epoch: built ?? 0,
    licences: await Deno.readTextFile(`${root}build/licences.txt`),
  };
  const made: string[] = [];
  for (const { path: executable, machine } of compiled) {
    for (const format of wanted) {
      made.push(await builders[format].make({ ...about, executable, machine }, folder));
    }
  }
  return made;
}

function toolOf(format: Format): string {
  const { tool, of } = builders[format];
  return `${tool}, from the package ${of}`;
}

/** Formats a commit time as a package revision, in UTC to the minute: `202612241433`. */
function revisionOf(seconds: number | undefined): string {
  if (seconds === undefined) return "1";
  return new Date(seconds * 1000).toISOString().replaceAll(/\D/g, "").slice(0, 12);
}

if (import.meta.main) await main();
