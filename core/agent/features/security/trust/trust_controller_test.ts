import { deepEqual } from "node:assert/strict";
import { trustController } from "./trust_controller.ts";

/** Returns the seconds at which keys are synced while the membership keeps changing. */
async function syncTimes(isAway: (second: number) => boolean, hosts = 3) {
  let [second, onChange] = [0, () => {}];
  const context = {
    clock: { monotonicMs: () => second * 1_000 },
    membership: {
      list: () => Array(hosts),
      away: () => isAway(second) ? ["h2"] : [],
      onChange: (listener: () => void) => onChange = listener,
    },
  };
  const synced: number[] = [];
  const controller = trustController(
    context as unknown as Parameters<typeof trustController>[0],
    ({ syncsKeys }) => Promise.resolve(void (syncsKeys && synced.push(second))),
  );
  for (const trigger of controller.triggers!) trigger(() => {});
  for (; second < 90; second += 2) {
    onChange();
    await controller.reconcile(undefined, new AbortController().signal);
  }
  return synced;
}

Deno.test("key syncs back off while hosts join, and start again when a host dies or returns", async () => {
  const synced = await syncTimes((second) => second >= 70 && second < 80);
  deepEqual(synced, [0, 2, 6, 14, 30, 62, 70, 72, 76, 80, 82, 86]);
});

Deno.test("membership changes add no key syncs in a large cluster", async () => {
  deepEqual(await syncTimes((second) => second % 4 === 2, 100), [0, 60]);
});
