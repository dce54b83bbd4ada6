/** Lays out a package's files in a folder that mirrors the host's root directory. */
import { completionScript } from "../../../core/cli/completion/mod.ts";
import { walkFiles } from "../../lib/walk_files.ts";
import { manPages } from "../../docs/man_pages.ts";
import { readReference } from "../../docs/reference/mod.ts";

const root = new URL("../../..", import.meta.url).pathname;

/** The inputs and version of a package. */
export interface PackageOptions {
  /** The path of the executable for `machine`. */
  readonly executable: string;
  /** `x86_64` or `aarch64`. */
  readonly machine: string;
  readonly version: string;
  /** The build number within a version. Package managers upgrade to a higher revision. */
  readonly revision: string;
  /** The modification time of all files, in Unix seconds. A fixed time makes the package reproducible. */
  readonly epoch: number;
  /** The licence text of everything in the executable. */
  readonly licences: string;
}

/** Converts `0.2.0-dev` to `0.2.0~dev`, which dpkg and rpm order before `0.2.0`. */
export function packageVersion(version: string): string {
  return version.replaceAll("-", "~");
}

/** The package format. Some install paths depend on the format. */
export type Format = "deb" | "rpm";

/** The folder for zsh completions. The folders for bash and fish are the same on all distributions. */
const zshFolders: Readonly<Record<Format, string>> = {
  deb: "usr/share/zsh/vendor-completions",
  rpm: "usr/share/zsh/site-functions",
};

const licenceFiles: Readonly<Record<Format, string>> = {
  deb: "usr/share/doc/khutulun/copyright",
  rpm: "usr/share/licenses/khutulun/LICENSE",
};

/** Writes the package's files into `folder`. */
export async function makeTree(
  folder: string,
  format: Format,
  { executable, version, epoch, licences }: PackageOptions,
): Promise<void> {
  const date = new Date(epoch * 1000).toISOString().slice(0, 10);
  const texts: Record<string, string> = {
    "usr/share/bash-completion/completions/khutulun": completionScript("bash"),
    [`${zshFolders[format]}/_khutulun`]: completionScript("zsh"),
    "usr/share/fish/vendor_completions.d/khutulun.fish": completionScript("fish"),
    [licenceFiles[format]]: licences,
  };
  for (const [path, text] of manPages(await readReference(), { version, date })) {
    texts[`usr/share/man/${path}`] = text;
  }
  for (const path of walkFiles(root, ["README.md", "CONTRIBUTING.md", "docs"], ".md")) {
    texts[`usr/share/doc/khutulun/${path}`] = await Deno.readTextFile(root + path);
  }
  for (const [path, text] of Object.entries(texts)) {
    await Deno.mkdir(`${folder}/${path}`.replace(/\/[^/]*$/, ""), { recursive: true });
    await Deno.writeTextFile(`${folder}/${path}`, text);
  }
  await Deno.mkdir(`${folder}/usr/bin`);
  await Deno.copyFile(executable, `${folder}/usr/bin/khutulun`);
  await Deno.chmod(`${folder}/usr/bin/khutulun`, 0o755);
}

/** Returns the self-contained scripts that the package manager runs after installation and before removal. */
export async function maintainerScripts(): Promise<{ afterInstall: string; beforeRemove: string }> {
  const read = (name: string) => Deno.readTextFile(new URL(name, import.meta.url));
  const agents = await read("./agents.sh");
  return {
    afterInstall: `${agents}\n${await read("./after_install.sh")}`,
    beforeRemove: `${agents}\n${await read("./before_remove.sh")}`,
  };
}
