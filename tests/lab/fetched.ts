import { ensureEntry } from "./cache.ts";
import { must, run } from "./command.ts";
import { labCache } from "./laboratory.ts";

/** A conda-forge package, and the file or folder in the package that is copied to the hosts. */
interface CondaPackage {
  readonly wanted: string;
  readonly path: string;
  readonly hasDependencies?: boolean;
}

/**
 * Programs that scenarios need and Debian lacks, by their name in `/mnt/lab`. Terraform is pinned because its licence
 * changed after 1.5.
 */
const fetched: Readonly<Record<string, CondaPackage>> = {
  tofu: { wanted: "opentofu=1.11.5", path: "bin/tofu" },
  terraform: { wanted: "terraform=1.5.7", path: "bin/terraform" },
  weed: { wanted: "seaweedfs=4.18", path: "bin/weed" },
  "postgresql-18": { wanted: "postgresql=18.1", path: ".", hasDependencies: true },
  providers: { wanted: "terraform-provider-random=3.9.0", path: "plugins" },
};

const installMsMax = 300_000;

export function isFetched(need: string): boolean {
  return Object.hasOwn(fetched, need);
}

/** Copies a program into the shared folder. It is downloaded once, and cached beside the root file systems. */
export async function stageFetched(shared: string, need: string): Promise<void> {
  const path = await find(need) ?? await download(need);
  await must(["cp", "-r", "--dereference", path, `${shared}/${need}`]);
}

async function download(need: string): Promise<string> {
  const { wanted, path, hasDependencies } = fetched[need];
  if (!await pathOf("micromamba")) {
    throw new Error(`${wanted} comes from conda-forge. Install micromamba and add it to PATH`);
  }
  const argv = [
    "micromamba",
    "create",
    "--quiet",
    "--yes",
    ...hasDependencies ? [] : ["--no-deps"],
    "-c",
    "conda-forge",
  ];
  const folder = await ensureEntry(cachePath(need), async (folder) => {
    await must([...argv, "--prefix", `${folder}.new`, wanted], { timeoutMs: installMsMax });
    await Deno.rename(`${folder}.new`, folder);
  });
  return `${folder}/${path}`;
}

function cachePath(need: string): string {
  return `${labCache}/${fetched[need].wanted.replace("=", "-")}`;
}

/** Returns the path of a cached download. For OpenTofu, falls back to the program on the machine's `PATH`. */
async function find(need: string): Promise<string | undefined> {
  const path = `${cachePath(need)}/${fetched[need].path}`;
  if (await Deno.stat(path).catch(() => undefined)) return path;
  return need === "tofu" ? await pathOf(need) : undefined;
}

async function pathOf(command: string): Promise<string | undefined> {
  return (await run(["sh", "-c", 'command -v "$0"', command])).stdout.trim() || undefined;
}
