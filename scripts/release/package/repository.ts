/** Maintains a flat APT repository in a folder, which can be on a local disk, a network share or a web server. */
import { must } from "../../../tests/lab/command.ts";

/** The file name of the signer's public key, for APT's `Signed-By:`. */
const keyFile = "khutulun.gpg";

/**
 * Adds packages to the repository, and regenerates `Packages`, `Release` and, if `key` is given, the signed
 * `InRelease`. Returns the APT sources entry for hosts. `env` is passed to gpg.
 */
export async function addToRepository(
  folder: string,
  packages: readonly string[],
  key: string | undefined,
  env?: Readonly<Record<string, string>>,
): Promise<string> {
  await Deno.mkdir(folder, { recursive: true });
  const path = await Deno.realPath(folder);
  for (const each of packages) {
    const name = each.slice(each.lastIndexOf("/") + 1);
    await replace(`${path}/${name}`, (temporary) => Deno.copyFile(each, temporary));
  }
  const names = [...Deno.readDirSync(path)].map((entry) => entry.name)
    .filter((name) => name.endsWith(".deb")).sort();
  const index = (await Promise.all(names.map((name) => describe(path, name)))).join("\n");
  const release = await releaseOf(index);
  await write(`${path}/Packages`, index);
  await write(`${path}/Release`, release);
  if (key === undefined) {
    // Remove a stale signed index, which would describe the previous set of packages.
    await Deno.remove(`${path}/InRelease`).catch(() => {});
    return sources(path, "Trusted: yes");
  }
  const gpg = ["gpg", "--batch", "--yes", "--local-user", key];
  await replace(
    `${path}/${keyFile}`,
    (to) => must([...gpg, "--output", to, "--export", key], { env }),
  );
  await replace(
    `${path}/InRelease`,
    (to) => must([...gpg, "--output", to, "--clearsign", `${path}/Release`], { env }),
  );
  return sources(path, `Signed-By: ${path}/${keyFile}`);
}

/** Returns a package's entry for `Packages`: its control fields, file name, size and digest. */
async function describe(folder: string, name: string): Promise<string> {
  const control = await must(["dpkg-deb", "--field", `${folder}/${name}`]);
  const bytes = await Deno.readFile(`${folder}/${name}`);
  return `${control.trimEnd()}\nFilename: ./${name}\nSize: ${bytes.length}\nSHA256: ${await sha256(
    bytes,
  )}\n`;
}

async function releaseOf(index: string): Promise<string> {
  const bytes = new TextEncoder().encode(index);
  const architectures = [...index.matchAll(/^Architecture: (.*)$/gm)].map(([, name]) => name);
  return [
    "Origin: khutulun",
    "Label: khutulun",
    "Suite: stable",
    "Codename: stable",
    `Date: ${new Date().toUTCString()}`,
    `Architectures: ${[...new Set(architectures)].sort().join(" ")}`,
    "SHA256:",
    ` ${await sha256(bytes)} ${bytes.length} Packages`,
    "",
  ].join("\n");
}

function sources(path: string, trust: string): string {
  return ["Types: deb", `URIs: file:${path}`, "Suites: ./", trust, ""].join("\n");
}

async function sha256(bytes: Uint8Array<ArrayBuffer>): Promise<string> {
  return new Uint8Array(await crypto.subtle.digest("SHA-256", bytes)).toHex();
}

async function write(path: string, text: string): Promise<void> {
  await replace(path, (temporary) => Deno.writeTextFile(temporary, text));
}

/** Replaces a file atomically, because hosts may be reading the repository. */
async function replace(path: string, make: (temporary: string) => Promise<unknown>): Promise<void> {
  const temporary = `${path}.new`;
  await make(temporary);
  await Deno.rename(temporary, path);
}
