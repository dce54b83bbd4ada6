import assert from "node:assert/strict";
import { Bus } from "../../runtime/context/bus.ts";
import type { EngineContext } from "../engine_context.ts";
import { tellLostTables } from "./lost_tables.ts";

/** Returns the items that are to be looked at, and how often nftables was asked. */
async function told(owned: readonly string[], there: readonly string[], exit = 0) {
  const bus = new Bus();
  const units: unknown[] = [];
  bus.listen((each) =>
    units.push(each.kind === "reconcile" && `${each.ref.service} ${each.reason}`)
  );
  let asked = 0;
  const shop = { namespace: "default", service: "shop" };
  const ledger = {
    services: () => Promise.resolve([shop]),
    of: () => Promise.resolve(new Map([["sql-0", owned]])),
  };
  const run = () => {
    asked++;
    return Promise.resolve({ exit, stdout: there.map((each) => `table inet ${each}\n`).join("") });
  };
  const context = { bus, own: { ledger }, processes: { run } } as unknown as EngineContext;
  await tellLostTables(context);
  return { units, asked };
}

Deno.test("tellLostTables() requests a pass for each table that was removed", async () => {
  const owned = [
    "claim:tcp/5432",
    "rule:nftables:khutulun.shop.sql-0",
    "rule:nftables:khutulun.shop.a/x2db-0",
  ];
  const all = ["filter", "khutulun.shop.sql-0", "khutulun.shop.a/x2db-0"];
  assert.deepEqual((await told(owned, all)).units, []);
  assert.deepEqual((await told(owned, all.slice(0, 2))).units, ["shop firewall"]);
  assert.deepEqual((await told(owned, [])).units.length, 2);
  assert.deepEqual((await told(owned, [], 1)).units, [], "where nftables says nothing");
});

Deno.test("tellLostTables() asks nothing on a host where no port has a table", async () => {
  assert.deepEqual(await told(["claim:tcp/5432", "rule:ufw:allow 80/tcp"], []), {
    units: [],
    asked: 0,
  });
});
