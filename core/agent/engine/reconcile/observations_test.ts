import assert from "node:assert/strict";
import type { ObservedSpec } from "../../../store/mod.ts";
import type { BuiltItem } from "../../services/items/built_item.ts";
import { buildStatus } from "./observations.ts";

/** Builds the status that follows `before` for one ready process with the given pid. */
function seen(before: ObservedSpec | undefined, pid: number, at: string) {
  const items = [{
    item: { id: "web-0", want: "running", epoch: 1, revision: 1 },
  }] as unknown as BuiltItem[];
  const findings = new Map([["web-0", { phase: "ready" as const, attributes: { pid } }]]);
  return buildStatus(before, { acted: 2, items, findings, removed: [], at });
}

Deno.test("buildStatus() keeps the `since` time and reports no phase change for an unchanged ready process", () => {
  const first = seen(undefined, 10, "noon");
  const { spec, phases } = seen(first.spec, 10, "one");
  assert.deepEqual([spec.items[0].since, phases], ["noon", []]);
});

Deno.test("buildStatus() reports a phase change if a ready process has a new pid", () => {
  const first = seen(undefined, 10, "noon");
  const { spec, phases } = seen(first.spec, 11, "one");
  assert.equal(spec.items[0].since, "one");
  assert.deepEqual(phases.map(({ item, from, to }) => [item, from, to]), [
    ["web-0", "ready", "ready"],
  ]);
});

Deno.test("buildStatus() notifies other hosts only if more than a message text has changed", () => {
  const items = [{
    item: { id: "web-0", want: "running", epoch: 1, revision: 1 },
  }] as unknown as BuiltItem[];
  const waiting = (why: string, before?: ObservedSpec, busy?: string) => {
    const finding = { phase: "pending" as const, why, attributes: {}, ...(busy && { busy }) };
    const findings = new Map([["web-0", finding]]);
    return buildStatus(before, { acted: 2, items, findings, removed: [], at: "noon" });
  };
  const first = waiting("for 10 s", undefined, "for 10 s");
  const second = waiting("for 20 s", first.spec, "for 20 s");
  const third = waiting("for 20 s", second.spec);
  assert.deepEqual([first, second, third].map(({ changed, isNews }) => [changed, isNews]), [
    [true, true],
    [true, false],
    [true, true],
  ]);
});

Deno.test("buildStatus() notifies only the draining host of an acknowledgement, all hosts of a teardown, and none of a removal", () => {
  const status = (before: ObservedSpec | undefined, letGo: string[]) =>
    buildStatus(before, {
      acted: 2,
      items: [],
      findings: new Map(),
      removed: [],
      at: "noon",
      draining: { letGo },
    });
  const added = status(status(undefined, []).spec, ["web-0@1"]);
  const removed = status(added.spec, []);
  assert.deepEqual([added.hasAcknowledged, added.isNews], [true, false]);
  assert.deepEqual([removed.changed, removed.hasAcknowledged, removed.isNews], [
    true,
    false,
    false,
  ]);
  assert.equal(status(removed.spec, ["web-0@teardown"]).isNews, true);
});

Deno.test("buildStatus() keeps a failed item in the phase failed while it is being retried", () => {
  const end = { how: "It ended with exit code 3", exitCode: 3 };
  const failed = { phase: "failed", why: "exit code 3", end, attributes: { pid: 10 } } as const;
  const starting = { phase: "starting", why: "not yet", attributes: { pid: 11 } } as const;
  const ready = { phase: "ready", attributes: { pid: 11 } } as const;
  const nextStatus = (
    before: ObservedSpec | undefined,
    found: typeof failed | typeof starting | typeof ready,
    at: string,
    { acted = 2, revision = 1 } = {},
  ) => {
    const item = { id: "web-0", want: "running", epoch: 1, revision };
    return buildStatus(before, {
      acted,
      items: [{ item }] as unknown as BuiltItem[],
      findings: new Map([["web-0", found]]),
      removed: [],
      at,
    }).spec;
  };
  const since = ({ items: [it] }: ObservedSpec) => [it.phase, it.failedSince ?? it.since];
  const first = nextStatus(undefined, failed, "noon");
  const second = nextStatus(first, starting, "one");
  assert.deepEqual(since(second), ["failed", "noon"]);
  assert.deepEqual([second.items[0].why, second.items[0].end], ["exit code 3", end]);
  const third = nextStatus(second, failed, "two");
  assert.deepEqual(since(third), ["failed", "noon"]);
  assert.deepEqual(since(nextStatus(third, ready, "three")), ["ready", "three"]);
  assert.deepEqual(since(nextStatus(third, starting, "three", { acted: 3 })), [
    "starting",
    "three",
  ]);
  const restarted = nextStatus(third, starting, "three", { acted: 3, revision: 2 });
  assert.deepEqual(since(restarted), ["starting", "three"]);
});
