import assert from "node:assert/strict";
import {
  MemoryState,
  problemCodeOf,
  sweepCrashes,
  sweepFailures,
} from "../../../tests/support/simulation/memory_store.ts";
import type { ProblemError } from "../../base/mod.ts";
import { contextOf, type StoreOptions } from "../files/context.ts";
import { DocumentCache } from "./document_cache.ts";
import { plainCodec } from "./serialization.ts";
import { LinkedGenerations } from "./generations.ts";

interface Sum {
  readonly sum: number;
  readonly note?: string;
}

const directory = "/state/namespaces/default/service/shop";

function sums(options: StoreOptions): LinkedGenerations<Sum> {
  return new LinkedGenerations(contextOf(options), directory, "sum", plainCodec<Sum>("sum"));
}

/** Returns a state with one acknowledged document, `{sum: 1}`. */
async function withOne(): Promise<MemoryState> {
  const state = await MemoryState.seeded();
  await state.clock.run(sums(state.life().options).write({ sum: 1 }, 0));
  return state;
}

Deno.test("write() creates consecutive generations, and listed() reads the newest generation", async () => {
  const state = await MemoryState.seeded();
  const { options } = state.life();
  await state.clock.run((async () => {
    const documents = sums(options);
    assert.equal(await documents.listed(), undefined);
    assert.deepEqual(await documents.history(), []);
    await documents.write({ sum: 1, note: "grüße\nzweite Zeile" }, 0);
    const second = await documents.write({ sum: 2 }, 1);
    assert.deepEqual(await documents.listed(), second);
    assert.deepEqual(second.writer, { host: "a", boot: "b1" });
    assert.equal((await documents.at(1))?.spec.note, "grüße\nzweite Zeile");
    assert.equal(await documents.at(3), undefined);
    assert.deepEqual(await documents.history(), [1, 2]);
  })());
  assert.deepEqual(state.temporaryFiles(), []);
});

Deno.test("with cachesWrites, a written document is not parsed again, and a rejected document is not cached", async () => {
  const state = await withOne();
  const { options } = state.life();
  const cached = new LinkedGenerations(contextOf(options), directory, "sum", plainCodec("sum"), {
    cache: new DocumentCache(),
    cachesWrites: true,
  });
  await state.clock.run((async () => {
    const written = await cached.write({ sum: 2 }, 1);
    assert.equal(await cached.newest(), written);
    await sums(options).write({ sum: 3 }, 2);
    await assert.rejects(cached.write({ sum: 4 }, 2));
    assert.deepEqual((await cached.newest())?.spec, { sum: 3 });
  })());
});

Deno.test("write() stores readable YAML, and a copy that is labelled as a copy", async () => {
  const state = await withOne();
  const texts = state.disk.texts(directory);
  const text = [
    ...["format: 1", "kind: sum", "generation: 1", "epoch: 1"],
    ...["writer:", "  host: a", "  boot: b1"],
    "digest: sha256:6b3c2be9d7d3b433cfffe1103b375560ffa89b430bd8809f23859097aed672e2",
    ...["spec:", "  sum: 1", ""],
  ].join("\n");
  assert.equal(texts[`${directory}/sum.1`], text);
  const copy = texts[`${directory}/sum.yaml`];
  assert.match(copy, /^# A copy of sum\.N, for people: changes made here have no effect\.\n/);
  assert.equal(copy.slice(copy.indexOf("\n") + 1), text);
});

Deno.test("write() rejects an outdated base generation and writes no file", async () => {
  const state = await withOne();
  const { options } = state.life();
  await state.clock.run((async () => {
    const documents = sums(options);
    assert.equal(await problemCodeOf(documents.write({ sum: 9 }, 0)), "STATE_CONFLICT");
    assert.equal(await problemCodeOf(documents.write({ sum: 9 }, 2)), "STATE_CONFLICT");
    assert.deepEqual(await documents.history(), [1]);
  })());
  assert.deepEqual(state.temporaryFiles(), []);
});

Deno.test("write() is a conflict if the base document was removed or recreated", async () => {
  for (const isBegunAnew of [false, true]) {
    const state = await withOne();
    const { options, faults } = state.life();
    await state.clock.run((async () => {
      const documents = sums(options);
      const { generation } = await documents.write({ sum: 2 }, 1);
      state.disk.removeAll(directory);
      if (isBegunAnew) await sums(state.life().options).write({ sum: 7 }, 0);
      const late = documents.write({ sum: 3 }, generation);
      assert.equal(await problemCodeOf(late), "STATE_CONFLICT");
      // The file must never be linked, even briefly, because a reader would take it for the newest generation of the
      // new document.
      assert.ok(!faults.effects.some((each) => /^link .*sum\.3$/.test(each)));
      if (isBegunAnew) assert.deepEqual(await documents.history(), [1]);
    })());
  }
});

Deno.test("write() inherits or raises the epoch, and rejects a lower epoch", async () => {
  const state = await withOne();
  const { options } = state.life();
  await state.clock.run((async () => {
    const documents = sums(options);
    assert.equal((await documents.write({ sum: 2 }, 1, { epoch: 4 })).epoch, 4);
    assert.equal((await documents.write({ sum: 3 }, 2)).epoch, 4);
    assert.equal(await problemCodeOf(documents.write({ sum: 4 }, 3, { epoch: 3 })), "STATE_EPOCH");
  })());
});

Deno.test("write() succeeds if the link was created but its reply was lost", async () => {
  const state = await withOne();
  for (const code of ["EEXIST", "EIO"] as const) {
    const { options } = state.life({
      rules: [{ operations: ["link"], times: 1, fault: { doneButFails: code } }],
    });
    const documents = sums(options);
    await state.clock.run((async () => {
      const { generation } = (await documents.listed())!;
      await documents.write({ sum: generation + 1 }, generation);
      assert.equal((await documents.listed())?.spec.sum, generation + 1);
    })());
  }
});

Deno.test("write() reports no conflict if it cannot tell whether the link is its own", async () => {
  const state = await withOne();
  const { options } = state.life({
    rules: [
      { operations: ["link"], times: 1, fault: { doneButFails: "EEXIST" } },
      { operations: ["stat"], subject: /tmp$/, fault: { fail: "EIO" } },
    ],
  });
  await assert.rejects(
    state.clock.run(sums(options).write({ sum: 2 }, 1)),
    ({ problem }: ProblemError) => problem.code !== "STATE_CONFLICT",
  );
});

Deno.test("write() continues without the lock if the holder never releases it", async () => {
  const state = await withOne();
  await state.clock.run((async () => {
    const { locks } = state.life().options;
    assert.ok(await locks.tryLock(`${directory}/.sum.lock`));
    const before = state.clock.monotonicMs();
    await sums(state.life().options).write({ sum: 2 }, 1);
    const waitedMs = state.clock.monotonicMs() - before;
    assert.ok(waitedMs >= 5_000 && waitedMs < 6_000, `${waitedMs}`);
  })());
});

Deno.test("concurrent writes lose no acknowledged change, with or without working locks", async () => {
  for (const losesLocks of [false, true]) {
    const state = await withOne();
    const rules = losesLocks
      ? [{ operations: ["tryLock"], fault: { lostLock: true } as const }]
      : [];
    let acknowledged = 1;
    const writers = Array.from({ length: 6 }, (_, index) => index).map(async (index) => {
      const { options } = state.life({ rules }, { host: `h${index}`, boot: "b" });
      const documents = sums(options);
      for (let changes = 0; changes < 20;) {
        const now = (await documents.listed())!;
        try {
          await documents.write({ sum: now.spec.sum + 1 }, now.generation);
          [changes, acknowledged] = [changes + 1, acknowledged + 1];
        } catch (error) {
          assert.equal((error as ProblemError).problem?.code, "STATE_CONFLICT");
        }
      }
    });
    await state.clock.run(Promise.all(writers));
    const last = (await sums(state.life().options).listed())!;
    assert.deepEqual([last.spec.sum, last.generation], [acknowledged, acknowledged]);
    assert.equal(acknowledged, 121);
  }
});

Deno.test("a crash at any point of write() keeps the acknowledged document intact, and the next write succeeds", async () => {
  const walked = await sweepCrashes(
    withOne,
    (options) => sums(options).write({ sum: 2 }, 1),
    async ({ state, end, where }) => {
      await state.clock.run(
        (async () => {
          const documents = sums(state.life().options);
          const found = (await documents.listed())!;
          assert.ok(found.spec.sum === found.generation && found.generation <= 2, where);
          if (end === "acknowledged") assert.equal(found.generation, 2, where);
          for (const next of [found.generation + 1, found.generation + 2]) {
            await documents.write({ sum: next }, next - 1);
            assert.equal((await documents.listed())?.spec.sum, next, where);
            await state.clock.sleep(2 * 60 * 60 * 1_000);
          }
          assert.deepEqual(state.temporaryFiles(), [], where);
        })(),
        86_400_000,
      );
    },
  );
  assert.ok(walked > 30, `${walked}`);
});

Deno.test("the first write() can be retried after a crash at any point", async () => {
  await sweepCrashes(
    () => MemoryState.seeded(),
    (options) => sums(options).write({ sum: 1 }, 0),
    async ({ state, end, where }) => {
      await state.clock.run((async () => {
        const documents = sums(state.life().options);
        const found = await documents.listed();
        if (end === "acknowledged") assert.ok(found, where);
        if (!found) await documents.write({ sum: 1 }, 0);
        assert.equal((await documents.listed())?.spec.sum, 1, where);
      })());
    },
  );
});

for (const code of ["ENOSPC", "EROFS", "EIO", "ESTALE", "ETIMEDOUT", "EACCES"] as const) {
  const codes = {
    ENOSPC: "STATE_FULL",
    EROFS: "STATE_READ_ONLY",
    EIO: "STATE_IO",
    ESTALE: "STATE_IO",
    ETIMEDOUT: "STATE_UNREACHABLE",
    EACCES: "STATE_DENIED",
  };

  Deno.test(`write() and listed() report ${code} at any point, and the last document stays intact`, async () => {
    let failures = 0;
    await sweepFailures(
      withOne,
      { fail: code },
      async (options) => {
        const now = (await sums(options).listed())!;
        await sums(options).write({ sum: now.spec.sum + 1 }, now.generation);
      },
      async ({ state, end, error, where }) => {
        if (end === "failed") {
          failures++;
          const { problem } = error as ProblemError;
          assert.equal(problem.code, codes[code], where);
          assert.ok(problem.why && problem.fix && problem.where?.subject, where);
        }
        await state.clock.run((async () => {
          const documents = sums(state.life().options);
          const found = (await documents.listed())!;
          assert.equal(found.spec.sum, found.generation, where);
          if (end === "acknowledged") assert.equal(found.generation, 2, where);
          await documents.write({ sum: found.generation + 1 }, found.generation);
        })());
      },
    );
    assert.ok(failures >= 3, `${failures}`);
  });
}

Deno.test("write() keeps the newest 20 generations, and older ones for an hour", async () => {
  const state = await withOne();
  await state.clock.run(
    (async () => {
      const documents = sums(state.life().options);
      for (let base = 1; base < 30; base++) await documents.write({ sum: base + 1 }, base);
      assert.equal((await documents.history()).length, 30);
      await state.clock.sleep(61 * 60 * 1_000);
      await documents.write({ sum: 31 }, 30);
      const kept = Array.from({ length: 20 }, (_, index) => 12 + index);
      assert.deepEqual(await documents.history(), kept);
      assert.equal(await documents.at(3), undefined);
    })(),
    86_400_000,
  );
});

Deno.test("write() keeps the newest ten protected old generations, each with its successor", async () => {
  const state = await withOne();
  await state.clock.run(
    (async () => {
      const { options } = state.life();
      const codec = plainCodec<Sum>("sum");
      const documents = new LinkedGenerations(contextOf(options), directory, "sum", codec, {
        isKept: ({ sum }) => sum % 5 === 0,
      });
      for (let base = 1; base < 100; base++) {
        await documents.write({ sum: base + 1 }, base);
        if (base % 20 === 0) await state.clock.sleep(61 * 60 * 1_000);
      }
      for (let base = 100; base < 106; base++) {
        await state.clock.sleep(61 * 60 * 1_000);
        await documents.write({ sum: base + 1 }, base);
      }
      const kept = Array.from({ length: 10 }, (_, index) => 40 + 5 * index);
      assert.deepEqual(await documents.history(), [
        ...kept.flatMap((each) => [each, each + 1]),
        ...Array.from({ length: 20 }, (_, index) => 87 + index),
      ]);
    })(),
    86_400_000,
  );
});

Deno.test("write() deletes no file because the file server's clock jumps forward", async () => {
  const state = await withOne();
  const yearMs = 365 * 24 * 60 * 60 * 1_000;
  await state.clock.run((async () => {
    const documents = sums(state.life().options);
    const sum = (base: number) => documents.write({ sum: base + 1 }, base);
    for (let base = 1; base < 30; base++) await sum(base);
    const underway = "/state/namespaces/default/service/shop/.sum.9.b-1.tmp";
    state.disk.writeNew(underway, new Uint8Array(), 0o644);
    for (const [times, byMs] of [yearMs, -3 * yearMs, 9 * yearMs].entries()) {
      state.clock.stepWall(byMs);
      await sum(30 + times);
    }
    assert.equal((await documents.history()).length, 33);
    assert.deepEqual(state.temporaryFiles(), [underway]);
  })());
});

Deno.test("listed() lists the directory again if the listed generation was pruned", async () => {
  const state = await withOne();
  await state.clock.run((async () => {
    const { options } = state.life({
      rules: [{ operations: ["list"], skip: 1, times: 1, fault: { staleListMs: 60_000 } }],
    });
    const reader = sums(options);
    assert.equal((await reader.listed())?.generation, 1);
    await sums(state.life().options).write({ sum: 2 }, 1);
    state.disk.remove(`${directory}/sum.1`);
    assert.equal((await reader.listed())?.generation, 2);
  })());
});

Deno.test("write() with a stale base does not reuse a pruned generation number", async () => {
  const state = await withOne();
  await state.clock.run((async () => {
    const stale = sums(state.life().options);
    assert.equal((await stale.listed())?.generation, 1);
    const other = sums(state.life().options);
    for (let base = 1; base < 4; base++) await other.write({ sum: base + 1 }, base);
    for (const pruned of [2, 3]) state.disk.remove(`${directory}/sum.${pruned}`);
    assert.equal(await problemCodeOf(stale.write({ sum: 9 }, 1)), "STATE_CONFLICT");
    assert.deepEqual(await other.history(), [1, 4]);
  })());
});

Deno.test("listed() returns this process's own writes, even if the listing is stale", async () => {
  const state = await withOne();
  await state.clock.run((async () => {
    const { options } = state.life({
      rules: [{ operations: ["list"], skip: 3, fault: { staleListMs: 600_000 } }],
    });
    const documents = sums(options);
    await documents.listed();
    await documents.write({ sum: 2 }, 1);
    await documents.write({ sum: 3 }, 2);
    assert.equal((await documents.listed())?.generation, 3);
  })());
});

Deno.test("listed() returns the conflicting generation after a failed write, even if the listing is stale", async () => {
  const state = await withOne();
  await state.clock.run((async () => {
    const { options } = state.life({
      rules: [{ operations: ["list"], skip: 1, fault: { staleListMs: 600_000 } }],
    });
    const stale = sums(options);
    const other = sums(state.life().options);
    assert.equal((await stale.listed())?.generation, 1);
    for (let base = 1; base < 4; base++) await other.write({ sum: base + 1 }, base);
    assert.equal((await stale.listed())?.generation, 1, "the list is stale");
    assert.equal(await problemCodeOf(stale.write({ sum: 9 }, 1)), "STATE_CONFLICT");
    assert.equal((await stale.listed())?.generation, 4);
    assert.equal((await stale.write({ sum: 9 }, 4)).epoch, 1);
  })());
});

Deno.test("newest() is not misled by a stale list", async () => {
  const state = await withOne();
  await state.clock.run((async () => {
    const { options } = state.life({
      rules: [{ operations: ["list"], skip: 1, fault: { staleListMs: 600_000 } }],
    });
    const stale = sums(options);
    assert.equal((await stale.listed())?.generation, 1);
    await sums(state.life().options).write({ sum: 2 }, 1);
    assert.equal((await stale.listed())?.generation, 1, "the list is stale");
    assert.equal((await stale.newest())?.generation, 2);
  })());
});

Deno.test("listed() rejects a newer format, and reports a damaged document", async () => {
  const newer = await withOne();
  const text = newer.disk.texts()[`${directory}/sum.1`];
  newer.disk.writeNew(
    `${directory}/sum.2`,
    new TextEncoder().encode(text.replace("format: 1", "format: 2")),
    0o644,
  );
  const read = (state: MemoryState) =>
    state.clock.run(problemCodeOf(sums(state.life().options).listed()));
  assert.equal(await read(newer), "STATE_FORMAT_NEWER");
  for (const broken of ["", "spec: [", "a: 1\n", text.replace("kind: sum", "kind: product")]) {
    const state = await withOne();
    state.disk.writeNew(`${directory}/sum.2`, new TextEncoder().encode(broken), 0o644);
    assert.equal(await read(state), "STATE_DAMAGED", broken);
  }
});
