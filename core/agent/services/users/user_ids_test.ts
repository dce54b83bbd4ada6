import assert from "node:assert/strict";
import { MemoryState } from "../../../../tests/support/simulation/memory_store.ts";
import type { Processes } from "../../../ports/mod.ts";
import { openStore } from "../../../store/mod.ts";
import { UserIds } from "./user_ids.ts";

const shop = { namespace: "default", service: "shop" };

/** Returns the allocator of a new agent, on a host whose `getent passwd` prints these lines. */
async function hostOf(state: MemoryState, passwd: readonly string[] = []): Promise<UserIds> {
  const run: Processes["run"] = ({ argv: [, database, id] }) => {
    const lines = passwd.filter((line) => database === "passwd" && line.split(":")[2] === id);
    return Promise.resolve({ exit: 2, stdout: lines.join("\n"), stderr: "", truncated: false });
  };
  return new UserIds(await openStore(state.life().options), { run });
}

function test(name: string, work: (state: MemoryState) => Promise<void>): void {
  Deno.test(name, async () => {
    const state = await MemoryState.seeded();
    await state.clock.run(work(state));
  });
}

test("a plan predicts the id without writing, and concurrent hosts reserve that id", async (state) => {
  const hosts = [await hostOf(state), await hostOf(state)];
  const before = state.disk.texts();
  const predicted = await hosts[0].of(shop, "predict");
  assert.deepEqual(state.disk.texts(), before);
  assert.equal(await hosts[0].isServiceUser(predicted.id), false);
  const reserved = await Promise.all(hosts.map((each) => each.of(shop, "reserve")));
  assert.deepEqual(reserved, [predicted, predicted]);
  assert.equal(await hosts[1].isServiceUser(predicted.id), true);
});

test("two services with the same hash get different ids, also concurrently", async (state) => {
  const hosts = [await hostOf(state), await hostOf(state)];
  const seen = new Map<number, typeof shop>();
  let pair: (typeof shop)[] | undefined;
  for (let number = 0; pair === undefined; number++) {
    const ref = { ...shop, service: `shop-${number}` };
    const { id } = await hosts[0].of(ref, "predict");
    if (seen.has(id)) pair = [seen.get(id)!, ref];
    seen.set(id, ref);
  }
  const users = await Promise.all(pair.map((ref, at) => hosts[at].of(ref, "reserve")));
  assert.notEqual(users[0].id, users[1].id);
  const later = await hostOf(state);
  assert.deepEqual(await Promise.all(pair.map((ref) => later.of(ref, "predict"))), users);
});

test("the id of another local account is skipped on all hosts, but the service's own account is reused", async (state) => {
  const { id, name } = await (await hostOf(state)).of(shop, "predict");
  const own = `${name}:x:${id}:${id}:Khutulun service shop:/:/usr/sbin/nologin`;
  assert.equal((await (await hostOf(state, [own])).of(shop, "predict")).id, id);
  const user = await (await hostOf(state, [`ann:x:${id}:100::/home/ann:/bin/sh`])).of(
    shop,
    "reserve",
  );
  assert.notEqual(user.id, id);
  const other = await hostOf(state);
  assert.deepEqual(await other.of(shop, "reserve"), user);
  assert.equal(await other.isServiceUser(id), false);
});
