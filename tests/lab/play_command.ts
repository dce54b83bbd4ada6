/** `deno task lab [FILTER…]`: selects scenarios by the command line, runs them and prints the report. */
import { nearest } from "../../core/base/mod.ts";
import { exitWithUsageError, readArguments } from "../../scripts/lib/read_arguments.ts";
import { areas } from "./areas.ts";
import { coreScenarios } from "./core_list.ts";
import { debians, defaultDebian } from "./machine.ts";
import { formatReport, printIndented, printResult } from "./report.ts";
import { lanesMax, runScenarios } from "./run.ts";
import { allScenarios, type Scenario, scenarioNames } from "./scenarios.ts";

const usage = {
  task: "deno task lab",
  about:
    "Boots real systemd hosts, as root, and plays the scenarios of tests/lab/scenarios/ on them.",
  options: {
    core: {
      about: "plays the core list, in which each scenario has a fixed mode and version of Debian",
      conflictsWith: ["all", "area", "debian"],
    },
    area: {
      value: "NAME",
      oneOf: areas,
      about: "plays all scenarios of an area, such as compose, sites or data (tests/lab/areas.ts)",
    },
    all: {
      about: "includes the scenarios whose hosts need additional packages or their own kernels",
    },
    debian: {
      value: "12|13|both",
      oneOf: [...debians, "both"],
      about: `the hosts' version of Debian (default: ${defaultDebian})`,
    },
    keep: { about: "leaves the hosts running, and prints how to enter them" },
    verbose: { about: "prints each command and its output" },
    cold: { about: "builds the hosts' root file systems instead of using the cache" },
  },
  words: { name: "FILTER", about: "a part of a scenario's name" },
  forms: [
    ["--boot [N] [--debian 12|13] [--with PACKAGE,…]", "boots N hosts (1) and leaves them running"],
    ["--enter RUN/HOST [COMMAND…]", "runs a shell, or a command, in a host that was left running"],
    ["--do ACTION RUN/HOST", "reboots, kills, starts, cuts, heals, pauses or resumes such a host"],
    ["--bench [FILTER…]", 'measures rows of "deno task bench" on one systemd host, and on three'],
    ["--prepare", "builds the hosts' root file systems without booting a host"],
    ["--remove [RUN…]", "removes the hosts that earlier runs left behind"],
  ],
} as const;

export async function playCommand(args: readonly string[]): Promise<void> {
  const { values, words: filters } = readArguments(usage, args);
  const { core, all, area, debian = defaultDebian, keep, cold, verbose } = values;
  const candidates = core ? await coreScenarios() : (await allScenarios())
    .filter((each) => debian === "both" || each.debian === debian)
    .filter((each) =>
      area ? each.transcript.areas.includes(area) : all || filters.length > 0 || isPlain(each)
    );
  const setName = core
    ? "core list"
    : `${area ? `area "${area}" in the ` : ""}Debian ${debian} set`;
  if (candidates.length === 0) exitWithUsageError(usage, `the ${setName} has no scenario`);
  const scenarios = applyFilters(candidates, filters, setName);
  if (keep && scenarios.length > lanesMax) {
    exitWithUsageError(
      usage,
      `--keep works with at most ${lanesMax} scenarios, not ${scenarios.length}`,
    );
  }
  const { results, leftovers } = await runScenarios(scenarios, {
    onResult: printResult,
    onLine: verbose ? printIndented : undefined,
    keep,
    cold,
  });
  const { text, isFailed } = formatReport(results, leftovers);
  console.log(text);
  Deno.exitCode = isFailed ? 1 : 0;
}

function isPlain({ transcript }: Scenario): boolean {
  return transcript.packages.length === 0 && !transcript.kernels;
}

/** Rejects a filter that selects no scenario, because an empty run would pass. */
function applyFilters(
  scenarios: readonly Scenario[],
  filters: readonly string[],
  setName: string,
): readonly Scenario[] {
  if (filters.length === 0) return scenarios;
  const names = scenarioNames();
  for (const filter of filters) {
    if (scenarios.some(({ name }) => name.includes(filter))) continue;
    if (names.some((name) => name.includes(filter))) {
      exitWithUsageError(
        usage,
        `no scenario with "${filter}" in its name is part of the ${setName}`,
      );
    }
    const near = nearest(filter, names);
    const hint = near ? `did you mean "${near}"?` : `the scenarios are ${names.join(", ")}`;
    exitWithUsageError(usage, `no scenario has "${filter}" in its name (${hint})`);
  }
  return scenarios.filter(({ name }) => filters.some((filter) => name.includes(filter)));
}
