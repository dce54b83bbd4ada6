import assert from "node:assert/strict";
import { modelLanguage } from "../../../../tests/support/simulation/simulated_host.ts";
import type { Endpoint } from "../../../ports/mod.ts";
import type { Store } from "../../../store/mod.ts";
import { PluginResolver } from "../packages/plugin_resolver.ts";
import { SnapshotBuilder, type SnapshotParts } from "./snapshots.ts";

Deno.test("make() caches a host's address until the host's endpoint changes", async () => {
  let [address, reads] = ["10.0.0.2", 0];
  let api: Endpoint | undefined;
  const store = {
    host: () => ({
      read: () => {
        reads++;
        return Promise.resolve({ address });
      },
    }),
  } as unknown as Store;
  const membership = { api: () => api, liveness: () => "alive" as const };
  const snapshots = new SnapshotBuilder(
    store,
    modelLanguage,
    membership,
    "home",
  );
  const parts = {
    ref: { namespace: "default", service: "shop" },
    clout: { vertexes: new Map() },
    instances: [{ id: "web-0", host: "bravo" }],
    attributes: new Map(),
    owned: new Map(),
    resolver: new PluginResolver([]),
    artifacts: new Map(),
  } as unknown as SnapshotParts;
  const find = async () => (await snapshots.make(parts)).addresses.get("bravo");
  await assert.rejects(find, /features are not installed/);
  snapshots.install([]);
  api = { host: address, port: 7947 };
  assert.deepEqual([await find(), await find(), reads], ["10.0.0.2", "10.0.0.2", 1]);
  address = "10.0.0.99";
  assert.equal(await find(), "10.0.0.2", "nobody has said so yet");
  api = { host: address, port: 7947 };
  assert.deepEqual([await find(), await find(), reads], ["10.0.0.99", "10.0.0.99", 2]);
});
