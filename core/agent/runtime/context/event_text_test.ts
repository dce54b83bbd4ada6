import assert from "node:assert/strict";
import { eventTypes, formatEvent } from "./event_text.ts";
import type { AgentEvent } from "./events.ts";

const ref = { namespace: "default", service: "shop" };

function check(event: AgentEvent, expected: string): void {
  assert.equal(formatEvent({ ref, item: "web-0", ...event }), expected);
}

Deno.test("formatEvent() explains why a service has a new generation", () => {
  const counts = { generation: 3, changes: 1, instances: 2 };
  const checkGeneration = (
    type: "changed" | "deployed" | "failed-over",
    data: object,
    expected: string,
  ) =>
    check(
      { type, data: { ...counts, ...data } } as AgentEvent,
      `${expected} (generation 3): changes 1 of 2 instances`,
    );
  checkGeneration("deployed", { action: "deploy" }, 'Deployed "shop"');
  checkGeneration("changed", { action: "roll-back" }, 'Rolling "shop" back after a failure');
  checkGeneration("changed", { action: "roll-back", to: 1 }, 'Rolling "shop" back to request 1');
  const asked = { ...counts, action: "restart", askedBy: "admin:ann" } as const;
  const restart = 'Restarting "shop" (generation 3): changes 1 of 2 instances (by admin:ann)';
  check({ type: "changed", data: asked }, restart);
  const proposal = { by: "shop/scaler-0", inputs: ["copies"], why: "the load is 1.9" };
  checkGeneration(
    "changed",
    { action: "propose", ...proposal },
    'shop/scaler-0 changed "copies": the load is 1.9',
  );
  const move = { action: "move", instance: "web-0", from: "alpha", to: "beta" };
  checkGeneration("changed", move, 'web-0 of "shop" moves from host "alpha" to "beta"');
  const lost = [{ host: "beta", hasLeft: false }, { host: "gamma", hasLeft: true }];
  checkGeneration(
    "failed-over",
    { action: "fail-over", by: "alpha", lost },
    'Host "alpha" started a failover of "shop", because host "beta" is down, host "gamma" has left',
  );
});

Deno.test("formatEvent() describes changes to an instance", () => {
  const moved = { generation: 3, from: "alpha", to: "beta", why: 'host "alpha" is down' };
  check(
    { type: "moved", data: moved },
    'web-0 moves from host "alpha" to "beta": host "alpha" is down',
  );
  check({ type: "changed", data: { generation: 3 } }, "web-0 changes");
  const asked = { generation: 3, why: "a restart was requested", askedBy: "admin:ann" };
  check({ type: "changed", data: asked }, "web-0 changes: a restart was requested (by admin:ann)");
  check({ type: "ready", data: {} }, "web-0 is ready");
  check({ type: "ready", data: { isAgain: true } }, "web-0 restarted and is ready");
  check({ type: "degraded", data: { why: "It hangs" } }, "web-0 is degraded: it hangs");
  check({ type: "failed", data: { why: "Cannot start web-0" } }, "Cannot start web-0");
  check({ type: "failed", data: { isAgain: true } }, "web-0 is failed");
  check({ type: "restarted", data: { count: 1 } }, "web-0 exited and was restarted");
});

Deno.test("formatEvent() describes changes to a host", () => {
  const host = "alpha";
  const drained = { host, drained: true, cordoned: true, labels: {} } as const;
  check({ type: "host", data: drained }, 'Host "alpha" is being drained');
  const opened = { host, cordoned: false, labels: { zone: "a", rack: null } };
  check(
    { type: "host", data: opened },
    'Host "alpha" accepts instances again, gets label "zone": "a", loses label "rack"',
  );
});

Deno.test("docs/reference/monitoring.md lists the types of events", async () => {
  const page = await Deno.readTextFile(
    new URL("../../../../docs/reference/monitoring.md", import.meta.url),
  );
  const [, section] = page.split("\n## Event types\n");
  const rows = section.split("\n## ")[0].split("\n").filter((line) => line.startsWith("| "));
  const listed = rows.flatMap((row) => [...row.matchAll(/`([a-z-]+)`/g)].map(([, type]) => type));
  assert.deepEqual(listed.sort(), eventTypes.toSorted());
});
