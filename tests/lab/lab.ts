/**
 * Boots real systemd hosts with nothing of ours in them and plays the scenarios of `tests/lab/scenarios/` on them.
 *
 *     deno task lab [--keep] [--verbose] [FILTER…]     plays scenarios whose name has a FILTER in it
 *     deno task lab --cold [FILTER…]                   the same, with a root file system made for this run
 *     deno task lab --within TIME [--all] [FILTER…]    the same, to an end in good order before the TIME (15m) is over
 *     deno task lab --debian 12|13|both [FILTER…]      the same, on hosts of this version of Debian, or on each
 *     deno task lab --boot N [--with podman]           boots N hosts, with further packages, and leaves them
 *     deno task lab --enter RUN/HOST [COMMAND…]        a shell, or a command, in a host that was left
 *     deno task lab --bench [FILTER…]                  measures rows of `deno task bench` on a host with systemd, and on three
 *     deno task lab --prepare                          makes the hosts' root file systems, and no host
 *     deno task lab --remove [RUN…]                    takes away what was left
 *
 * A FILTER has to name a scenario. Scenarios whose hosts have packages besides the usual ones (`packages:`) are played only where a FILTER names them, or
 * with `--all`. Unless told otherwise, a scenario takes the versions of Debian in turns, one in each run.
 *
 * As root. It ends with one line: `N passed, N failed, N skipped`. `KHUTULUN_LAB_CACHE` names where the hosts' root
 * file systems are kept (`/var/cache/khutulun-lab`), on a disk.
 */
import { formatDurationMs, nearest } from "../../core/base/mod.ts";
import { readArguments, refuse } from "../../scripts/read_arguments.ts";
import {
  dayAndCommit,
  type Memory,
  readMemory,
  remember,
  turnOf,
} from "../../scripts/turns/memory.ts";
import { afterCut, isHanging, rotate } from "../../scripts/turns/turns.ts";
import { leftMs, within as withinOption } from "../../scripts/turns/within.ts";
import { benchInLab } from "./bench.ts";
import { cloudImageNeed, whyNoCloudImage } from "./cloud_image.ts";
import { isFetched, whyNotFetched } from "./fetched.ts";
import { bootHosts, Host } from "./host.ts";
import {
  closeLaboratory,
  keepLaboratory,
  labCache as cache,
  type Laboratory,
  openLaboratory,
  prefixOf,
  removeKept,
} from "./laboratory.ts";
import { whyNoInterface, whyNoLab } from "./machine.ts";
import { whyNoReleased } from "./released.ts";
import { reportOf } from "./report.ts";
import { ensureRoot, pruneRoots, type RootWish } from "./root.ts";
import {
  idOf,
  isOverBefore,
  type Limit,
  loadScripts,
  playInLanes,
  type Result,
  rootKey,
  type Scenario,
  scenarioNames,
} from "./scenarios.ts";
import { releasedNeed, stage, stageAgain } from "./stage.ts";
import { debians, isPlayedOn, onDebians } from "./versions.ts";

/** How many hosts `--boot` makes at most: those that know each other by name. */
const hostsMax = 3;

/** As many scenarios as this are played at a time, each on hosts of its own: much of a scenario is waiting. */
const lanesMax = 3;

/** What keeps all processors busy for longer would make the scenarios beside it late. */
const besideMsMax = 300_000;

/** What it takes to make the hosts' files on a machine that has none. */
const prepareMsUsual = 180_000;

const task = "deno task lab";
const forms: readonly (readonly [form: string, about: string])[] = [
  ["--boot [N] [--debian 12|13] [--with PACKAGE,…]", "boots N hosts (1) and leaves them"],
  ["--enter RUN/HOST [COMMAND…]", "a shell, or a command, in a host that was left"],
  ["--bench [FILTER…]", 'measures rows of "deno task bench" on a host with systemd, and on three'],
  ["--prepare", "makes the hosts' root file systems, and no host"],
  ["--remove [RUN…]", "takes away what was left"],
];

const [form, ...others] = Deno.args;
if (form === "--enter") await enter(others);
else if (form === "--remove") await remove(others);
else if (form === "--prepare") await prepareRoots(others);
else if (form === "--bench") await benchInLab(others);
else if (form === "--boot") await boot(others);
else await playAll(Deno.args);

async function playAll(args: readonly string[]): Promise<void> {
  const startedAt = Date.now();
  const { values, words: filters } = readArguments({
    task,
    about:
      "Boots real systemd hosts, as root, and plays the scenarios of tests/lab/scenarios/ on them.",
    options: {
      keep: { about: "leaves the hosts as they are in the end, and says how to enter them" },
      verbose: { about: "prints each line as it is typed" },
      cold: { about: "makes the hosts' root file systems for this run" },
      all: { about: "plays those too whose hosts have packages besides the usual ones" },
      debian: {
        value: "12|13|both",
        oneOf: [...debians, "both"],
        about: "plays on this version; else each scenario takes the two in turns, one in each run",
      },
      within: { ...withinOption, notBeside: ["keep"] },
    },
    words: { name: "FILTER", about: "a part of a scenario's name" },
    forms,
  }, args);
  const { keep, verbose, cold, all, debian, within } = values;
  for (const filter of filters) refuseUnknown(filter);
  const memory = await readMemory("lab");
  const turn = (scenario: Scenario) => turnOf(memory, idOf(scenario), scenario.transcript.takesMs);
  const text = await dayAndCommit();
  const chosen = onDebians(await loadScripts(filters, all), {
    wanted: debian === "both" ? debians : debian && [debian],
    atOf: (scenario) => turn(scenario).at,
    text,
  });
  const wanted = within === undefined ? chosen : rotate(chosen, text);
  const reason = await whyNoLab();
  if (reason) {
    for (const scenario of wanted) console.log(`skipped: ${idOf(scenario)}: ${reason}`);
    finish(wanted.map((scenario) => ({ scenario, outcome: "skipped", seconds: 0 })), []);
    return;
  }
  const results: Result[] = await withoutTheirNeeds(wanted, filters);
  results.forEach(sayResult);
  const scenarios = wanted.filter((each) => results.every(({ scenario }) => scenario !== each));
  if (scenarios.length === 0) return finish(results, []);
  if (keep && scenarios.length > lanesMax) {
    refuse(
      { task },
      `--keep leaves the hosts of ${lanesMax} scenarios at most, not ${scenarios.length}`,
    );
  }
  const limit = within === undefined ? undefined : { leftMs: () => leftMs(within), turnOf: turn };
  const laboratories = await openAll(Math.min(lanesMax, scenarios.length));
  const isInterrupted = onSignals(() => Promise.all(laboratories.map(closeLaboratory)));
  try {
    const preparing = prepare(laboratories, scenarios, cold);
    if (!await isOverBefore(preparing, limit?.leftMs())) {
      results.push(...unprepared(scenarios, within!));
    } else {
      const options = {
        roots: await preparing,
        keep,
        limit,
        say: verbose ? sayVerbose : undefined,
      };
      results.push(
        ...await timed(
          "scenarios",
          () => playInLanes(scenarios, laboratories, options, sayResult),
        ),
      );
    }
    await remember("lab", newsOf(results, turn, startedAt));
  } finally {
    if (!isInterrupted()) await leave(laboratories, results, keep);
  }
  if (limit) Deno.exit(); // what was ended with the time may still wait for its hosts
}

/** Scenarios are skipped whose needs cannot be met: the released executable, a program, an image, a version of Debian, a kernel. */
async function withoutTheirNeeds(
  scenarios: readonly Scenario[],
  filters: readonly string[],
): Promise<Result[]> {
  const results: Result[] = [];
  for (const scenario of scenarios) {
    const detail = whyTooLong(scenario, filters) ?? await whyNotPlayed(scenario);
    if (detail) results.push({ scenario, outcome: "skipped", seconds: 0, detail });
  }
  return results;
}

function whyTooLong(
  { name, transcript }: Scenario,
  filters: readonly string[],
): string | undefined {
  const { takesMs = 0 } = transcript;
  if (takesMs <= besideMsMax || filters.includes(name)) return undefined;
  return `it takes ${formatDurationMs(takesMs)}, and is played by its whole name alone`;
}

async function whyNotPlayed(scenario: Scenario): Promise<string | undefined> {
  const { needs, debian, kernel } = scenario.transcript;
  if (!isPlayedOn(scenario, scenario.debian)) return `it needs Debian ${debian}`;
  const whyNoKernel = kernel && await whyNoInterface(kernel);
  if (whyNoKernel) return whyNoKernel;
  for (const need of needs.filter(isFetched)) {
    const why = await whyNotFetched(need);
    if (why) return why;
  }
  if (needs.includes(cloudImageNeed)) return await whyNoCloudImage();
  return needs.includes(releasedNeed) ? await whyNoReleased() : undefined;
}

/** Preparing took all the time: scenarios are skipped where that was little, and it hangs where it was plenty. */
function unprepared(scenarios: readonly Scenario[], withinMs: number): Result[] {
  const detail = `the hosts' files were not ready within ${formatDurationMs(withinMs)}`;
  if (isHanging(withinMs, { ms: prepareMsUsual })) throw new Error(`It hangs: ${detail}`);
  console.log(`skipped: all, because ${detail}`);
  return scenarios.map((scenario) => ({ scenario, outcome: "skipped", seconds: 0, detail }));
}

/** What failed says nothing about how long it takes. */
function newsOf(
  results: readonly Result[],
  turnOf: Limit["turnOf"],
  startedAt: number,
): Memory {
  return Object.fromEntries(
    results.filter(({ seconds }) => seconds > 0).map(({ scenario, outcome, seconds }) => {
      const turn = turnOf(scenario);
      const { at, ms } = outcome === "skipped"
        ? afterCut(turn, seconds * 1000)
        : { at: startedAt, ms: outcome === "passed" ? seconds * 1000 : turn.ms };
      return [idOf(scenario), { at, ms: Math.round(ms) }];
    }),
  );
}

function refuseUnknown(filter: string): void {
  const names = scenarioNames();
  if (names.some((name) => name.includes(filter))) return;
  const near = nearest(filter, names);
  const hint = near ? `did you mean "${near}"?` : `there is ${names.join(", ")}`;
  refuse({ task }, `no scenario has "${filter}" in its name (${hint})`);
}

/** Opens a run of the lab for each lane. */
async function openAll(count: number): Promise<Laboratory[]> {
  const laboratories: Laboratory[] = [];
  for (let lane = 0; lane < count; lane++) {
    const laboratory = await openLaboratory(cache);
    laboratories.push(laboratory);
    console.log(`lab ${laboratory.number}: in "${laboratory.folder}"`);
  }
  return laboratories;
}

/** Makes what the hosts need, where it is not there yet; returns their root file systems. */
async function prepare(
  laboratories: readonly Laboratory[],
  scenarios: readonly Scenario[],
  cold = false,
): Promise<ReadonlyMap<string, string>> {
  const [first, ...others] = laboratories;
  const needs = new Set(scenarios.flatMap((each) => each.transcript.needs));
  const [roots] = await Promise.all([
    timed("root file system", () => makeRoots(first, scenarios, cold)),
    timed("executables", () => stage(first.shared, needs)),
  ]);
  for (const other of others) await stageAgain(first.shared, other.shared);
  return roots;
}

/** Where further packages cannot be had, the scenarios that need them fail, and no others. */
async function makeRoots(
  { folder }: Laboratory,
  scenarios: readonly Scenario[],
  cold: boolean,
): Promise<ReadonlyMap<string, string>> {
  const wanted = new Map(scenarios.map((each): [string, RootWish] => [
    rootKey(each),
    { debian: each.debian, packages: each.transcript.packages },
  ]));
  const roots = new Map<string, string>();
  await Promise.all([...wanted].map(async ([key, wish]) => {
    try {
      roots.set(key, cold ? await ensureRoot(folder, console.log, wish) : await rootWith(wish));
    } catch (error) {
      if (wish.packages.length === 0) throw error;
      console.error(`No root file system of ${key}: ${(error as Error).message}`);
    }
  }));
  await pruneRoots(cache);
  return roots;
}

function rootWith(wish: RootWish): Promise<string> {
  return ensureRoot(cache, console.log, wish);
}

/** Says of each version when it is ready: for the others there may be no time, or no mirror. */
async function prepareRoots(args: readonly string[]): Promise<void> {
  readArguments({
    task: `${task} --prepare`,
    about: "Makes the root file systems of the hosts, where they are not there yet, and no host.",
  }, args);
  const reason = await whyNoLab();
  if (reason) return console.log(`No hosts can be booted here: ${reason}`);
  await Promise.all(debians.map(async (debian) => {
    try {
      console.log(`Debian ${debian} is ready: ${await rootWith({ debian, packages: [] })}`);
    } catch (error) {
      console.error(`Debian ${debian} is not ready: ${(error as Error).message}`);
      Deno.exitCode = 1;
    }
  }));
  await pruneRoots(cache);
}

async function leave(
  laboratories: readonly Laboratory[],
  results: readonly Result[],
  keep: boolean,
): Promise<void> {
  if (!keep) {
    return finish(results, (await Promise.all(laboratories.map(closeLaboratory))).flat());
  }
  for (const laboratory of laboratories) {
    await keepLaboratory(laboratory);
    sayHowToEnter(laboratory);
  }
  finish(results, []);
}

function sayVerbose(line: string): void {
  console.log(line.replace(/^/gm, "    "));
}

function sayResult({ scenario, outcome, seconds, detail }: Result): void {
  console.log(`${idOf(scenario)}: ${outcome} in ${seconds.toFixed(1)} s`);
  if (detail) console.log(detail.replace(/^/gm, "    "));
}

/** Says how long something took, and how busy the machine was in the end. */
async function timed<T>(what: string, act: () => Promise<T>): Promise<T> {
  const start = performance.now();
  const result = await act();
  const seconds = ((performance.now() - start) / 1000).toFixed(1);
  console.log(`${what}: ${seconds} s, load ${Deno.loadavg()[0].toFixed(1)}`);
  return result;
}

function finish(results: readonly Result[], left: readonly string[]): void {
  const { text, isFailed } = reportOf(results, left);
  console.log(text);
  Deno.exitCode = isFailed ? 1 : 0;
}

/** Runs `close` at the first Ctrl-C or TERM, then ends. A KILL is the watchdog's business. */
function onSignals(close: () => Promise<unknown>): () => boolean {
  let interrupted = false;
  for (const signal of ["SIGINT", "SIGTERM", "SIGHUP"] as const) {
    Deno.addSignalListener(signal, async () => {
      if (interrupted) return;
      interrupted = true;
      console.error(`${signal}: taking the hosts away`);
      await close();
      Deno.exit(130);
    });
  }
  return () => interrupted;
}

async function boot(args: readonly string[]): Promise<void> {
  const usage = {
    task: `${task} --boot`,
    about: "Boots hosts, as root, and leaves them.",
    options: {
      debian: {
        value: "12|13",
        oneOf: debians,
        about: "the version of Debian that they have (12)",
      },
      with: {
        value: "PACKAGE,…",
        about: "Debian packages that they have besides the usual ones: podman",
      },
    },
    words: { name: "N", about: `how many (1), up to ${hostsMax}`, max: 1 },
  };
  const { values, words: [wanted = "1"] } = readArguments(usage, args);
  const count = Number(wanted);
  if (!(Number.isInteger(count) && count >= 1 && count <= hostsMax)) {
    refuse(usage, `1 to ${hostsMax} hosts can be booted, not "${wanted}"`);
  }
  const reason = await whyNoLab();
  if (reason) {
    console.error(`No hosts can be booted here: ${reason}`);
    Deno.exit(1);
  }
  const [laboratory] = await openAll(1);
  const needs = new Set((await loadScripts([])).flatMap((each) => each.transcript.needs));
  const { debian = "12", with: names = "" } = values;
  const [root] = await Promise.all([
    rootWith({ debian, packages: names.split(",").filter(Boolean) }),
    stage(laboratory.shared, needs),
  ]);
  await bootHosts({ ...laboratory, root }, count);
  await keepLaboratory(laboratory);
  sayHowToEnter(laboratory);
}

function sayHowToEnter({ number, shared }: Laboratory): void {
  console.log(`\nThe hosts are left running. ${shared} is /mnt/lab in each.`);
  console.log(`  deno task lab --enter ${number}/h1`);
  console.log(`  deno task lab --enter ${number}/h1 systemctl status`);
  console.log(`  deno task lab --remove`);
}

/** What follows the host is the command's own, dashes and all. */
async function enter(args: readonly string[]): Promise<void> {
  const usage = {
    task: `${task} --enter`,
    about: "Enters a host that was left: with a shell, or with the COMMAND… that follows.",
    words: { name: "RUN/HOST", about: 'which: "0/h1"', max: 1 },
  };
  const argv = args.slice(1);
  const { words: [where] } = readArguments(usage, args.slice(0, 1));
  const [, number, host] = where?.match(/^(\d+)\/h([1-3])$/) ?? [];
  if (!host) refuse(usage, 'which host? RUN/HOST, as in "0/h1"');
  const folder = `${cache}/runs/${number}`;
  const laboratory = { number: Number(number), folder, prefix: prefixOf(Number(number)) };
  const command = await Host.existing(laboratory, Number(host))
    .enterCommand(argv.length > 0 ? argv : ["bash", "--login"]);
  const { code } = await new Deno.Command(command[0], { args: command.slice(1) }).spawn().status;
  Deno.exit(code);
}

async function remove(args: readonly string[]): Promise<void> {
  const usage = {
    task: `${task} --remove`,
    about: "Takes away what was left by runs of the lab that have ended.",
    words: { name: "RUN", about: "the number of a run; all where none is named" },
  };
  const { words: runs } = readArguments(usage, args);
  const wrong = runs.find((run) => !/^\d+$/.test(run));
  if (wrong !== undefined) refuse(usage, `a run has a number, not "${wrong}"`);
  const numbers = await removeKept(cache, runs.map(Number));
  console.log(numbers.length > 0 ? `Removed: ${numbers.join(", ")}` : "Nothing was left");
}
