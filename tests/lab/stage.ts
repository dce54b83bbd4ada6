import { fileURLToPath } from "node:url";
import { sourceVersion } from "../../core/base/mod.ts";
import { checkoutParts } from "../../scripts/build/build.ts";
import { buildPlugins } from "../../scripts/build/plugins.ts";
import { compile, compileVariant } from "../../scripts/release/compile.ts";
import { makeDeb } from "../../scripts/release/package/deb.ts";
import { addToRepository } from "../../scripts/release/package/repository.ts";
import { cloudImageNeed, stageCloudImage } from "./cloud_image.ts";
import { must } from "./command.ts";
import { dependenciesNeed, stageDependencies } from "./dependencies.ts";
import { exporterPackageNeed, stageExporterPackage } from "./exporter_package.ts";
import { isFetched, stageFetched } from "./fetched.ts";
import { ensureReleased, releasedCommits, releasedNeed, releaseName } from "./released.ts";

const here = (path: string) => fileURLToPath(new URL(path, import.meta.url));

/**
 * Copies the files that scenarios need into the folder that all hosts mount at `/mnt/lab`:
 *
 * - `khutulun`: the executable for this machine's architecture, compiled from this checkout
 * - `khutulun-aarch64`: the executable for an emulated aarch64 host
 * - `khutulun-next`: a second build to upgrade to; requires `khutulun`
 * - `khutulun-released-RELEASE`: the executable of a released commit
 * - `khutulun-packages`: the APT repositories `packages/1` (`khutulun`) and `packages/2` (`khutulun-next`); requires
 *   both builds
 * - `examples`: the templates of `examples/` and `tests/lab/templates/`
 * - `weed`: an S3 server; `postgresql-18`: a newer major version than Debian has
 * - `tofu`, `terraform`: these programs; `providers`: a mirror with the provider `random`
 * - `cloud-image`: `cloud.raw`, the disk of a guest with cloud-init
 * - `node-exporter.deb`: Debian's package of the Prometheus node exporter
 * - `dependencies`: pinned Python and npm projects with their packages, for `tests/lab/files/dependency_source`
 * - `docs`: the manual, for scenarios that run its snippets
 * - the contents of `tests/lab/files/`, always
 * - `plugins`: the built-in plugins, and `plugin_worker.js`, which runs them for a helper program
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
  else if (need === "khutulun") await stageExecutable(`${shared}/${need}`, Deno.build.arch);
  else if (need === "khutulun-aarch64") await stageExecutable(`${shared}/${need}`, "aarch64");
  else if (need === "khutulun-next") await stageNext(shared);
  else if (need === "khutulun-packages") await stagePackages(shared);
  else if (need === "examples") await stageExamples(shared);
  else if (need === "docs") await must(["cp", "-r", here("../../docs"), shared]);
  else if (isFetched(need)) await stageFetched(shared, need);
  else if (need === cloudImageNeed) await stageCloudImage(shared);
  else if (need === exporterPackageNeed) await stageExporterPackage(shared);
  else if (need === dependenciesNeed) await stageDependencies(shared);
  else if (need === "plugins") await stagePlugins(shared);
  else await stageProgram(shared, need);
}

async function stageExecutable(target: string, machine: typeof Deno.build.arch): Promise<void> {
  const [{ path, how }] = await compile([machine]);
  console.error(`compiled the executable: ${how}`);
  await must(["cp", path, target]);
}

async function stageNext(shared: string): Promise<void> {
  const bytes = await compileVariant(Deno.build.arch);
  await Deno.writeFile(`${shared}/khutulun-next`, bytes, { mode: 0o755 });
}

async function stagePackages(shared: string): Promise<void> {
  const licences = await Deno.readTextFile(here("../../build/licences.txt"));
  const about = { machine: Deno.build.arch, version: sourceVersion, epoch: 0, licences };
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

/** Copies the staged files to the shared folder of another lab. */
export async function copyStaged(from: string, to: string): Promise<void> {
  await must(["cp", "-a", "--reflink=auto", `${from}/.`, to]);
}

/**
 * Removes the files that scenarios added to the shared folder, so that each scenario starts with only the staged files.
 */
export async function clearExcept(shared: string, staged: ReadonlySet<string>): Promise<void> {
  const others = namesIn(shared).filter((name) => !staged.has(name));
  if (others.length === 0) return;
  await must(["rm", "-rf", "--one-file-system", ...others.map((name) => `${shared}/${name}`)]);
}

export function namesIn(folder: string): string[] {
  return [...Deno.readDirSync(folder)].map(({ name }) => name);
}

/**
 * Copies the checkout and its dependencies into the shared folder, for offline use. Returns the command that runs its
 * benchmarks.
 */
export async function stageCheckout(shared: string): Promise<string[]> {
  await compile([Deno.build.arch]);
  const checkout = `${shared}/checkout`;
  await Deno.mkdir(checkout);
  for (const part of [...checkoutParts, "tests", "build", "dist"]) {
    await must(["cp", "-r", here(`../../${part}`), checkout]);
  }
  await must(["cp", Deno.execPath(), `${shared}/deno`]);
  const { denoDir } = JSON.parse(await must([Deno.execPath(), "info", "--json"]));
  // Copy only the npm packages. The rest of Deno's cache depends on this machine's paths, and other processes may be
  // changing it.
  await Deno.mkdir(`${shared}/deno-dir`);
  await must(["cp", "-r", `${denoDir}/npm`, `${shared}/deno-dir/`], { timeoutMs: 300_000 });
  const env = ["DENO_DIR=/mnt/lab/deno-dir", "DENO_NO_UPDATE_CHECK=1"];
  const argv = ["run", "-A", "--cached-only", "/mnt/lab/checkout/scripts/bench/runner/main.ts"];
  return ["env", "--chdir=/mnt/lab/checkout", ...env, "/mnt/lab/deno", ...argv];
}
