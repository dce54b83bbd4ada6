/** Assigns each test file to a tier by its folder. `docs/design/testing.md` describes the tiers. */
import { walkFiles } from "../lib/walk_files.ts";

export type Tier = "fast" | "simulation" | "system" | "release";

export const root: string = new URL("../..", import.meta.url).pathname;

/** The fast tier ends with this file, which runs a real agent. */
export const smokeTest = "tests/smoke_test.ts";

const testFolders = ["core", "dashboard", "scripts", "tests"];

/** Returns the tier of a test file, given relative to the root. */
export function tierOf(path: string): Tier {
  if (path.startsWith("tests/sim/") || path.startsWith("tests/agent/")) return "simulation";
  if (path.startsWith("tests/system/")) return "system";
  return path.startsWith("tests/release/") ? "release" : "fast";
}

/** Returns the test files in the given files and folders, sorted and relative to the root. */
export function testFilesIn(paths: readonly string[]): string[] {
  const starts = paths.flatMap((path) => path === "" ? testFolders : [path]);
  return [...new Set(walkFiles(root, starts, "_test.ts"))].sort();
}

export function testFilesOf(tier: Tier): string[] {
  return testFilesIn(testFolders).filter((path) => tierOf(path) === tier);
}

/** Returns the files of other tiers that the release tier repeats at full size (`tests/support/test_size.ts`). */
export function scalableTestFiles(): string[] {
  return testFilesIn(testFolders).filter((path) =>
    tierOf(path) !== "release" &&
    /^import .*\/test_size\.ts";$/m.test(Deno.readTextFileSync(`${root}${path}`))
  );
}
