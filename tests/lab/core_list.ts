/**
 * The core list: the scenarios that `deno task lab --core` plays before every merge.
 *
 * The budget is 10 minutes on two idle cores, starting from an empty cache. Each distinct pair of Debian version and
 * `packages:` line costs one package layer, so add such pairs sparingly. No entry may need micromamba or the cloud image.
 */
import { allScenarios, idOf, type Scenario, type ScenarioKey } from "./scenarios.ts";

const coreList: readonly ScenarioKey[] = [
  // Installation and upgrade
  { name: "executable", mode: "user", debian: "13" },
  { name: "debian_package", mode: "system", debian: "12" },
  // The manual
  { name: "tutorial_template", mode: "system", debian: "13" },
  // Service life cycle
  { name: "service", mode: "system", debian: "13" },
  { name: "compose_sample", mode: "system", debian: "13" },
  { name: "terminal", mode: "user", debian: "13" },
  // Faults on one host
  { name: "power", mode: "user", debian: "13" },
  { name: "without_us", mode: "user", debian: "12" },
  { name: "full_disk", mode: "system", debian: "12" },
  // Isolation and access
  { name: "isolation", mode: "system", debian: "13" },
  { name: "cluster_team", mode: "system", debian: "12" },
  // Clusters
  { name: "cluster_join", mode: "system", debian: "12" },
  { name: "cluster_loss", mode: "system", debian: "13" },
];

/** Throws if an entry names no existing scenario. */
export async function coreScenarios(): Promise<Scenario[]> {
  const byId = new Map((await allScenarios()).map((scenario) => [idOf(scenario), scenario]));
  return coreList.map(idOf).map((id) => {
    const scenario = byId.get(id);
    if (!scenario) throw new Error(`The core list names a scenario that does not exist: ${id}`);
    return scenario;
  });
}
