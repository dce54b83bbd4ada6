import { formatDurationMs } from "../../core/base/mod.ts";
import { hasRoom, isHanging, takeTurns, type Turn } from "../../scripts/turns/turns.ts";
import { bootHosts, type Host } from "./host.ts";
import type { Laboratory } from "./laboratory.ts";
import type { Debian } from "./machine.ts";
import { play } from "./play.ts";
import { clearExcept, namesIn } from "./stage.ts";
import { type Mode, parseTranscript, type Transcript } from "./transcript.ts";

/** A transcript, to be played in one mode. */
export interface Script {
  readonly name: string;
  readonly mode: Mode;
  readonly transcript: Transcript;
}

/** A script, to be played on hosts of one version of Debian. */
export interface Scenario extends Script {
  readonly debian: Debian;
}

export function idOf({ name, mode, debian }: Scenario): string {
  return `${name} (${mode}, Debian ${debian})`;
}

/** How a scenario ended. `detail` says why it failed, or was skipped. */
export interface Result {
  readonly scenario: Scenario;
  readonly outcome: "passed" | "failed" | "skipped";
  /** How long it was played; 0 where it was not begun. */
  readonly seconds: number;
  readonly detail?: string;
}

/** The end of the time that a run has. */
export interface Limit {
  /** How much is left until the hosts are taken away. */
  leftMs(): number;
  /** What is known of a scenario. */
  turnOf(scenario: Scenario): Turn;
}

export interface PlayOptions {
  /** Root file systems, by the name that `rootKey()` gives them. */
  readonly roots: ReadonlyMap<string, string>;
  /** Leaves the hosts as they are in the end. */
  readonly keep: boolean;
  /** Told each line as it is typed. */
  readonly say?: (line: string) => void;
  readonly limit?: Limit;
}

interface Waiting extends Turn {
  readonly scenario: Scenario;
}

/** How long is waited for a scenario to notice that its hosts are gone. */
const noticeMsMax = 5_000;

const folder = new URL("./scenarios/", import.meta.url);

/** Names what the hosts of a scenario are made of: `Debian 12 with glusterfs-server`. */
export function rootKey({ debian, transcript: { packages } }: Scenario): string {
  return `Debian ${debian}${packages.length > 0 ? ` with ${packages.join(" ")}` : ""}`;
}

/** Returns the names of all scenarios, sorted. */
export function scenarioNames(): string[] {
  return [...Deno.readDirSync(folder)].map(({ name }) => name.replace(/\.txt$/, "")).sort();
}

/**
 * Reads the scenarios whose name has one of `wanted` in it, or all whose hosts are the usual ones (`isAll`: or not);
 * sorted by name, then by mode.
 */
export async function loadScripts(wanted: readonly string[], isAll = false): Promise<Script[]> {
  const scripts: Script[] = [];
  for (const name of scenarioNames()) {
    if (wanted.length > 0 && !wanted.some((each) => name.includes(each))) continue;
    const transcript = await readScenario(name);
    if (wanted.length === 0 && !isAll && transcript.packages.length > 0) continue;
    for (const mode of transcript.modes) scripts.push({ name, mode, transcript });
  }
  return scripts;
}

/**
 * Plays scenarios in as many lanes as there are laboratories, the longest first, and returns the results in the order of
 * the scenarios. `onResult` is told of each as it ends. Where there is a limit, those come first that were played longest
 * ago, and none is begun that does not fit.
 */
export async function playInLanes(
  scenarios: readonly Scenario[],
  laboratories: readonly Laboratory[],
  options: PlayOptions,
  onResult: (result: Result) => void,
): Promise<Result[]> {
  const leftMs = () => options.limit?.leftMs() ?? Infinity;
  const turns = scenarios.map((scenario): Waiting => ({
    scenario,
    ...options.limit?.turnOf(scenario) ?? { at: 0, ms: scenario.transcript.takesMs },
  }));
  const waiting = takeTurns(turns, laboratories.length, leftMs());
  const results = new Map<Scenario, Result>();
  const add = (result: Result) => {
    results.set(result.scenario, result);
    onResult(result);
  };
  await Promise.all(laboratories.map(async (laboratory) => {
    const staged = new Set(namesIn(laboratory.shared));
    for (;;) {
      const next = waiting.findIndex(({ ms }) => hasRoom(ms, leftMs()));
      if (next < 0) return;
      await clearExcept(laboratory.shared, staged);
      add(await playScenario(laboratory, waiting.splice(next, 1)[0], options));
    }
  }));
  for (const { scenario, ms } of turns.filter((each) => !results.has(each.scenario))) {
    const detail = `there was no time left for it: it takes about ${formatDurationMs(ms)}`;
    add({ scenario, outcome: "skipped", seconds: 0, detail });
  }
  return scenarios.flatMap((scenario) => results.get(scenario) ?? []);
}

async function playScenario(
  laboratory: Laboratory,
  { scenario, ...turn }: Waiting,
  options: PlayOptions,
): Promise<Result> {
  const { mode, transcript } = scenario;
  const start = performance.now();
  const lines: string[] = [];
  const say = (line: string) => {
    lines.push(line);
    options.say?.(line);
  };
  const hosts = new Map<string, Host>();
  const playing = (async () => {
    const root = options.roots.get(rootKey(scenario));
    if (root === undefined) throw new Error("The root file system of its hosts could not be made");
    await bootHosts({ ...laboratory, root }, transcript.hosts, hosts, transcript.disk);
    await play(transcript.entries, hosts, mode, say);
  })();
  let outcome: Result["outcome"] = "passed";
  let detail: string | undefined;
  const isOver = await isOverBefore(playing, options.limit?.leftMs()).catch(async (error) => {
    const last = await Promise.all([...hosts.values()].map(lastWords));
    outcome = "failed";
    detail = [...lines, error instanceof Error ? error.message : String(error), ...last].join("\n");
    return true;
  });
  const ranMs = performance.now() - start;
  if (!isOver) {
    outcome = isHanging(ranMs, turn) ? "failed" : "skipped";
    const why = `ended after ${formatDurationMs(ranMs)}: the time was over`;
    detail = outcome === "skipped" ? why : [...lines, `It hangs (${why})`].join("\n");
  }
  if (!options.keep) { for (const host of hosts.values()) await host.destroy(); }
  if (!isOver) await isOverBefore(playing, noticeMsMax).catch(() => {});
  return { scenario, outcome, seconds: (performance.now() - start) / 1000, detail };
}

/** Waits for something for so long, or to its end where no time is given; whether it has ended. Throws what it throws. */
export async function isOverBefore(what: Promise<unknown>, ms?: number): Promise<boolean> {
  if (ms === undefined) return await what.then(() => true);
  let timer: ReturnType<typeof setTimeout> | undefined;
  const late = new Promise<boolean>((resolve) => {
    timer = setTimeout(() => resolve(false), Math.max(0, ms));
  });
  try {
    return await Promise.race([what.then(() => true), late]);
  } finally {
    clearTimeout(timer);
  }
}

/** Returns the end of a host's journal, where the agents of root and alice say what they did. */
async function lastWords(host: Host): Promise<string> {
  const argv = ["journalctl", "--quiet", "--identifier=khutulun", "--lines=15", "--no-hostname"];
  const { stdout } = await host.exec(argv, 10_000).catch(() => ({ stdout: "(no answer)" }));
  return `--- end of the journal of ${host.name}\n${stdout.trimEnd()}`;
}

async function readScenario(name: string): Promise<Transcript> {
  const text = await Deno.readTextFile(new URL(`${name}.txt`, folder));
  try {
    return parseTranscript(text);
  } catch (error) {
    throw new Error(`Scenario "${name}": ${(error as Error).message}`, { cause: error });
  }
}
