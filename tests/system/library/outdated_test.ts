import assert from "node:assert/strict";
import { outdatedLibrary } from "../../../core/agent/features/status/inspect/outdated_library.ts";
import { isScript } from "../../../core/cli/files/library.ts";
import { readLibrary } from "../../../core/platform/embedded/mod.ts";
import { packageDigest } from "../../../core/store/mod.ts";
import { must } from "../../lab/command.ts";
import { releasedCommits } from "../../lab/released.ts";
import { testWith } from "../../support/needs.ts";
import { RealAgent } from "../../support/system/real_agent.ts";

const checkout = new URL("../../../", import.meta.url);

/** Returns the name of each library template below `root`, by package digest. */
async function templatesIn(root) {
  const entries = [...await readLibrary(root)].map(([name, files]) => {
    const packed = [...files].map((
      [path, bytes],
    ) => [path, { bytes, executable: isScript(bytes) }]);
    return [packageDigest(new Map(packed)), `library/${name}`];
  });
  return Object.fromEntries(entries);
}

async function extractLibrary(commit, folder) {
  await Deno.mkdir(folder);
  const script = 'git -C "$0" archive "$1" library | tar -x -C "$2"';
  await must(["sh", "-ec", script, checkout.pathname, commit, folder]);
  return new URL(`file://${folder}/`);
}

/** The first two releases have no library. */
const commits = releasedCommits.slice(2);

testWith(
  ["releasedCommit"],
  "the table of outdated templates lists exactly the released ones that have changed",
  () =>
    RealAgent.with(async ({ directory }) => {
      const expected = {};
      for (const commit of commits) {
        Object.assign(
          expected,
          await templatesIn(await extractLibrary(commit, `${directory}/${commit}`)),
        );
      }
      for (const digest of Object.keys(await templatesIn(checkout))) delete expected[digest];
      assert.deepEqual(outdatedLibrary, expected, `The table must be ${JSON.stringify(expected)}`);
    }),
);
