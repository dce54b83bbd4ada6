import assert from "node:assert/strict";
import * as fc from "fast-check";
import { MemoryState, sweepCrashes } from "../../../tests/support/simulation/memory_store.ts";
import type { StoreOptions } from "../files/context.ts";
import { openLocalStore } from "./local_store.ts";

const ref = { namespace: "default", service: "shop" };

function ledger(options: StoreOptions) {
  const { root: _root, ...rest } = options;
  return openLocalStore({ ...rest, directory: "/own", configDirectory: "/etc/khutulun" }).ledger;
}

Deno.test("the resources recorded by add() and set() persist across restarts", async () => {
  const state = await MemoryState.seeded();
  await state.clock.run((async () => {
    const one = ledger(state.life().options);
    await one.add(ref, [{ item: "web-0", resources: ["unit:a", "file:/a"] }]);
    await one.add(ref, [{ item: "web-0", resources: ["unit:a", "file:/b"] }]);
    await one.add(ref, [{ item: "web-1", resources: ["unit:b"] }]);
    await one.set(ref, [{ item: "web-1", resources: ["unit:c"] }]);
    const expected = [["web-0", ["unit:a", "file:/a", "file:/b"]], ["web-1", ["unit:c"]]];
    assert.deepEqual([...await one.of(ref)], expected);
    const restarted = ledger(state.life().options);
    assert.deepEqual([...await restarted.of(ref)], expected);
    assert.deepEqual(await restarted.services(), [ref]);
    await restarted.removeResources(ref, [{ item: "web-0", resources: ["file:/a", "file:/c"] }]);
    assert.deepEqual((await restarted.of(ref)).get("web-0"), ["unit:a", "file:/b"]);
    await restarted.set(ref, [{ item: "web-0", resources: [] }]);
    await restarted.set(ref, [{ item: "web-1", resources: [] }]);
    assert.deepEqual(await restarted.services(), []);
    assert.deepEqual([...await restarted.of(ref)], []);
  })());
  assert.deepEqual(state.disk.texts("/own"), {});
});

Deno.test("add() and set() do not write if the resources are unchanged", async () => {
  const state = await MemoryState.seeded();
  await state.clock.run((async () => {
    const { options, faults } = state.life();
    const one = ledger(options);
    await one.add(ref, [{ item: "web-0", resources: ["unit:a", "unit:b"] }]);
    const effects = faults.effects.length;
    await one.add(ref, [{ item: "web-0", resources: ["unit:b"] }]);
    await one.set(ref, [{ item: "web-0", resources: ["unit:b", "unit:a"] }]);
    await one.add(ref, [{ item: "web-1", resources: [] }]);
    assert.equal(faults.effects.length, effects);
  })());
});

Deno.test("release() removes a resource only when its last owner in any service releases it", async () => {
  const state = await MemoryState.seeded();
  const blog = { namespace: "default", service: "blog" };
  const resource = "other:image:web";
  await state.clock.run((async () => {
    const one = ledger(state.life().options);
    const removed: string[] = [];
    const giveUp = (of: typeof ref, ...items: string[]) =>
      one.release(of, [{ items, resource }], () => {
        removed.push(`${of.service} ${items}`);
        return Promise.resolve();
      });
    await one.add(
      ref,
      ["web-0", "web-1"].map((item) => ({ item, resources: [resource, "unit:a"] })),
    );
    // This is the service's first entry, and its write is still pending.
    const added = one.add(blog, [{ item: "web-0", resources: [resource] }]);
    assert.equal(await giveUp(ref, "web-0", "web-1"), false);
    await added;
    assert.deepEqual([...await one.of(ref)], [["web-0", ["unit:a"]], ["web-1", ["unit:a"]]]);
    assert.equal(await giveUp(blog, "web-0"), true);
    assert.deepEqual(removed, ["blog web-0"]);
    assert.deepEqual(await one.services(), [ref]);
  })());
});

Deno.test("release() blocks new owners during the removal, and keeps the resource if the removal fails", async () => {
  const state = await MemoryState.seeded();
  const resource = "other:image:web";
  await state.clock.run((async () => {
    const one = ledger(state.life().options);
    await one.add(ref, [{ item: "web-0", resources: [resource] }]);
    const begun = Promise.withResolvers<void>();
    const ended = Promise.withResolvers<void>();
    const given = one.release(ref, [{ items: ["web-0"], resource }], () => {
      begun.resolve();
      return ended.promise;
    });
    await begun.promise;
    let isAdded = false;
    const added = one.add(ref, [{ item: "web-1", resources: [resource] }])
      .then(() => isAdded = true);
    await one.add(ref, [{ item: "web-2", resources: ["unit:a"] }]);
    assert.equal(isAdded, false);
    ended.reject(new Error("in use"));
    await assert.rejects(given, /in use/);
    await added;
    assert.deepEqual((await one.of(ref)).get("web-0"), [resource]);
  })());
});

Deno.test("release() serialises removals of one kind across services, and runs other kinds concurrently", async () => {
  const state = await MemoryState.seeded();
  const blog = { namespace: "default", service: "blog" };
  await state.clock.run((async () => {
    const one = ledger(state.life().options);
    const seen: string[] = [];
    const ended = Promise.withResolvers<void>();
    const giveUp = (of: typeof ref, resource: string, end?: Promise<void>) =>
      one.release(of, [{ items: ["web-0"], resource }], async () => {
        seen.push(`begin ${resource}`);
        await end;
        seen.push(`end ${resource}`);
      });
    const images = [
      giveUp(ref, "other:image:web", ended.promise),
      giveUp(ref, "other:image:db"),
      giveUp(blog, "other:image:blog"),
    ];
    await giveUp(ref, "other:volume:data");
    ended.resolve();
    await Promise.all(images);
    const ofImages = seen.filter((each) => each.includes("image"));
    assert.deepEqual(
      ofImages,
      ["web", "db", "blog"].flatMap((name) => [
        `begin other:image:${name}`,
        `end other:image:${name}`,
      ]),
    );
    assert.ok(seen.indexOf("end other:volume:data") < seen.indexOf("end other:image:web"));
  })());
});

Deno.test("a completed add() survives a power loss and a crash at any later point", async () => {
  await sweepCrashes(
    async () => {
      const state = await MemoryState.seeded();
      await state.clock.run(
        ledger(state.life().options).add(ref, [{ item: "web-0", resources: ["unit:a"] }]),
      );
      state.disk.powerLoss();
      return state;
    },
    async (options) => {
      const one = ledger(options);
      await one.add(ref, [{ item: "web-1", resources: ["unit:b"] }]);
      await one.set(ref, [{ item: "web-0", resources: ["unit:c"] }]);
    },
    async ({ state, end, where }) => {
      await state.clock.run((async () => {
        const one = ledger(state.life().options);
        const found = await one.of(ref);
        assert.ok(["unit:a", "unit:c"].includes(found.get("web-0")?.join() ?? ""), where);
        if (end === "acknowledged") {
          assert.deepEqual(Object.fromEntries(found), { "web-0": ["unit:c"], "web-1": ["unit:b"] });
        }
        await one.add(ref, [{ item: "web-2", resources: ["unit:d"] }]);
        assert.deepEqual(
          (await ledger(state.life().options).of(ref)).get("web-2"),
          ["unit:d"],
          where,
        );
      })());
    },
  );
});

Deno.test("the journal stays small after many changes, and reads back correctly", async () => {
  const change = fc.record({
    isSet: fc.boolean(),
    item: fc.constantFrom("web-0", "web-1", "db-0"),
    resources: fc.subarray(["unit:a", "unit:b", "file:/c"]),
  });
  await fc.assert(
    fc.property(fc.array(change, { maxLength: 600, size: "max" }), async (changes) => {
      const state = new MemoryState();
      const model = new Map<string, Set<string>>();
      await state.clock.run((async () => {
        const one = ledger(state.life().options);
        for (const { isSet, item, resources } of changes) {
          const changed = [{ item, resources }];
          await (isSet ? one.set(ref, changed) : one.add(ref, changed));
          model.set(item, new Set([...isSet ? [] : model.get(item) ?? [], ...resources]));
          if (model.get(item)!.size === 0) model.delete(item);
        }
        const found = await ledger(state.life().options).of(ref);
        const sets = [...found].map(([item, list]) => [item, new Set(list)] as const);
        assert.deepEqual(new Map(sets), model);
        const text = Object.values(state.disk.texts("/own"))[0] ?? "";
        assert.ok(text.split("\n").length < 210);
      })());
    }),
    { numRuns: 20 },
  );
});

Deno.test("an entry that the next agent repeats survives a power loss, wherever the first agent crashed", async () => {
  const owned = [{ item: "data-0", resources: ["directory:/srv/data"] }];
  const open = ({ root: _root, ...rest }: StoreOptions) =>
    openLocalStore({ ...rest, directory: "/own", configDirectory: "/etc/khutulun" });
  for (const operation of ["append", "syncDirectory"]) {
    for (const stop of ["before", "torn", "after"] as const) {
      const state = await MemoryState.seeded();
      const first = state.life();
      first.faults.add({ operations: [operation], subject: /ledger\/default/, fault: { stop } });
      open(first.options).ledger.add(ref, owned).catch(() => {});
      await state.clock.advance(1_000);
      assert.ok(first.faults.isStopped);
      const second = open(state.life().options);
      await state.clock.run(second.syncDirectories().then(() => second.ledger.add(ref, owned)));
      state.disk.powerLoss();
      const found = await state.clock.run(ledger(state.life().options).of(ref));
      assert.deepEqual([...found.keys()], ["data-0"], `${stop} ${operation}`);
    }
  }
});
