/**
 * Real Python and npm packages for hosts without internet access. `tests/lab/dependencies/` pins the packages, the machine
 * downloads them with pip and npm, and a scenario serves them with `tests/lab/files/dependency_source`.
 */
import { fileURLToPath } from "node:url";
import { ensureFolder } from "./cache.ts";
import { must } from "./command.ts";
import { labCache } from "./laboratory.ts";
import type { Debian } from "./machine.ts";

export const dependenciesNeed = "dependencies";

const projects = fileURLToPath(new URL("./dependencies", import.meta.url));
const nodeProjects = ["node", "node-large"];
const pythonVersions: Readonly<Record<Debian, string>> = { "12": "3.11", "13": "3.13" };

/** The platform tags that glibc 2.36 of Debian 12 supports. pip does not derive older tags from a newer one. */
const platforms = ["manylinux2014", "manylinux_2_17", "manylinux_2_27", "manylinux_2_28"];

const downloadMsMax = 300_000;

interface NpmLockFile {
  readonly packages: Readonly<Record<string, { readonly version?: string }>>;
}

/** Copies the pinned projects to `dependencies/` in the shared folder, and their packages to `wheels/` and `tarballs/` in it. */
export async function stageDependencies(shared: string): Promise<void> {
  const target = `${shared}/${dependenciesNeed}`;
  const [wheels, tarballs] = await Promise.all([ensureWheels(), ensureTarballs()]);
  await must(["cp", "-rT", projects, target]);
  await must(["cp", "-rT", wheels, `${target}/wheels`]);
  await must(["cp", "-rT", tarballs, `${target}/tarballs`]);
}

async function ensureWheels(): Promise<string> {
  const pins = (await Deno.readTextFile(`${projects}/python/requirements.txt`)).trim().split("\n");
  // The file lists every package, because pip would resolve environment markers for the machine's own Python.
  const download = [
    ...["python3", "-m", "pip", "download", "--quiet", "--no-deps", "--only-binary=:all:"],
    ...platforms.map((platform) => `--platform=${platform}_${Deno.build.arch}`),
    ...pins,
  ];
  return await ensureFolder(labCache, [download, pythonVersions], async (path) => {
    for (const version of Object.values(pythonVersions)) {
      const argv = [...download, `--python-version=${version}`, `--dest=${path}.new`];
      await must(argv, { timeoutMs: downloadMsMax });
    }
    await Deno.rename(`${path}.new`, path);
  });
}

async function ensureTarballs(): Promise<string> {
  const pins = new Set((await Promise.all(nodeProjects.map(readNpmPins))).flat());
  const download = ["npm", "pack", "--loglevel=error", "--ignore-scripts", ...pins];
  return await ensureFolder(labCache, download, async (path) => {
    await Deno.mkdir(`${path}.new`);
    await must([...download, `--pack-destination=${path}.new`], { timeoutMs: downloadMsMax });
    await Deno.rename(`${path}.new`, path);
  });
}

/** Returns each package of a project's lock file as `NAME@VERSION`. */
async function readNpmPins(project: string): Promise<string[]> {
  const text = await Deno.readTextFile(`${projects}/${project}/package-lock.json`);
  const { packages } = JSON.parse(text) as NpmLockFile;
  return Object.entries(packages)
    .filter(([path]) => path !== "")
    .map(([path, { version }]) => `${path.split("node_modules/").at(-1)}@${version}`);
}
