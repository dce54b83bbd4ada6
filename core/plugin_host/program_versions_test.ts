import { equal } from "node:assert/strict";
import { withCachedVersions } from "./program_versions.ts";

Deno.test("a version is queried again after a failure or an upgrade, and always for a script", async () => {
  const info = { inode: 1, modifiedMs: 1, sizeBytes: 50e6 };
  let count = 0;
  const run = withCachedVersions({
    which: () => "/bin/podman",
    run: () => ({ exit: count++ === 0 ? 1 : 0 }),
  }, { stat: () => info });
  const countAfter = async (word) => {
    for (let round = 0; round < 3; round++) await run({ argv: ["podman", word] });
    return count;
  };
  equal(await countAfter("--version"), 2);
  info.inode++;
  equal(await countAfter("--version"), 3);
  equal(await countAfter("ps"), 6);
  info.sizeBytes = 100;
  equal(await countAfter("--version"), 9);
});
