import assert from "node:assert/strict";
import { walkFiles } from "../lib/walk_files.ts";
import { readsWallTime, wallTimeUses } from "./wall_time.ts";

const root = new URL("../..", import.meta.url).pathname;
const folders = ["core", "main.ts", "plugin-pdk", "plugins-wasm"];

Deno.test("every file that reads the wall clock is listed with a reason in scripts/checks/wall_time.ts", () => {
  const found: string[] = [];
  for (const path of walkFiles(root, folders, ".ts")) {
    // The simulator implements its own clocks.
    if (path.endsWith("_test.ts") || path.startsWith("core/sim/")) continue;
    if (readsWallTime(Deno.readTextFileSync(root + path))) found.push(path);
  }
  const named = wallTimeUses.flatMap(({ files }) => files);
  const without = (all: string[], some: string[]) => all.filter((each) => !some.includes(each));
  assert.deepEqual(
    without(found, named),
    [],
    "these files read the wall clock: use a monotonic clock, or list them with a reason",
  );
  assert.deepEqual(
    without(named, found),
    [],
    "these files are listed, but do not read the wall clock",
  );
});

Deno.test("readsWallTime() detects wall clocks and dates, and ignores monotonic clocks", () => {
  const wall = ["clock.nowMs()", "nowMs = Date.now", "Date.parse(at)", "info.modifiedMs"];
  for (const text of [...wall, `get("ActiveEnterTimestamp")`, "`--since=@${s}`"]) {
    assert.equal(readsWallTime(text), true, text);
  }
  const other = ["clock.monotonicMs()", "// Date.now()", "new Date(atMs)", "readTimestamp(text)"];
  for (const text of [...other, `time("ActiveEnterTimestampMonotonic")`]) {
    assert.equal(readsWallTime(text), false, text);
  }
});
