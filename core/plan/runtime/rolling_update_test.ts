import assert from "node:assert/strict";
import * as fc from "fast-check";
import { graph } from "../_shop.ts";
import { readUpdateRules, rollingUpdateWait, type UpdatePeer } from "./rolling_update.ts";

/**
 * Parses replica states such as `web-0 web-1! web-2-`: `!` is updated, `-` is not ready, and no suffix is ready but
 * outdated.
 */
function peers(text: string): UpdatePeer[] {
  return text.split(" ").map((each) => {
    const id = each.replace(/[!-]$/, "");
    const index = Number(id.split("-")[1]);
    return { id, index, isDone: each.endsWith("!"), isReady: !/\d-$/.test(each) };
  });
}

function check(text: string, rule: { parallel?: number; min?: number }, expected: string[]): void {
  const all = peers(text);
  const may = all.filter(({ id, isDone, isReady }) =>
    !isDone && isReady && rollingUpdateWait(id, all, { parallel: 1, min: 0, ...rule }) === undefined
  );
  assert.deepEqual(may.map(({ id }) => id), expected, text);
}

Deno.test("rollingUpdateWait() updates instances in index order, limited by parallel and min", () => {
  check("web-0 web-1 web-2", {}, ["web-0"]);
  check("web-0- web-1 web-2", {}, []);
  check("web-0! web-1 web-2", {}, ["web-1"]);
  check("web-0! web-1! web-2", {}, ["web-2"]);
  check("web-0 web-1 web-2", { parallel: 2 }, ["web-0", "web-1"]);
  check("web-0 web-1 web-2", { parallel: 3, min: 1 }, ["web-0", "web-1"]);
  check("web-0 web-1", { min: 2 }, ["web-0"]); // Even at the minimum, one instance at a time is updated.
  check("web-0 web-1 web-2-", {}, []); // One instance is already unavailable.
  check("web-0 web-1 web-2-", { parallel: 2, min: 1 }, ["web-0"]);
});

Deno.test("rollingUpdateWait() names the instances that it waits for", () => {
  const why = rollingUpdateWait("web-1", peers("web-0 web-1"), { parallel: 1, min: 0 });
  assert.deepEqual(why, {
    code: "WAIT_TURN",
    why: "the rolling update is waiting: web-0 is not ready with the new version yet",
  });
});

Deno.test("rollingUpdateWait() never goes below the minimum, and the update always completes", async () => {
  const rules = fc.record({ parallel: fc.integer({ min: 1, max: 6 }), min: fc.nat(4) });
  await fc.assert(
    fc.property(fc.integer({ min: 1, max: 6 }), rules, fc.nat(), (count, rule, seed) => {
      const states = Array.from({ length: count }, () => "old");
      const view = () =>
        states.map((state, index) => ({
          id: `web-${index}`,
          index,
          isReady: state !== "away",
          isDone: state === "new",
        }));
      const floor = Math.min(rule.min, count - 1);
      for (let step = 0; states.some((each) => each !== "new"); step++) {
        assert(step < 1_000, "it ends");
        const may = states.flatMap((state, index) =>
          state === "old" && !rollingUpdateWait(`web-${index}`, view(), rule) ? [index] : []
        );
        const away = states.flatMap((state, index) => state === "away" ? [index] : []);
        // Hosts act in any order, so randomly either start or finish an update.
        const isChange = may.length > 0 && (away.length === 0 || (seed >> step % 16) % 2 === 0);
        if (isChange) states[may[seed % may.length]] = "away";
        else states[away[seed % away.length]] = "new";
        const ready = states.filter((each) => each !== "away").length;
        assert(ready >= floor, `${ready} of ${count} ready, with ${JSON.stringify(rule)}`);
      }
    }),
  );
});

Deno.test("rollingUpdateWait() updates a quarter of the instances at a time by default", () => {
  check("web-0 web-1 web-2", { parallel: undefined }, ["web-0"]);
  const eight = Array.from({ length: 8 }, (_, index) => `web-${index}`).join(" ");
  check(eight, { parallel: undefined }, ["web-0", "web-1"]);
  check(eight, { parallel: undefined, min: 7 }, ["web-0"]);
});

Deno.test("readUpdateRules() prefers the request's settings, then the Update policy, then the defaults", () => {
  const shop = graph({ web: {}, db: {} }, {
    many: { type: "Redundancy", targets: ["web"], properties: { min: 2, max: 3 } },
    calm: { type: "Update", targets: ["web"], properties: { parallel: 2, rollback: false } },
  });
  const usual = { pauseMs: 0, minUptimeMs: 3_000, isUptimeAsked: false };
  const web = { ...usual, parallel: 2, rollback: false, min: 2 };
  const db = { ...usual, rollback: true, min: 0 };
  assert.deepEqual([...readUpdateRules(shop)], [["web", web], ["db", db]]);
  assert.deepEqual([...readUpdateRules(shop, { pauseMs: 5, rollback: true })], [
    ["web", { ...web, pauseMs: 5, rollback: true }],
    ["db", { ...db, pauseMs: 5 }],
  ]);
  const asked = { minUptimeMs: 5_000, isUptimeAsked: true };
  assert.deepEqual(readUpdateRules(shop, { minUptimeMs: 5_000 }).get("db"), { ...db, ...asked });
});

Deno.test("readUpdateRules() updates all instances of a host-spanning node at once, even if one is not ready", () => {
  const shop = graph({ back: { type: "Network", properties: { across_hosts: true } } });
  const rule = readUpdateRules(shop, { parallel: 1 }).get("back")!;
  const parts = peers("back-0 back-1- back-2");
  assert.deepEqual(["back-0", "back-2"].map((id) => rollingUpdateWait(id, parts, rule)), [
    undefined,
    undefined,
  ]);
});
