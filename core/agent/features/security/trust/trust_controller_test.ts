import { deepEqual } from "node:assert/strict";
import { trustController } from "./trust_controller.ts";

Deno.test("key syncs back off while hosts join, and start again when a host dies or returns", async () => {
  let [second, onChange] = [0, () => {}];
  const context = {
    clock: { monotonicMs: () => second * 1_000 },
    membership: {
      away: () => second >= 70 && second < 80 ? ["h2"] : [],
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
  deepEqual(synced, [0, 2, 6, 14, 30, 62, 70, 72, 76, 80, 82, 86]);
});
