import { deepEqual } from "node:assert/strict";
import { trustController } from "./trust_controller.ts";

function createHost(hosts: number, isAway = (_second: number) => false) {
  const host = { second: 0, synced: [] as number[], onChange: () => {} };
  const context = {
    clock: { monotonicMs: () => host.second * 1_000 },
    membership: {
      list: () => Array(hosts),
      away: () => isAway(host.second) ? ["h2"] : [],
      onChange: (listener: () => void) => host.onChange = listener,
    },
  };
  const controller = trustController(
    context as unknown as Parameters<typeof trustController>[0],
    ({ syncsKeys }) => Promise.resolve(void (syncsKeys && host.synced.push(host.second))),
  );
  for (const trigger of controller.triggers!) trigger(() => {});
  return { host, reconcile: () => controller.reconcile(undefined, new AbortController().signal) };
}

/** Returns the seconds at which keys are synced while the membership keeps changing. */
async function syncTimes(isAway: (second: number) => boolean, hosts = 3) {
  const { host, reconcile } = createHost(hosts, isAway);
  for (; host.second < 90; host.second += 2) {
    host.onChange();
    await reconcile();
  }
  return host.synced;
}

Deno.test("key syncs back off while hosts join, and start again when a host dies or returns", async () => {
  const synced = await syncTimes((second) => second >= 70 && second < 80);
  deepEqual(synced, [0, 2, 6, 14, 30, 62, 70, 72, 76, 80, 82, 86]);
});

Deno.test("membership changes add no key syncs in a large cluster", async () => {
  deepEqual(await syncTimes((second) => second % 4 === 2, 100), [0, 60]);
});

Deno.test("hosts that see the same membership change keep syncing at different times", async () => {
  for (const start of [0, 7]) {
    const { host, reconcile } = createHost(100);
    host.second = start;
    await reconcile();
    host.second = 10;
    host.onChange();
    while (host.second < 150) host.second += (await reconcile() as { ms: number }).ms / 1_000;
    deepEqual(host.synced, [start, start + 60, start + 120]);
  }
});
