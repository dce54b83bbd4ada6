import assert from "node:assert/strict";
import { MemoryState, problemCodeOf } from "../../../tests/support/simulation/memory_store.ts";
import { FileError, type Files } from "../../ports/mod.ts";
import { Layout } from "../files/layout.ts";
import { openStore } from "../shared/open_store.ts";
import type { Store } from "../store.ts";

const ref = { namespace: "default", service: "shop" };

/** Opens the store, then simulates an unmount `afterMs` later by replacing the directory's content with `below`. */
async function unmounted(below: Readonly<Record<string, string>>, afterMs = 1_000) {
  const state = await MemoryState.seeded();
  const store = await state.clock.run(openStore(state.life().options));
  await state.clock.run(store.beat("a", 0));
  await state.clock.advance(afterMs);
  state.disk.rename("/state", "/elsewhere");
  state.disk.makeDirectory("/state/hosts/a", 0o755, true);
  for (const [path, text] of Object.entries(below)) {
    state.disk.writeNew(path, new TextEncoder().encode(text), 0o644);
  }
  return { state, store };
}

const otherCluster = { "/state/cluster.yaml": "id: c2\nname: other\n" };

const belows = { "bare": {}, "another cluster's": otherCluster };
type Write = (store: Store) => Promise<unknown>;
const writes: readonly Write[] = [
  (store) => store.beat("a", 1),
  (store) => store.beat("b", 1),
  (store) => store.observed(ref, "a").write({ acted: 1, items: [], removed: [] }),
  (store) => store.wanted("a").write({ labels: {}, cordoned: false, drained: false }, 0),
  (store) => store.listeners("a").write({ listeners: [] }),
  (store) => store.events.append({ type: "ready", message: "it is" }),
  (store) => store.removeHost("a"),
];

for (const [what, below] of Object.entries(belows)) {
  Deno.test(`a store writes no file if its directory has become ${what}`, async () => {
    const { state, store } = await unmounted(below);
    for (const write of writes) {
      const code = await state.clock.run(problemCodeOf(write(store)));
      assert.equal(code, "STATE_UNREACHABLE", String(write));
    }
    assert.deepEqual(state.disk.texts("/state"), below);
    assert.deepEqual(state.disk.list("/state/hosts"), ["a"]);
  });
}

Deno.test("a write just after an unmount leaves no file in the mount point", async () => {
  for (const write of writes) {
    const { state, store } = await unmounted({}, 1);
    const code = await state.clock.run(problemCodeOf(write(store)));
    assert.equal(code, "STATE_UNREACHABLE", String(write));
    assert.deepEqual(state.disk.texts("/state"), {}, String(write));
  }
});

Deno.test("an unmounted store fails instead of reporting missing documents, and recovers after a remount", async () => {
  const { state, store } = await unmounted({});
  const looks = [
    () => store.cluster(),
    () => store.services(),
    () => store.graph(ref).listed(),
    () => store.heartbeat("b"),
    () => store.host("b").read(),
  ];
  for (const look of looks) {
    const code = await state.clock.run(problemCodeOf(look()));
    assert.equal(code, "STATE_UNREACHABLE", String(look));
  }
  state.disk.rename("/state", "/below");
  state.disk.rename("/elsewhere", "/state");
  await state.clock.run(store.beat("a", 2));
  assert.deepEqual(await state.clock.run(store.services()), []);
});

Deno.test("an unmounted store fails instead of listing no services, even if the mount point has empty directories", async () => {
  const { state, store } = await unmounted({});
  state.disk.makeDirectory(new Layout("/state").services("default"), 0o755, true);
  assert.equal(await state.clock.run(problemCodeOf(store.services())), "STATE_UNREACHABLE");
});

Deno.test("a damaged cluster.yaml does not stop heartbeats", async () => {
  const state = await MemoryState.seeded();
  const store = await state.clock.run(openStore(state.life().options));
  await state.clock.advance(1_000);
  state.disk.append("/state/cluster.yaml", new TextEncoder().encode("\n: ["), 0o644, true);
  await state.clock.run(store.beat("a", 1));
});

Deno.test("a file that another host removed reads as missing, although its handle is stale for a second", async () => {
  const state = await MemoryState.seeded();
  const { options } = state.life();
  let staleUntilMs = 0;
  const files = new Proxy(options.files, {
    get: (real, operation: keyof Files) =>
      real[operation] &&
      ((path: string, ...others: unknown[]) =>
        String(path).includes("/shop/") && state.clock.monotonicMs() < staleUntilMs
          ? Promise.reject(new FileError("ESTALE", operation, path))
          : Reflect.apply(real[operation]!, real, [path, ...others])),
  });
  const store = await state.clock.run(openStore({ ...options, files }));

  staleUntilMs = state.clock.monotonicMs() + 1_000;
  assert.equal(await state.clock.run(store.observed(ref, "b").read()), undefined);
  staleUntilMs = state.clock.monotonicMs() + 1_000;
  assert.equal(await state.clock.run(store.graph(ref).newest()), undefined);
  staleUntilMs = Infinity;
  assert.equal(await state.clock.run(problemCodeOf(store.observed(ref, "b").read())), "STATE_IO");
});

Deno.test("a read fails immediately if the whole file system is stale", async () => {
  const state = await MemoryState.seeded();
  const rules = [{ subject: /^\/state/, skip: 20, fault: { fail: "ESTALE" as const } }];
  const store = await state.clock.run(openStore(state.life({ rules }).options));
  const read = () => state.clock.run(problemCodeOf(store.observed(ref, "b").read()));
  for (let count = 0; count < 20; count++) await read();
  const beganMs = state.clock.monotonicMs();
  assert.equal(await read(), "STATE_IO");
  assert.equal(state.clock.monotonicMs(), beganMs);
});
