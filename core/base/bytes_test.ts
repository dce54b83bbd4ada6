import { deepEqual } from "node:assert/strict";
import { formatBytes } from "./bytes.ts";

Deno.test("formatBytes() chooses the unit that gives the shortest number", () => {
  const bytes = [0, 1, 999, 1_000, 1_234, 9_949, 9_950, 999_499, 999_500, 1.2e9, 3.4e13, 5e18];
  deepEqual(bytes.map(formatBytes), [
    "0 bytes",
    "1 byte",
    "999 bytes",
    "1.0 kB",
    "1.2 kB",
    "9.9 kB",
    "10 kB",
    "999 kB",
    "1.0 MB",
    "1.2 GB",
    "34 TB",
    "5000 PB",
  ]);
});
