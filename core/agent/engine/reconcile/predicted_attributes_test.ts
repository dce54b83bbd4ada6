import assert from "node:assert/strict";
import type { JsonObject } from "../../../base/mod.ts";
import type { ServiceSnapshot } from "../../services/items/built_item.ts";
import { PredictedAttributes } from "./predicted_attributes.ts";

/** Returns a snapshot with only the fields that change during a pass. */
function snapshotOf(changing: Partial<ServiceSnapshot>): ServiceSnapshot {
  return { owned, attributes: new Map(), unwell: new Set(), jobs: new Map(), ...changing } as
    & Partial<ServiceSnapshot>
    & ServiceSnapshot;
}

const owned = new Map([["web-0", ["file:/a"]]]);

Deno.test("predicted attributes are requested from plugins again only if the snapshot has changed", async () => {
  let asked = 0;
  const foreseen = new PredictedAttributes({
    predictAttributes: (snapshot) => {
      asked++;
      const attributes = new Map([...snapshot.attributes, ["web-0", { port: 80 }]]);
      const answers = { responses: new Map(), steps: [], problems: new Map() };
      return Promise.resolve({ snapshot: { ...snapshot, attributes }, answers });
    },
  });
  const attributes = new Map<string, JsonObject>();
  const jobs = new Map<string, JsonObject>();
  const first = await foreseen.of(snapshotOf({ attributes, jobs }));
  // The pass adopts the predicted attributes, and then observes the same values.
  attributes.set("web-0", { port: 80 });
  assert.equal(await foreseen.of(snapshotOf({ attributes, jobs })), first);
  assert.equal(asked, 1);
  const changes: Partial<ServiceSnapshot>[] = [
    { attributes: new Map([["web-0", { port: 81 }]]) },
    { owned: new Map(owned) },
    { unwell: new Set(["web-0"]) },
  ];
  for (const change of changes) {
    await foreseen.of(snapshotOf({ attributes, jobs }));
    const before: number = asked;
    assert.notEqual(await foreseen.of(snapshotOf({ attributes, jobs, ...change })), first);
    assert.equal(asked, before + 1, Object.keys(change)[0]);
  }
  const before = asked;
  await foreseen.of(snapshotOf({ attributes, jobs }));
  jobs.set("once-0", { run: true });
  await foreseen.of(snapshotOf({ attributes, jobs }));
  assert.equal(asked, before + 2, "whose maps change has them copied");
  foreseen.forget();
  await foreseen.of(snapshotOf({ attributes, jobs }));
  assert.equal(asked, before + 3);
});
