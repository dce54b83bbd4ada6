import { fileURLToPath } from "node:url";
import { checkoutParts } from "../../scripts/build.ts";
import { buildPlugins } from "../../scripts/build_plugins.ts";
import { compile, compileAnother } from "../../scripts/compile.ts";
import { makeDeb } from "../../scripts/package/deb.ts";
import { addToRepository } from "../../scripts/package/repository.ts";
import { cloudImageNeed, stageCloudImage } from "./cloud_image.ts";
import { must } from "./command.ts";
import { isFetched, stageFetched } from "./fetched.ts";
import { ensureReleased, releasedCommits, releasedNeed, releaseName } from "./released.ts";

const here = (path: string) => fileURLToPath(new URL(path, import.meta.url));

/**
 * Puts what scenarios need into the folder that all hosts see as `/mnt/lab`:
 *
 * - `khutulun`: the executable of this machine's architecture, compiled from this checkout
 * - `khutulun-next`: another build of it, to upgrade to; for who needs `khutulun` too
 * - `khutulun-released-RELEASE`: the executable of a released commit
 * - `khutulun-packages`: folders that APT reads, `packages/1` with a package of `khutulun` and `packages/2` with one of
 *   `khutulun-next`; for who needs both
 * - `examples`: the templates of `examples/` and of `tests/lab/templates/`
 * - `tofu`, `terraform`: these programs; `providers`: a mirror with the provider `random`
 * - `cloud-image`: `cloud.raw`, the disk of a guest with cloud-init
 * - `docs`: the manual, for what is pasted from it
 * - what is in `tests/lab/files/`, always
 * - `plugins`: the included plugins, and `plugin_worker.js`, which runs them for a program
 * - `NAME.js`: the program `tests/lab/programs/NAME.ts`, to be run by `/mnt/lab/deno`
 *
 * If `onError` is given, it receives each need that fails, and the remaining needs are still staged.
 */
export async function stage(
  shared: string,
  needs: ReadonlySet<string>,
  onError?: (need: string, error: Error) => void,
): Promise<void> {
  await must(["cp", "-r", `${here("./files")}/.`, shared]);
  // Alphabetical order is also dependency order: khutulun, khutulun-next, khutulun-packages.
  for (const need of [...needs].sort()) {
    await stageNeed(shared, need).catch((error: Error) => {
      if (!onError) throw error;
      onError(need, error);
    });
  }
}

async function stageNeed(shared: string, need: string): Promise<void> {
  const commit = releasedCommits.find((each) => need === `${releasedNeed}-${releaseName(each)}`);
  if (commit) await must(["cp", await ensureReleased(commit), `${shared}/${need}`]);
  else if (need === "khutulun") await stageExecutable(shared);
  else if (need === "khutulun-next") await stageNext(shared);
  else if (need === "khutulun-packages") await stagePackages(shared);
  else if (need === "examples") await stageExamples(shared);
  else if (need === "docs") await must(["cp", "-r", here("../../docs"), shared]);
  else if (isFetched(need)) await stageFetched(shared, need);
  else if (need === cloudImageNeed) await stageCloudImage(shared);
  else if (need === "plugins") await stagePlugins(shared);
  else await stageProgram(shared, need);
}

async function stageExecutable(shared: string): Promise<void> {
  const [{ path, how }] = await compile([Deno.build.arch]);
  console.error(`compiled the executable: ${how}`);
  await must(["cp", path, `${shared}/khutulun`]);
}

async function stageNext(shared: string): Promise<void> {
  const extra = { path: "next", bytes: new TextEncoder().encode("another build\n") };
  const bytes = await compileAnother(Deno.build.arch, extra);
  await Deno.writeFile(`${shared}/khutulun-next`, bytes, { mode: 0o755 });
}

async function stagePackages(shared: string): Promise<void> {
  const { version } = JSON.parse(await Deno.readTextFile(here("../../deno.json")));
  const licences = await Deno.readTextFile(here("../../build/licences.txt"));
  const about = { machine: Deno.build.arch, version, epoch: 0, licences };
  for (const [revision, name] of [["1", "khutulun"], ["2", "khutulun-next"]]) {
    const path = await makeDeb({ ...about, executable: `${shared}/${name}`, revision }, shared);
    await addToRepository(`${shared}/packages/${revision}`, [path], undefined);
    await Deno.remove(path);
  }
}

async function stageExamples(shared: string): Promise<void> {
  await Deno.mkdir(`${shared}/examples`, { recursive: true });
  for (const folder of ["../../examples", "./templates"]) {
    await must(["cp", "-r", `${here(folder)}/.`, `${shared}/examples/`]);
  }
}

async function stagePlugins(shared: string): Promise<void> {
  await buildPlugins();
  await must(["cp", "-r", here("../../build/plugins"), `${shared}/plugins`]);
  const worker = here("../../core/platform/extism/plugin_worker.ts");
  const target = `${shared}/plugin_worker.js`;
  await must([Deno.execPath(), "bundle", "--quiet", "--output", target, worker]);
}

async function stageProgram(shared: string, name: string): Promise<void> {
  const source = here(`./programs/${name}.ts`);
  await must([Deno.execPath(), "bundle", "--quiet", "--output", `${shared}/${name}.js`, source]);
  await must(["cp", "-n", Deno.execPath(), `${shared}/deno`]);
}

/** Puts the same into the folders of other runs. */
export async function stageAgain(from: string, to: string): Promise<void> {
  await must(["cp", "-a", "--reflink=auto", `${from}/.`, to]);
}

/** Takes away what scenarios have put beside what was there for them: each finds the folder as the first one did. */
export async function clearExcept(shared: string, staged: ReadonlySet<string>): Promise<void> {
  const others = namesIn(shared).filter((name) => !staged.has(name));
  if (others.length === 0) return;
  await must(["rm", "-rf", "--one-file-system", ...others.map((name) => `${shared}/${name}`)]);
}

export function namesIn(folder: string): string[] {
  return [...Deno.readDirSync(folder)].map(({ name }) => name);
}

/** Puts the checkout, and all that it needs without a network, beside; returns the command that runs its benchmarks. */
export async function stageCheckout(shared: string): Promise<string[]> {
  await compile([Deno.build.arch]);
  const checkout = `${shared}/checkout`;
  await Deno.mkdir(checkout);
  for (const part of [...checkoutParts, "tests", "build", "dist"]) {
    await must(["cp", "-r", here(`../../${part}`), checkout]);
  }
  await must(["cp", Deno.execPath(), `${shared}/deno`]);
  const { denoDir } = JSON.parse(await must([Deno.execPath(), "info", "--json"]));
  // The packages alone: the rest belongs to the paths of this machine, and changes while others use it.
  await Deno.mkdir(`${shared}/deno-dir`);
  await must(["cp", "-r", `${denoDir}/npm`, `${shared}/deno-dir/`], { timeoutMs: 300_000 });
  const env = ["DENO_DIR=/mnt/lab/deno-dir", "DENO_NO_UPDATE_CHECK=1"];
  const argv = ["run", "-A", "--cached-only", "/mnt/lab/checkout/scripts/bench.ts"];
  return ["env", "--chdir=/mnt/lab/checkout", ...env, "/mnt/lab/deno", ...argv];
}
