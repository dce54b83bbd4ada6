import assert from "node:assert/strict";
import type { KeySpec, ServedSpec, Store } from "../../../../store/mod.ts";
import { createAuthority, createKeyPair, issueForEdge } from "../../../../trust/mod.ts";
import { formatRfc3339 } from "../../../runtime/context/agent_context.ts";
import {
  dayMs,
  expiryMs,
  findPrevious,
  isUrgent,
  keyName,
  orderDueMs,
  renewalMs,
  retryMs,
  siteCertificate,
} from "./renewal.ts";
import { KeyListing } from "./key_listing.ts";
import { certificateMetrics } from "./certificate_status.ts";

const startMs = Date.UTC(2030, 0, 1);
const hourMs = dayMs / 24;
const ref = { namespace: "default", service: "shop" };
const directory = "https://acme.test/";
const acme = { directory, agrees: true, port: 80, secretValues: {} };

async function issued(
  names: string[],
  days: number,
  served: Partial<ServedSpec> = {},
): Promise<KeySpec> {
  const authority = await createAuthority({ cluster: "test", nowMs: startMs });
  const certificate = await issueForEdge(authority, (await createKeyPair()).publicKey, {
    ...{ name: "test", service: "shop", names, side: "target" },
    ...{ serial: "11", nowMs: startMs, lifeMs: days * dayMs },
  });
  const base = {
    ref,
    node: "tls",
    acme: directory,
    issuers: "",
    issued: formatRfc3339(startMs),
    renewals: 1,
  };
  return { sealed: {}, to: {}, certificate, served: { ...base, ...served } };
}

function storeOf(keys: Readonly<Record<string, KeySpec>>): Store {
  const key = (name: string) => {
    const read = () => Promise.resolve(keys[name] && { spec: keys[name] });
    return { at: read, newest: read };
  };
  return {
    maintenance: {
      keyGenerations: () => Promise.resolve(new Map(Object.keys(keys).map((name) => [name, 1]))),
      key,
    },
  } as unknown as Store;
}

Deno.test("renewalMs() follows the lifetime, the server's suggestion and a user's request", async () => {
  const day = async (days: number, served: Partial<ServedSpec> = {}) =>
    (renewalMs(await issued(["a.test"], days, served), startMs) - startMs) / dayMs;
  const suggested = (days: number) => ({
    renewalInfo: { next: "", renew: formatRfc3339(startMs + days * dayMs) },
  });
  assert.deepEqual([await day(90), await day(6), await day(6, { acme: undefined })], [60, 3, 4]);
  assert.deepEqual([await day(90, suggested(5)), await day(90, suggested(89))], [5, 60]);
  assert(await day(90, { isRenewalRequested: true }) < 0);
});

Deno.test("retryMs() allows at most five failures in any hour, and backs off to a day", async () => {
  const known = await issued(["a.test"], 90);
  for (const leftMs of [30 * dayMs, 2 * hourMs, hourMs / 2]) {
    const times = [expiryMs(known) - leftMs];
    while (times.at(-1)! < expiryMs(known) + 20 * dayMs) {
      times.push(times.at(-1)! + retryMs(known, times.length, times.at(-1)!));
    }
    assert(times.slice(5).every((time, at) => time - times[at] > hourMs));
    assert(times.some((time) => time >= expiryMs(known) - hourMs && time < expiryMs(known)));
    assert.equal(times.at(-1)! - times.at(-2)!, dayMs);
  }
});

Deno.test("isUrgent() is true if a rate limit lasts until shortly before the certificate in use expires", async () => {
  const urgent = (stored: KeySpec, days: number[], previous?: { endMs: number }) =>
    days.map((day) => isUrgent(stored, previous, startMs + day * dayMs));
  assert.deepEqual(urgent(await issued(["a.test"], 90), [61, 84, 95]), [false, true, true]);
  assert.deepEqual(urgent(await issued(["a.test"], 6), [3.1, 5]), [false, true]);
  const standIn = await issued(["a.test"], 90, { isStandIn: true });
  assert.deepEqual(urgent(standIn, [2, 14], { endMs: startMs + 20 * dayMs }), [false, true]);
});

Deno.test("orderDueMs() keeps a backoff of a day, and ignores one that a wrong clock has written", async () => {
  const dueMs = async (nextMs: number) => {
    const attempts = { count: 9, asked: "", next: formatRfc3339(nextMs), pauseMs: dayMs };
    return orderDueMs(await issued(["a.test"], 90, { isStandIn: true, attempts }), startMs);
  };
  assert.deepEqual([await dueMs(startMs + dayMs), await dueMs(startMs + 9 * dayMs)], [
    startMs + dayMs,
    0,
  ]);
});

Deno.test("findPrevious() chooses the issued certificate that keeps the node's clients working", async () => {
  const keys: Record<string, KeySpec> = {
    own: await issued(["a.test"], 90),
    staging: await issued(["a.test", "b.test"], 90, { acme: "https://staging.test/" }),
    renamed: await issued(["*.test"], 90, { node: "old" }),
    standIn: await issued(["a.test", "b.test"], 90, { isStandIn: true }),
    expired: await issued(["a.test", "b.test"], 1),
    unrelated: await issued(["c.example"], 90, { node: "other" }),
    foreign: await issued(["a.test", "b.test"], 90, { ref: { ...ref, namespace: "other" } }),
  };
  const node = { ref, node: "tls", wish: { names: ["a.test", "b.test"], acme } };
  const find = async (known?: KeySpec) =>
    (await findPrevious(new KeyListing(storeOf(keys)), node, known, startMs + 2 * dayMs))?.name;
  assert.deepEqual([await find(keys.own), await find(keys.expired)], [undefined, "own"]);
  for (const expected of ["own", "staging", "renamed"]) {
    assert.equal(await find(keys.standIn), expected);
    delete keys[expected];
  }
  assert.equal(await find(), undefined);
});

Deno.test("findPrevious() never gives a site the certificate of another site of the same node", async () => {
  const store = storeOf({
    other: await issued(["a.test"], 90),
    staging: await issued(["b.test"], 90, { acme: "https://staging.test/" }),
  });
  const node = { ref, node: "tls", wish: { names: [], forSites: true, acme } } as const;
  const find = async (name: string) =>
    (await findPrevious(new KeyListing(store), siteCertificate(node, name), undefined, startMs))
      ?.name;
  assert.deepEqual([await find("b.test"), await find("c.test")], ["staging", undefined]);
});

Deno.test("certificateMetrics() reports the expiry of the certificates in use", async () => {
  const certificates = ["a", "b", "c"].map((node) => ({
    node,
    wish: { names: [`${node}.test`], acme },
  }));
  const store = storeOf({
    [keyName(ref, certificates[0].wish)]: await issued(["a.test"], 90, { node: "a" }),
    previous: await issued(["old.test"], 30, { node: "b" }),
  });
  const summaries = { all: () => Promise.resolve([{ view: { ref }, certificates }]) };
  const context = { store, summaries, clock: { nowMs: () => startMs } };
  const [earliest, each] = await certificateMetrics(context as never, true);
  const inDays = (days: number) => (startMs + days * dayMs) / 1_000;
  assert.deepEqual(earliest.samples, [{ value: inDays(30) }]);
  assert.deepEqual(each.samples, [
    { labels: { ...ref, node: "b" }, value: inDays(30) },
    { labels: { ...ref, node: "a" }, value: inDays(90) },
  ]);
});
