/**
 * Runs the external TOSCA corpus: files outside this repository, each with the verdict that a TOSCA 2.0 processor
 * should give.
 */
import { formatProblem, hasErrors, type Problem } from "../../../core/base/mod.ts";
import { findProfiles, type ProfileSource, validate } from "../../../core/tosca/mod.ts";
import { corpusPath } from "../../support/needs.ts";
import { folderFiles, readTree } from "../../tosca/files.ts";
import { type SourceService, textsOf } from "../../tosca/source_services.ts";

/** A row of the corpus's index. */
export interface CorpusRow {
  readonly path: string;
  readonly set: string;
  readonly expected: "valid" | "INVALID" | "other";
  readonly notes: string;
  readonly isDoubtful: boolean;
}

export interface CorpusResult {
  readonly row: CorpusRow;
  readonly found: "valid" | "INVALID";
  readonly problems: readonly Problem[];
}

/** Returns the rows of the index. */
export async function readIndex(): Promise<CorpusRow[]> {
  const text = await Deno.readTextFile(`${corpusPath()}/index.tsv`);
  return text.trim().split("\n").map((line) => {
    const [path, set, verdict, , notes = ""] = line.split("\t");
    const expected = verdict === "valid" || verdict.startsWith("valid (")
      ? "valid"
      : verdict.startsWith("INVALID")
      ? "INVALID"
      : "other";
    const isDoubtful = /doubtful|1\.3 file, skip/.test(notes);
    return { path, set, expected, notes, isDoubtful };
  });
}

const profilesOfFolders = new Map<string, ProfileSource[]>();

/**
 * Returns the profiles available to a row: those in the corpus's `tc-profiles` and, for `tc-tests`, those in the row's
 * own folder.
 */
export async function profilesFor(row: CorpusRow): Promise<ProfileSource[]> {
  const root = corpusPath();
  const folders = row.set === "tc-tests"
    ? [`${root}/${row.path.split("/").slice(0, -1).join("/")}`, `${root}/tc-profiles`]
    : [`${root}/tc-profiles`];
  const found: ProfileSource[] = [];
  for (const folder of folders) {
    let known = profilesOfFolders.get(folder);
    if (!known) {
      known = findProfiles(await readTree(folder), { prefix: `${folder.slice(root.length + 1)}/` });
      known.sort((a, b) =>
        Number(b.entry.includes("profile.y")) - Number(a.entry.includes("profile.y"))
      );
      profilesOfFolders.set(folder, known);
    }
    found.push(...known);
  }
  return found;
}

/** Validates one row's file. */
export async function runRow(row: CorpusRow): Promise<CorpusResult> {
  const at = row.path.lastIndexOf("/");
  const folder = `${corpusPath()}/${row.path.slice(0, at)}`;
  const { problems } = await validate({
    files: folderFiles(folder),
    entry: row.path.slice(at + 1),
    profiles: await profilesFor(row),
  });
  return { row, found: hasErrors(problems) ? "INVALID" : "valid", problems };
}

/** Returns the short, valid service templates of the corpus. */
export async function corpusServices(): Promise<SourceService[]> {
  const found: SourceService[] = [];
  for (const row of await readIndex()) {
    if (row.expected !== "valid" || row.isDoubtful || !/^(tc-tests|tour|behaviour)/.test(row.set)) {
      continue;
    }
    const at = row.path.lastIndexOf("/");
    const files = await textsOf(`${corpusPath()}/${row.path.slice(0, at)}`);
    const entry = row.path.slice(at + 1);
    if (files.has(entry)) {
      found.push({ title: row.path, files, entry, profiles: await profilesFor(row) });
    }
  }
  return found;
}

/** Prints a summary table with one line per test set. */
export function printTable(results: readonly CorpusResult[]): void {
  const sets = [...new Set(results.map(({ row }) => row.set))];
  console.log("set                rows  as expected  doubtful  wrong");
  for (const set of sets) {
    const rows = results.filter(({ row }) => row.set === set);
    const judged = rows.filter(({ row }) => row.expected !== "other" && !row.isDoubtful);
    const right = judged.filter((each) => each.found === each.row.expected);
    const cells = [
      rows.length,
      right.length,
      rows.length - judged.length,
      judged.length - right.length,
    ];
    console.log(
      `${set.padEnd(18)} ${cells.map((each) => String(each).padStart(5)).join("      ")}`,
    );
  }
}

if (import.meta.main) {
  const [filter] = Deno.args;
  const rows = (await readIndex()).filter((row) => !filter || row.path.includes(filter));
  const results: CorpusResult[] = [];
  for (const row of rows) {
    if (!/\.ya?ml$/.test(row.path)) continue;
    let result: CorpusResult;
    try {
      result = await runRow(row);
    } catch (error) {
      console.log(`CRASH ${row.path}: ${(error as Error).stack}`);
      continue;
    }
    results.push(result);
    const isWrong = row.expected !== "other" && result.found !== row.expected;
    if (!isWrong && !filter) continue;
    console.log(
      `${row.path}: expected ${row.expected}, found ${result.found}${
        row.isDoubtful ? " (doubtful)" : ""
      }; ${row.notes}`,
    );
    for (const each of result.problems.slice(0, 6)) console.log(formatProblem(each));
  }
  printTable(results);
}
