import assert from "node:assert/strict";
import { MemoryState } from "../../../../../tests/support/simulation/memory_store.ts";
import { fail } from "../../../../base/mod.ts";
import { RecordingLogger } from "../../../../sim/mod.ts";
import { changeDocument, openStore } from "../../../../store/mod.ts";
import { failureKey } from "./certificate_controller.ts";
import { type CertificateNode, keyName, siteCertificate } from "./renewal.ts";
import { SiteCertificates } from "./site_certificates.ts";

const ref = { namespace: "default", service: "front" };
const target: CertificateNode = { ref, node: "tls", wish: { names: [], forSites: true } };

async function setUp() {
  const state = await MemoryState.seeded();
  const store = await state.clock.run(openStore(state.life().options));
  const world = { nowMs: 0, read: [] as string[], pending: "", unreadable: "" };
  const context = { store, logger: new RecordingLogger(), clock: { nowMs: () => world.nowMs } };
  const certificates = new SiteCertificates(context as never, {
    isPending: ({ site }) => site === world.pending,
    current({ site = "" }) {
      world.read.push(site);
      if (site === world.unreadable) fail("TRUST_CONNECTION", { what: "Cannot decrypt the key" });
      const dueMs = world.nowMs + 1_000;
      return Promise.resolve({ certificate: site, issuers: "", key: "", renewals: 0, dueMs });
    },
  });
  const run = <T>(work: Promise<T>) => state.clock.run(work);
  /** Returns the names that were read, and the names that have a certificate. */
  const pass = async (...names: string[]) => {
    const found = await run(certificates.current(target, names));
    return { read: world.read.splice(0).sort(), found: [...found.keys()] };
  };
  return { certificates, pass, run, store, world };
}

Deno.test("SiteCertificates reads a certificate again only if it has changed or is due", async () => {
  const { pass, run, store, world } = await setUp();
  assert.deepEqual((await pass("a", "b")).read, ["a", "b"]);
  assert.deepEqual(await pass("a", "b", "c"), { read: ["c"], found: ["a", "b", "c"] });
  const key = store.maintenance.key(keyName(ref, siteCertificate(target, "b").wish));
  for (const _generation of [1, 2]) {
    await run(changeDocument(key, () => ({ sealed: {}, to: {} })));
    assert.deepEqual((await pass("a", "b", "c")).read, ["b"]);
  }
  Object.assign(world, { nowMs: 1_000, pending: "c" });
  assert.deepEqual((await pass("a", "b", "c")).read, ["a", "b"]);
});

Deno.test("an unreadable certificate of a site blocks no other site, and is retried", async () => {
  const { pass, world } = await setUp();
  world.unreadable = "a";
  assert.deepEqual((await pass("a", "b")).found, ["b"]);
  world.unreadable = "";
  assert.deepEqual(await pass("a", "b"), { read: ["a"], found: ["a", "b"] });
});

Deno.test("a new front waits until its host can decrypt the key of each site", async () => {
  const { certificates, run, world } = await setUp();
  const start = () => run(certificates.current(target, ["a", "b"], true));
  world.unreadable = "a";
  await assert.rejects(start(), /Cannot decrypt the key/);
  world.unreadable = "";
  assert.deepEqual([...(await start()).keys()], ["a", "b"]);
});

Deno.test("the failed order of a removed site stops alerting, and other failures remain", async () => {
  const { pass, run, store } = await setUp();
  const kept = [{ ...target, site: "a" }, { ...target, node: "tls2", site: "b" }].map(failureKey);
  const failure = { kind: "certificate", title: "", why: "", since: "" } as const;
  const all = [...kept, failureKey({ ...target, site: "b" })].map((key) => [key, failure]);
  await run(
    changeDocument(store.maintenance.failures(), () => ({ failures: Object.fromEntries(all) })),
  );
  await pass("a");
  const { failures } = (await run(store.maintenance.failures().newest()))!.spec;
  assert.deepEqual(Object.keys(failures).sort(), kept.sort());
});
