/** Kills the agent at the fault points of a deploy, a change and a delete, and repeats the command with a new agent. */
import assert from "node:assert/strict";
import { IncludedPluginsHost } from "../support/included_plugins_host.ts";
import { countEffects, type Cut, story, surviveCut } from "../support/service_story.ts";
import { testSize } from "../support/test_size.ts";

const stride = testSize({ sample: 9, full: 1 });

const crashes: Pick<Cut, "moment" | "isRetriedAtOnce">[] = [
  { moment: "before", isRetriedAtOnce: false },
  { moment: "torn", isRetriedAtOnce: true },
  { moment: "after", isRetriedAtOnce: false },
  { moment: "power", isRetriedAtOnce: false },
  { moment: "before", isRetriedAtOnce: true },
  { moment: "torn", isRetriedAtOnce: false },
  { moment: "after", isRetriedAtOnce: true },
];

/** Cycles through the kinds of crash. */
function crashAt(effect: number) {
  return crashes[Math.floor(effect / stride) % crashes.length];
}

for (const chapter of story) {
  Deno.test(`a ${chapter} completes after the agent is killed at any fault point`, async () => {
    const count = await countEffects(chapter);
    assert.ok(count > 30, `a ${chapter} has only ${count} fault points`);
    for (let effect = 1; effect <= count; effect += stride) {
      for (const crash of testSize({ sample: [crashAt(effect)], full: crashes })) {
        await surviveCut({ chapter, effect, ...crash });
      }
    }
  });

  Deno.test(`a ${chapter} completes after the agent is killed, with the included plugins and systemd`, async () => {
    await IncludedPluginsHost.with(async (seeded) => {
      const count = await countEffects(chapter, seeded);
      for (let effect = 1; effect <= count; effect += stride) {
        await surviveCut({ chapter, effect, ...crashAt(effect) }, seeded);
      }
    });
  });
}
