import assert from "node:assert/strict";
import { MemoryState } from "../../../tests/support/simulation/memory_store.ts";
import type { AuditEntry } from "../schemas/logs.ts";
import { openStore } from "../shared/open_store.ts";

function entryAt(second: number, parts: Partial<AuditEntry> = {}): AuditEntry {
  const at = new Date(second * 1_000).toISOString();
  const rest = { from: "socket", what: `request-${second}`, outcome: "done" } as const;
  return { at, host: "a", who: "admin:root", ...rest, ...parts };
}

const refused = { who: "nobody", outcome: "refused" } as const;

Deno.test("refused requests and callers without administrator rights rotate only their own logs", async () => {
  const state = await MemoryState.seeded();
  await state.clock.run((async () => {
    const { audit } = await openStore(state.life().options);
    const kept = [entryAt(1), entryAt(2, { who: "deployer:ci.1" })];
    for (const entry of kept) await audit.append(entry);
    // Each of these entries fills a file, so five of them rotate all earlier entries out of their log.
    const subject = "x".repeat(4 * 1_024 * 1_024);
    const floods = [refused, { who: "deployer:ci", outcome: "failed" }, { who: "host:b" }] as const;
    for (const parts of floods) {
      for (let count = 0; count < 5; count++) await audit.append(entryAt(3, { ...parts, subject }));
    }
    const { files, root } = state.life().options;
    const names = await files.list(`${root}/audit`);
    assert.equal(names.length, 2 + floods.length * 4, "each flooded log keeps four rotated files");
    for (const name of names.filter((name) => /\.\d\.jsonl$/.test(name))) {
      await files.remove(`${root}/audit/${name}`);
    }
    assert.deepEqual(await audit.read(10), kept);
  })());
});

Deno.test("read() limits the share of refused requests, also in the mixed log of an older agent", async () => {
  const changes = Array.from({ length: 10 }, (_, index) => entryAt(index));
  const refusals = Array.from({ length: 30 }, (_, index) => entryAt(100 + index, refused));
  for (const isOlder of [false, true]) {
    const state = await MemoryState.seeded();
    await state.clock.run((async () => {
      const { options } = state.life();
      const { audit } = await openStore(options);
      for (const entry of [...changes, ...refusals]) {
        const line = `${JSON.stringify(entry)}\n`;
        if (isOlder) await options.files.append(`${options.root}/audit/b.jsonl`, line);
        else await audit.append(entry);
      }
      assert.deepEqual(await audit.read(8), [...changes.slice(-6), ...refusals.slice(-2)]);
      assert.deepEqual(await audit.read(20), [...changes, ...refusals.slice(-10)]);
      assert.deepEqual(await audit.read(1), refusals.slice(-1));
      assert.deepEqual(await audit.read(0), []);
      assert.deepEqual(await audit.read(8, { outcome: "refused" }), refusals.slice(-8));
      assert.deepEqual(await audit.read(8, { outcome: "done" }), changes.slice(-8));
      for (const who of ["root", "admin:root"]) {
        assert.deepEqual(await audit.read(50, { who }), changes);
      }
      assert.deepEqual(await audit.read(50, { who: "oot" }), []);
    })());
  }
});
