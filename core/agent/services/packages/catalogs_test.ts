import assert from "node:assert/strict";
import { MemoryState } from "../../../../tests/support/simulation/memory_store.ts";
import { modelPackages } from "../../../../tests/support/plugins/model_plugins.ts";
import { openStore, type Store } from "../../../store/mod.ts";
import { PluginCatalog } from "./plugin_catalog.ts";
import { ProfileCatalog } from "./profiles.ts";

function filesOf(texts: Record<string, string>) {
  return new Map(
    Object.entries(texts).map(([path, text]) => [
      path,
      { bytes: new TextEncoder().encode(text), executable: false },
    ]),
  );
}

Deno.test("a template uses the most recently registered profile, even if that is an older version", async () => {
  const state = await MemoryState.seeded();
  await state.clock.run((async () => {
    const store = await openStore(state.life().options);
    const profiles = new ProfileCatalog(store);
    const where = { namespace: "common", kind: "profile", name: "our:1" } as const;
    for (const text of ["a", "b", "a", "c", "b"]) {
      await store.packages.put(where, filesOf({ "profile.yaml": text }), {});
      const [{ files }] = await profiles.of("default");
      assert.equal(new TextDecoder().decode(files.get("profile.yaml")!.bytes), text);
    }
  })());
});

const tcp = { namespace: "common", kind: "plugin", name: "tcp" } as const;

/** Runs a test with a store, and a function that registers a plugin version and returns its digest. */
async function withPlugin(test: (store: Store, put: Put) => Promise<void>) {
  const state = await MemoryState.seeded();
  await state.clock.run((async () => {
    const store = await openStore(state.life().options);
    const manifest = new TextDecoder().decode(modelPackages.get("tcp")!.get("plugin.yaml"));
    await test(store, async (version, by) => {
      const texts = { "plugin.yaml": manifest.replace("0.1.0", version), "plugin.wasm": "" };
      return (await store.packages.put(tcp, filesOf(texts), {}, by)).digest;
    });
  })());
}

type Put = (version: string, by: "agent" | "person") => Promise<string>;

async function versionFor(catalog: PluginCatalog, digest: string) {
  return (await catalog.resolve("tcp", digest)).manifest.version;
}

Deno.test("a service uses the most recently registered plugin, even if that is an older version", () =>
  withPlugin(async (store, put) => {
    const catalog = new PluginCatalog(store);
    for (const version of ["1.0.0", "2.0.0", "1.0.0", "3.0.0", "2.0.0"]) {
      await put(version, "person");
      const [found] = (await catalog.current("default")).all;
      assert.equal(found.manifest.version, version);
    }
  }));

Deno.test("a newly started agent uses the upgraded version of a pinned built-in plugin", () =>
  withPlugin(async (store, put) => {
    const first = await put("1.0.0", "agent");
    const second = await put("2.0.0", "agent");
    assert.equal(await versionFor(new PluginCatalog(store), first), "2.0.0");
    const [pinned] = (await new PluginCatalog(store).pinned("default", { tcp: first })).all;
    assert.deepEqual([pinned.manifest.version, pinned.digest], ["2.0.0", first]);
    assert.equal(await new PluginCatalog(store).effectiveDigest(first), second);
  }));

Deno.test("the read that finds an upgraded plugin reports the upgrade at once, and only once", () =>
  withPlugin(async (store, put) => {
    await put("1.0.0", "agent");
    let upgrades = 0;
    const catalog = new PluginCatalog(store, undefined, () => upgrades++);
    await catalog.refresh();
    await put("2.0.0", "agent");
    await catalog.current("default");
    assert.equal(upgrades, 1);
    await catalog.refresh();
    assert.equal(upgrades, 1);
  }));

Deno.test("a slow, stale read of the plugins does not undo an upgrade", () =>
  withPlugin(async (store, put) => {
    const first = await put("1.0.0", "agent");
    const catalog = new PluginCatalog(store);
    const { packages } = store;
    const currents = packages.currents.bind(packages);
    const late = Promise.withResolvers<void>();
    const before = await currents("common", "plugin");
    packages.currents = () => late.promise.then(() => before);
    const slow = catalog.refresh();
    packages.currents = currents;
    await put("2.0.0", "agent");
    await catalog.refresh();
    assert.equal(await versionFor(catalog, first), "2.0.0");
    late.resolve();
    await slow;
    assert.equal(await versionFor(catalog, first), "2.0.0");
  }));

Deno.test("a service keeps the upgraded built-in plugin when a user registers a plugin of the same name", () =>
  withPlugin(async (store, put) => {
    const first = await put("1.0.0", "agent");
    const second = await put("2.0.0", "agent");
    await put("3.0.0", "agent");
    const own = await put("7.0.0", "person");
    await put("8.0.0", "person");
    const catalog = new PluginCatalog(store);
    assert.equal(await versionFor(catalog, first), "3.0.0");
    assert.equal(await versionFor(catalog, own), "7.0.0");
    const [next] = (await catalog.current("default", { tcp: first })).all;
    assert.equal(next.manifest.version, "8.0.0", "its next deploy has the person's");
    // A user who registers an earlier version again gets exactly that version.
    await put("1.0.0", "person");
    await catalog.refresh();
    assert.equal(await versionFor(catalog, first), "1.0.0");
    assert.equal(await versionFor(catalog, second), "3.0.0");
  }));
