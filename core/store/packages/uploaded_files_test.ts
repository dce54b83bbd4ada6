import assert from "node:assert/strict";
import { MemoryState, problemCodeOf } from "../../../tests/support/simulation/memory_store.ts";
import { partBytes } from "../files/file_digests.ts";
import { openStore } from "../shared/open_store.ts";
import { largeBytesMin } from "./package_digest.ts";
import { sha256 } from "../files/sha256.ts";

const where = { namespace: "default", kind: "template", name: "shop" } as const;
const content = new Uint8Array(largeBytesMin + 10).map((_, at) => at % 251);
const digest = sha256(content);
const whole = { digest, executable: false, sizeBytes: content.length };
const dayMs = 24 * 60 * 60 * 1_000;

Deno.test("a large file is uploaded in consecutive chunks, and is hard-linked into its package", async () => {
  const state = await MemoryState.seeded();
  await state.clock.run((async () => {
    const { packages } = await openStore(state.life().options);
    const send = (offset: number, end: number, attempt = "one") =>
      packages.takePart({ ...whole, attempt, offset, bytes: content.subarray(offset, end) });
    assert.equal(await send(0, 0), 0);
    assert.equal(await send(0, 100), 100);
    assert.equal(await send(0, 100), 100, "sent twice, it is there once");
    assert.equal(await send(200, 300), 100, "nothing is left out");
    assert.equal(await send(0, 50, "two"), 50);
    assert.equal(await problemCodeOf(packages.sentFile(digest, false)), "STATE_PACKAGE_MISSING");
    assert.equal(await send(100, content.length), content.length);
    assert.equal(await send(0, 0, "three"), content.length, "it need not be sent again");

    const file = await packages.sentFile(digest, false);
    const yaml = { bytes: new TextEncoder().encode("a: b"), executable: false };
    const ref = await packages.put(where, new Map([["app.jar", file], ["shop.yaml", yaml]]), {});
    const found = (await packages.files(ref)).get("app.jar")!;
    assert.deepEqual([found.bytes.length, found.large?.digest], [0, digest]);
    const lengths = (await Array.fromAsync(found.large!.pieces())).map((each) => each.length);
    assert.deepEqual(lengths, [partBytes, partBytes, 10]);
    assert.equal(state.disk.stat(found.large!.path)?.links, 2);
  })());
});

Deno.test("every accepted chunk of an upload survives a power loss", async () => {
  const state = await MemoryState.seeded();
  state.disk.isJournaled = true;
  await state.clock.run((async () => {
    const { packages } = await openStore(state.life().options);
    const send = (offset: number, end: number) =>
      packages.takePart({ ...whole, attempt: "one", offset, bytes: content.subarray(offset, end) });
    await send(0, 100);
    assert.equal(await send(100, 200), 200);
    state.disk.powerLoss();
    assert.equal(await send(0, 0), 200);
  })());
});

Deno.test("a damaged upload is rejected or uploaded again, and an unused upload is deleted", async () => {
  const state = await MemoryState.seeded();
  const { packages } = await state.clock.run(openStore(state.life().options));
  const sendOther = async (byte: number) => {
    const bytes = new Uint8Array([byte]);
    const part = { digest: sha256(bytes), executable: true, sizeBytes: 1, attempt: "two" };
    assert.equal(await packages.takePart({ ...part, offset: 0, bytes }), 1);
  };
  await state.clock.run((async () => {
    const send = (bytes: Uint8Array, attempt = "one") =>
      packages.takePart({ ...whole, attempt, offset: 0, bytes });
    const wrong = content.slice();
    wrong[5] ^= 1;
    assert.equal(await problemCodeOf(send(wrong)), "STATE_PACKAGE_DAMAGED");
    assert.equal(await send(content), content.length);
    const { large } = await packages.sentFile(digest, false);
    state.disk.append(large!.path, new Uint8Array([1]), 0o644, true);
    assert.equal(await send(new Uint8Array()), 0);
    assert.equal(await send(content), content.length);
    await sendOther(1);
    state.clock.stepWall(400 * dayMs);
    await sendOther(2);
    assert.equal((await packages.sentFile(digest, false)).large?.sizeBytes, content.length);
  })());
  await state.clock.advance(dayMs + 1_000);
  await state.clock.run((async () => {
    await sendOther(3);
    assert.equal(await problemCodeOf(packages.sentFile(digest, false)), "STATE_PACKAGE_MISSING");
  })());
});

for (const skewMs of [2 * dayMs, -2 * dayMs]) {
  Deno.test(`a host whose clock is ${skewMs / dayMs} days off does not delete the pending uploads of other hosts`, async () => {
    const state = await MemoryState.seeded();
    const { clock } = state;
    const skewed = {
      nowMs: () => clock.nowMs() + skewMs,
      monotonicMs: () => clock.monotonicMs(),
      sleep: clock.sleep.bind(clock),
    };
    await clock.run((async () => {
      const { packages } = await openStore(state.life().options);
      const sent = new Uint8Array([1, 2, 3]);
      const one = { digest: sha256(sent), executable: false, sizeBytes: 3, attempt: "one" };
      assert.equal(await packages.takePart({ ...one, offset: 0, bytes: sent }), 3);
      const part = { ...whole, attempt: "one" };
      assert.equal(await packages.takePart({ ...part, offset: 0, bytes: content.slice(0, 9) }), 9);

      const { options } = state.life({}, { host: "b", boot: "b1" });
      const other = await openStore({ ...options, clock: skewed });
      const more = new Uint8Array([4]);
      const two = { digest: sha256(more), executable: false, sizeBytes: 1, attempt: "two" };
      assert.equal(await other.packages.takePart({ ...two, offset: 0, bytes: more }), 1);

      assert.equal(await packages.takePart({ ...part, offset: 0, bytes: new Uint8Array() }), 9);
      assert.equal((await packages.sentFile(one.digest, false)).large?.sizeBytes, 3);
    })());
  });
}

Deno.test("a named sender can use a stored file only after sending its whole content", async () => {
  const state = await MemoryState.seeded();
  await state.clock.run((async () => {
    const { packages } = await openStore(state.life().options);
    const bytes = new Uint8Array([1, 2]);
    const file = { digest: sha256(bytes), executable: false, sizeBytes: 2, attempt: "one" };
    const send = (sender: string | undefined, sent: Uint8Array) =>
      packages.takePart({ ...file, offset: 0, bytes: sent, sender });
    const find = (sender: string) => packages.sentFile(file.digest, false, sender);
    await send(undefined, bytes);
    assert.equal(await send("ann", new Uint8Array()), 0);
    assert.equal(await problemCodeOf(send("ann", new Uint8Array([9, 9]))), "STATE_PACKAGE_DAMAGED");
    assert.equal(await problemCodeOf(find("ann")), "STATE_PACKAGE_MISSING");
    assert.equal(await send("ann", bytes), 2);
    assert.equal(await send("ann", new Uint8Array()), 2);
    assert.equal((await find("ann")).large?.digest, file.digest);
    assert.equal(await problemCodeOf(find("bob")), "STATE_PACKAGE_MISSING");
  })());
});
