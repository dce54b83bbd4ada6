/** The scenario catalog: expands each transcript in `scenarios/` by mode, version of Debian and released commit. */
import { type Debian, debians } from "./machine.ts";
import { parsePage } from "./page.ts";
import { releasedCommits, releasedNeed, releaseName } from "./released.ts";
import { type Entry, type Mode, parseTranscript, type Transcript } from "./transcript.ts";

/** The fields that identify a scenario. */
export interface ScenarioKey {
  readonly name: string;
  readonly mode: Mode;
  readonly debian: Debian;
  /** For an upgrade scenario, the `releaseName()` of the commit that the upgrade starts from. */
  readonly release?: string;
}

export interface Scenario extends ScenarioKey {
  readonly transcript: Transcript;
}

export interface Result {
  readonly scenario: Scenario;
  readonly outcome: "passed" | "failed";
  /** 0 if the scenario failed before its hosts were booted. */
  readonly seconds: number;
  /** The reason for a failure. */
  readonly detail?: string;
}

const folder = new URL("./scenarios/", import.meta.url);

/** Returns a unique and stable name, such as `boot (user, Debian 13)`. */
export function idOf({ name, mode, debian, release }: ScenarioKey): string {
  return `${name} (${mode}, Debian ${debian}${release ? `, from ${release}` : ""})`;
}

/** Returns the names of all transcripts, sorted. */
export function scenarioNames(): string[] {
  return [...Deno.readDirSync(folder)].map(({ name }) => name.replace(/\.txt$/, "")).sort();
}

/** Returns every scenario in every mode on every version of Debian that it supports, sorted by name. */
export async function allScenarios(): Promise<Scenario[]> {
  const scenarios: Scenario[] = [];
  for (const name of scenarioNames()) {
    const transcript = await readTranscript(name);
    const supported = debians.filter((each) => Number(each) >= Number(transcript.debian ?? 0));
    const origins = transcript.releases.length > 0
      ? transcript.releases
      : releasedCommits.map(releaseName);
    const releases = transcript.needs.includes(releasedNeed) ? origins : [undefined];
    for (const mode of transcript.modes) {
      for (const debian of supported) {
        for (const release of releases) scenarios.push({ name, mode, debian, release, transcript });
      }
    }
  }
  return scenarios;
}

/** Returns the names of the files that must be staged in `/mnt/lab` for a scenario. */
export function needsOf({ transcript, release }: Scenario): string[] {
  return transcript.needs.map((need) => need === releasedNeed ? `${need}-${release}` : need);
}

async function readTranscript(name: string): Promise<Transcript> {
  const text = await Deno.readTextFile(new URL(`${name}.txt`, folder));
  try {
    return parseTranscript(text, readPage);
  } catch (error) {
    throw new Error(`Scenario "${name}": ${(error as Error).message}`, { cause: error });
  }
}

function readPage(page: string): Entry[] {
  try {
    return parsePage(page, Deno.readTextFileSync(new URL(`../../${page}`, import.meta.url)));
  } catch (error) {
    throw new Error(`${page}: ${(error as Error).message}`, { cause: error });
  }
}
