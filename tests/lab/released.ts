import { fileURLToPath } from "node:url";
import { ensureEntry } from "./cache.ts";
import { must, run } from "./command.ts";
import { labCache } from "./laboratory.ts";

/** The commits that users may run, oldest first. The upgrade tests start from each of them. */
export const releasedCommits: readonly string[] = [
  "f2fce60741db800128bd9112e64a33b9e63a9ae3",
  "6d3d4ea0f10d25f23ef4b6fa569288da3a1eae03",
  "668a9da2b08471d53b10faf2cdea079c1dce0ec0",
  "058a37b7d7e77f4ee2160f1a653fc7d85a2b1067",
];

/** A scenario with this need is played once per released commit, with `/mnt/lab/khutulun-released-$RELEASE`. */
export const releasedNeed = "khutulun-released";

const checkout = fileURLToPath(new URL("../../", import.meta.url));
const buildMsMax = 10 * 60_000;

/** Returns the abbreviated hash that names a released commit in scenarios and reports. */
export function releaseName(commit: string): string {
  return commit.slice(0, 8);
}

/** Returns the path of a released executable, and builds it from the Git history if it is not cached. */
export function ensureReleased(commit: string): Promise<string> {
  const path = `${labCache}/released-${commit.slice(0, 12)}_${Deno.build.arch}`;
  return ensureEntry(path, () => buildReleased(commit, path));
}

async function buildReleased(commit: string, path: string): Promise<void> {
  console.error(`building the released executable "${path}" (once, about half a minute)`);
  const folder = await Deno.makeTempDir({ prefix: "khutulun-released-" });
  try {
    await extractCommit(commit, folder);
    // The script's path differs between commits, so read it from the released commit's task.
    const { tasks } = JSON.parse(await Deno.readTextFile(`${folder}/deno.json`));
    const script = `${folder}/${tasks.compile.split(" ").at(-1)}`;
    // No scenario uses the JavaScript plugin kit, which takes a minute to build.
    const lean = (await Deno.readTextFile(script)).includes("--lean") ? ["--lean"] : [];
    const argv = [Deno.execPath(), "run", "-A", script, ...lean, Deno.build.arch];
    await must(argv, { timeoutMs: buildMsMax });
    await Deno.copyFile(`${folder}/dist/khutulun-${Deno.build.arch}-linux`, `${path}.new`);
    await Deno.rename(`${path}.new`, path);
  } finally {
    await Deno.remove(folder, { recursive: true });
  }
}

/** Writes the files of a commit into an empty folder. */
export async function extractCommit(commit: string, folder: string): Promise<void> {
  if ((await run(["git", "-C", checkout, "cat-file", "-e", `${commit}^{commit}`])).exit !== 0) {
    throw new Error(`commit ${commit} is not in this checkout. Run: git fetch --unshallow`);
  }
  const archive = `${folder}/commit.tar`;
  await must(["git", "-C", checkout, "archive", `--output=${archive}`, commit]);
  await must(["tar", "-xf", archive, "-C", folder]);
  await Deno.remove(archive);
}
