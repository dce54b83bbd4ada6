import assert from "node:assert/strict";
import {
  MemoryState,
  problemCodeOf,
  sweepCrashes,
} from "../../../tests/support/simulation/memory_store.ts";
import { Call, type Clout } from "../../clout/mod.ts";
import type { HostSpec } from "../schemas/hosts.ts";
import type { ServiceSpec } from "../schemas/services.ts";
import { openStore } from "./open_store.ts";

const ref = { namespace: "default", service: "shop" };
const observed = { acted: 1, items: [], removed: [{ id: "web-0", epoch: 2 }] };

const clout: Clout = {
  service: {
    metadata: new Map(),
    inputs: new Map([["count", 12345678901234567890n]]),
    outputs: new Map([["url", new Call("get_attribute", ["web", "address"])]]),
    groups: [],
    policies: [],
  },
  vertexes: new Map(),
};

Deno.test("graph() round-trips TOSCA values that JSON cannot represent", async () => {
  const state = await MemoryState.seeded();
  await state.clock.run((async () => {
    const store = await openStore(state.life().options);
    const instances = [{ id: "web-0", host: "a" }];
    await store.graph(ref).write({ serviceGeneration: 3, instances, clout }, 0);
    const { spec } = (await (await openStore(state.life().options)).graph(ref).listed())!;
    assert.deepEqual(spec, { serviceGeneration: 3, instances, clout });
    assert.deepEqual(await store.services(), [ref]);
    assert.deepEqual(await store.services("common"), []);
  })());
});

Deno.test("a service that was removed and recreated is not read from the cache", async () => {
  const state = await MemoryState.seeded();
  await state.clock.run((async () => {
    const store = await openStore(state.life().options);
    const other = await openStore(state.life().options);
    await store.graph(ref).write({ serviceGeneration: 1, instances: [], clout }, 0);
    const before = await store.graph(ref).listed();
    assert.equal(await store.graph(ref).listed(), before, "a file that is the same is read once");
    await other.removeService(ref, await other.graph(ref).listed());
    await other.graph(ref).write({ serviceGeneration: 9, instances: [], clout }, 0);
    assert.equal((await store.graph(ref).listed())?.spec.serviceGeneration, 9);
  })());
});

Deno.test("asked() keeps the requests of users in the history, however many requests programs make", async () => {
  const state = await MemoryState.seeded();
  await state.clock.run(
    (async () => {
      const store = await openStore(state.life().options);
      const asked = { at: "2026-01-01T00:00:00.000Z", by: "alpha" };
      const template = {
        namespace: "default",
        kind: "template",
        name: "shop",
        digest: "",
      } as const;
      const spec = { template: { ...template, entry: "" }, inputs: {}, plugins: {}, asked };
      const proposed = { ...spec, asked: { ...asked, isProposed: true } } as const;
      // The form that earlier versions wrote.
      const before = { ...spec, asked: { ...asked, why: "the load is 2" } };
      const rolledBack = { ...spec, rolledBack: { from: 1, item: "web-0", why: "" } };
      const all = [spec, proposed, before, proposed, spec, rolledBack, { ...spec, deleting: true }];
      for (let base = 0; base < 60; base++) {
        await store.asked(ref).write((all[base] ?? proposed) as ServiceSpec, base);
        if (base >= 55) await state.clock.sleep(61 * 60 * 1_000);
      }
      const kept = (await store.asked(ref).history()).filter((each) => each <= 40);
      assert.deepEqual(kept, [1, 2, 5, 6]);
    })(),
    86_400_000,
  );
});

Deno.test("observed() is stored per host, and a write does not recreate a removed service", async () => {
  const state = await MemoryState.seeded();
  await state.clock.run((async () => {
    const store = await openStore(state.life().options);
    await store.graph(ref).write({ serviceGeneration: 1, instances: [], clout }, 0);
    assert.equal(await store.observed(ref, "a").read(), undefined);
    await store.observed(ref, "a").write(observed);
    await store.observed(ref, "a").write(observed);
    assert.deepEqual(await store.observed(ref, "a").read(), observed);
    assert.deepEqual(await store.observers(ref), ["a"]);
    await store.removeService(ref, await store.graph(ref).listed());
    await store.removeService(ref, await store.graph(ref).listed());
    assert.equal(await store.graph(ref).listed(), undefined);
    assert.equal(await problemCodeOf(store.observed(ref, "a").write(observed)), "STATE_MISSING");
    assert.deepEqual(await store.services(), []);
  })());
  assert.deepEqual(Object.keys(state.disk.texts("/state/namespaces")), []);
});

Deno.test("removeHost() removes all files of one host, and no files of other hosts", async () => {
  const state = await MemoryState.seeded();
  await state.clock.run((async () => {
    const store = await openStore(state.life().options);
    const wanted = { labels: { zone: "a" }, cordoned: false, drained: false };
    for (const host of ["a", "b"]) {
      await store.beat(host, 1);
      await store.wanted(host).write(wanted, 0);
    }
    await store.removeHost("a");
    await store.removeHost("a");
    assert.deepEqual(await store.hosts(), ["b"]);
    assert.equal(await store.wanted("a").listed(), undefined);
    assert.deepEqual((await store.wanted("b").listed())?.spec, wanted);
  })());
  assert.deepEqual(Object.keys(state.disk.texts("/state/hosts/a")), []);
});

Deno.test("a removeService() that crashed at any point is completed when the state is opened again", async () => {
  await sweepCrashes(
    async () => {
      const state = await MemoryState.seeded();
      await state.clock.run((async () => {
        const store = await openStore(state.life().options);
        await store.graph(ref).write({ serviceGeneration: 1, instances: [], clout }, 0);
        await store.observed(ref, "a").write(observed);
      })());
      state.disk.syncAll();
      return state;
    },
    async (options) => {
      const store = await openStore(options);
      await store.removeService(ref, await store.graph(ref).listed());
    },
    async ({ state, end, where }) => {
      await state.clock.run((async () => {
        const store = await openStore(state.life().options);
        // The removal marker may be the only sign of the removal. Reading the marker completes the removal.
        const isListed = (await store.services()).length === 1;
        const isThere = isListed && await store.graph(ref).listed() !== undefined;
        if (end === "acknowledged") assert.equal(isThere, false, where);
        assert.equal((await store.services()).length === 1, isThere, where);
        if (isThere) assert.deepEqual(await store.observed(ref, "a").read(), observed, where);
        await store.removeService(ref, await store.graph(ref).listed());
      })());
      assert.deepEqual(Object.keys(state.disk.texts("/state/namespaces")), [], where);
    },
  );
});

Deno.test("a write or removal based on a deleted service does not affect a recreated service with the same name", async () => {
  const state = await MemoryState.seeded();
  await state.clock.run((async () => {
    const store = await openStore(state.life().options);
    const other = await openStore(state.life().options);
    const spec = { serviceGeneration: 1, instances: [], clout };
    const before = await store.graph(ref).write(spec, 0);
    await other.removeService(ref, await other.graph(ref).listed());
    // Recreate the service up to the same generation number.
    await other.graph(ref).write({ ...spec, serviceGeneration: 7 }, 0);
    assert.equal(await problemCodeOf(store.removeService(ref, before)), "STATE_CONFLICT");
    const late = store.graph(ref).write(spec, 1, { read: before });
    assert.equal(await problemCodeOf(late), "STATE_CONFLICT");
    assert.equal((await store.graph(ref).newest())?.spec.serviceGeneration, 7);
  })());
});

Deno.test("removeService() is a conflict if the graph has a newer generation", async () => {
  const state = await MemoryState.seeded();
  await state.clock.run((async () => {
    const store = await openStore(state.life().options);
    const other = await openStore(state.life().options);
    const spec = { serviceGeneration: 1, instances: [], clout };
    const first = await store.graph(ref).write(spec, 0);
    const { generation } = first;
    const last = await other.graph(ref).write({ ...spec, serviceGeneration: 2 }, generation);
    // The same applies if there was no graph when the removal was decided.
    for (const decidedOn of [first, undefined]) {
      assert.equal(await problemCodeOf(store.removeService(ref, decidedOn)), "STATE_CONFLICT");
    }
    assert.equal((await store.graph(ref).listed())?.spec.serviceGeneration, 2);
    await store.removeService(ref, last);
    assert.equal(
      await problemCodeOf(other.graph(ref).write(spec, generation + 1)),
      "STATE_CONFLICT",
    );
    assert.equal(await other.graph(ref).listed(), undefined);
    assert.equal((await other.graph(ref).write(spec, 0)).generation, 1);
  })());
});

Deno.test("a graph write with isPart does not recreate a removed service", async () => {
  const state = await MemoryState.seeded();
  await state.clock.run((async () => {
    const store = await openStore(state.life().options);
    const spec = { serviceGeneration: 1, instances: [], clout };
    const written = store.graph(ref).write(spec, 0, { isPart: true });
    assert.equal(await problemCodeOf(written), "STATE_CONFLICT");
    assert.deepEqual(await store.services(), []);
  })());
});

Deno.test("a recreated service survives a delayed removal of its predecessor", async () => {
  const state = await MemoryState.seeded();
  const { options } = state.life({
    rules: [{ operations: ["rename"], subject: /removed/, times: 1, fault: { delayMs: 1_000 } }],
  });
  await state.clock.run((async () => {
    const late = await openStore(options);
    const store = await openStore(state.life().options);
    const spec = { serviceGeneration: 1, instances: [], clout };
    await store.graph(ref).write(spec, 0);
    const removed = late.removeService(ref, await late.graph(ref).listed());
    await state.clock.sleep(500);
    await store.removeService(ref, await store.graph(ref).listed());
    await store.graph(ref).write({ ...spec, serviceGeneration: 7 }, 0);
    await removed;
    assert.equal((await store.graph(ref).listed())?.spec.serviceGeneration, 7);
  })());
});

Deno.test("each beat() changes the text that heartbeat() returns", async () => {
  const state = await MemoryState.seeded();
  await state.clock.run((async () => {
    const store = await openStore(state.life().options);
    assert.equal(await store.heartbeat("a"), undefined);
    await store.beat("a", 1);
    const first = await store.heartbeat("a");
    await store.beat("a", 2);
    assert.notEqual(await store.heartbeat("a"), first);
    assert.deepEqual(await store.hosts(), ["a"]);
  })());
});

Deno.test("beat() makes only one file system call", async () => {
  const state = await MemoryState.seeded();
  const { options } = state.life();
  const asked: string[] = [];
  const files = new Proxy(options.files, {
    get(target, name) {
      asked.push(String(name));
      return Reflect.get(target, name)?.bind(target);
    },
  });
  const store = await state.clock.run(openStore({ ...options, files }));
  await state.clock.run(store.beat("a", 1));
  await state.clock.advance(2_000);
  asked.length = 0;
  await state.clock.run(store.beat("a", 2));
  assert.deepEqual(asked, ["replace"]);
});

Deno.test("a failed beat() leaves no partial text in the next heartbeat", async () => {
  const codes = ["ENOSPC", "ESTALE"] as const;
  const failures = codes.flatMap((fail) => [["append", fail], ["rename", fail]] as const);
  for (const [operation, fail] of failures) {
    const state = await MemoryState.seeded();
    const fault = { fail };
    const rule = { operations: [operation], subject: /heartbeat/, times: 1, fault };
    await state.clock.run((async () => {
      const store = await openStore(state.life({ rules: [rule] }).options);
      await assert.rejects(store.beat("a", 1));
      await store.beat("a", 2);
      assert.match(await store.heartbeat("a") ?? "", /^\S+ 2 \S+\n$/, operation);
    })());
    assert.deepEqual(state.temporaryFiles(), [], operation);
  }
});

Deno.test("host(), wanted() and listeners() are stored per host", async () => {
  const state = await MemoryState.seeded();
  const spec: HostSpec = {
    ...{ id: "h1", name: "a", address: "10.0.0.1", mode: "user", systemd: "none" },
    ...{ gossip: "10.0.0.1:7946", api: "" },
    ...{ version: "0.1.0", formats: [1], boot: "b1", facts: { cpus: 2 } },
  };
  await state.clock.run((async () => {
    const store = await openStore(state.life().options);
    await store.host("a").write(spec);
    assert.deepEqual(await store.host("a").read(), spec);
    assert.equal(await store.host("b").read(), undefined);
    const wanted = { labels: { rack: "1" }, cordoned: true, drained: false };
    await store.wanted("a").write(wanted, 0);
    assert.deepEqual((await store.wanted("a").listed())?.spec, wanted);
    await store.listeners("a").write({ listeners: [{ key: "tcp/22", holder: "sshd (1)" }] });
    assert.equal((await store.listeners("a").read())?.listeners[0].key, "tcp/22");
    await store.listeners("a").remove();
    assert.equal(await store.listeners("a").read(), undefined);
  })());
});

Deno.test("an item's shared folder is deleted with the item or its service, unless the folder has a keep marker", async () => {
  const state = await MemoryState.seeded();
  await state.clock.run((async () => {
    const { options } = state.life();
    const store = await openStore(options);
    await store.graph(ref).write({ serviceGeneration: 1, instances: [], clout }, 0);
    for (const path of ["a/.keep", "a/state", "b/.keep", "b/state", "c/state", "d/state"]) {
      await options.files.makeDirectory(`${store.kept(ref)}/${path[0]}`, { parents: true });
      await options.files.writeNew(`${store.kept(ref)}/${path}`, path[0]);
    }
    for (const name of ["a", "c"]) await store.removeKept(ref, name);
    await store.removeService(ref, await store.graph(ref).listed());
    const texts = (await store.rescued()).map((each) => options.files.readText(`${each}/state`));
    assert.deepEqual((await Promise.all(texts)).sort(), ["a", "b"]);
  })());
  assert.deepEqual(Object.keys(state.disk.texts("/state/namespaces")), []);
});
