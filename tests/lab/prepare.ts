/** Prepares a run: builds the root file systems and stages the files that the selected scenarios need. */
import { mapConcurrently } from "../../core/base/mod.ts";
import { labCache, type Laboratory } from "./laboratory.ts";
import { whyNoInterface } from "./machine.ts";
import { ensureQemuImage, qemuPackages } from "./qemu_image.ts";
import { ensureRoot } from "./root.ts";
import { needsOf, type Scenario } from "./scenarios.ts";
import { copyStaged, stage } from "./stage.ts";
import { ensureUmlImage, umlPackages } from "./uml_image.ts";
import { pruneCache } from "./cache.ts";

/** A scenario with the root file system of its hosts, or with the reason why it cannot be played. */
export type Prepared =
  | { readonly scenario: Scenario; readonly root: string; readonly image?: string }
  | { readonly scenario: Scenario; readonly problem: string };

/**
 * Builds everything once, in the first laboratory, and copies the staged files to the other laboratories. A step that
 * fails affects only the scenarios that depend on it. If `isCold`, cached root file systems are not used.
 */
export async function prepare(
  [first, ...others]: readonly Laboratory[],
  scenarios: readonly Scenario[],
  isCold: boolean,
): Promise<Prepared[]> {
  const needProblems = new Map<string, string>();
  const onError = (need: string, error: Error): void => {
    needProblems.set(need, `Cannot provide "${need}": ${error.message}`);
  };
  const [rooted] = await Promise.all([
    buildRoots(isCold ? first.folder : labCache, scenarios),
    stage(first.shared, new Set(scenarios.flatMap(needsOf)), onError),
  ]);
  await pruneCache(labCache);
  for (const other of others) await copyStaged(first.shared, other.shared);
  return await Promise.all(rooted.map(async (prepared) => {
    const { scenario } = prepared;
    const { kernel } = scenario.transcript;
    const problem = needsOf(scenario).map((need) => needProblems.get(need)).find(Boolean) ??
      (kernel && await whyNoInterface(kernel));
    return problem ? { scenario, problem } : prepared;
  }));
}

function buildRoots(cache: string, scenarios: readonly Scenario[]): Promise<Prepared[]> {
  const builds = new Map<string, Promise<string>>();
  // Limit the concurrent builds, because each build has a timeout.
  return mapConcurrently(scenarios, navigator.hardwareConcurrency + 1, async (scenario) => {
    const { debian, transcript: { packages: named, kernels } } = scenario;
    const ofKernel = kernels === "own" ? umlPackages : kernels ? qemuPackages[kernels] : [];
    const packages = [...ofKernel, ...named];
    const key = [`Debian ${debian}`, ...packages].join(", ");
    if (!builds.has(key)) builds.set(key, ensureRoot(cache, console.log, { debian, packages }));
    try {
      const root = await builds.get(key)!;
      if (kernels === undefined) return { scenario, root };
      const image = kernels === "own"
        ? ensureUmlImage(cache, root)
        : ensureQemuImage(cache, root, kernels);
      return { scenario, root, image: await image };
    } catch (error) {
      const problem = `Cannot build the root file system (${key}). Check that the machine's APT ` +
        `mirror is reachable and that ${cache} has free space.\n${(error as Error).message}`;
      return { scenario, problem };
    }
  });
}
