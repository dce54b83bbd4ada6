/** Kills the agent at the fault points of a deploy, a change and a delete, and repeats the command with a new agent. */
import assert from "node:assert/strict";
import { IncludedPluginsHost } from "../support/simulation/included_plugins_host.ts";
import {
  checkCrashRecovery,
  countEffects,
  type CrashPoint,
  stages,
} from "../support/simulation/service_lifecycle.ts";
import { testSize } from "../support/test_size.ts";

const stride = testSize({ sample: 13, full: 1 });

const crashes: Pick<CrashPoint, "moment" | "isRetriedAtOnce">[] = [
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

for (const stage of stages) {
  Deno.test(`a ${stage} completes after the agent is killed at any fault point`, async () => {
    const count = await countEffects(stage);
    assert.ok(count > 30, `a ${stage} has only ${count} fault points`);
    for (let effect = 1; effect <= count; effect += stride) {
      for (const crash of testSize({ sample: [crashAt(effect)], full: crashes })) {
        await checkCrashRecovery({ stage, effect, ...crash });
      }
    }
  });

  Deno.test(`a ${stage} completes after the agent is killed, with the included plugins and systemd`, async () => {
    await IncludedPluginsHost.with(async (seeded) => {
      const count = await countEffects(stage, seeded);
      for (let effect = 1; effect <= count; effect += stride) {
        await checkCrashRecovery({ stage, effect, ...crashAt(effect) }, seeded);
      }
    });
  });
}
