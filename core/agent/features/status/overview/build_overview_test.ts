import assert from "node:assert/strict";
import { largeCluster } from "../../../../../tests/support/fixtures/large_cluster.ts";
import type { ServiceWithStatus } from "../../../engine/status/service_status.ts";
import { findCauses } from "../../../services/overview/find_causes.ts";
import { buildOverview } from "./build_overview.ts";

function summary(
  service: string,
  copies: ServiceWithStatus["standing"]["copies"],
  { phase = "ready", changed = "noon", namespace = "default" } = {},
): ServiceWithStatus {
  const view = { ref: { namespace, service }, template: "t", generation: 1, changed };
  return {
    view: { ...view, ready: 0, wanted: 0 },
    own: { phase, causes: [] },
    status: { phase, causes: [] },
    hosts: [],
    standing: { copies, troubles: [] },
  };
}

Deno.test("the overview lists unhealthy services first, then the most recently changed", () => {
  const hosts = [{ name: "alpha", address: "10.0.0.1" }, { name: "b.lan", id: "b", address: "" }];
  const board = buildOverview([
    summary("old", { ready: { web: ["alpha", "b", "b"] } }, { changed: "2026-01-01" }),
    summary("new", { ready: { web: ["b"] } }, { changed: "2026-01-02", namespace: "team" }),
    summary("wait", { waits: { web: ["gone"] } }, { phase: "working" }),
    summary("shop", { ready: { web: ["b"] }, failed: { mailer: ["b"] } }, { phase: "failed" }),
  ], hosts);
  assert.deepEqual(board, {
    ready: 5,
    wanted: 7,
    hosts,
    services: [
      { name: "shop", phase: "failed", ready: { web: [1] }, failed: { mailer: [1] } },
      { name: "wait", phase: "working", waits: { web: [-1] } },
      { name: "new", namespace: "team", ready: { web: [1] } },
      { name: "old", ready: { web: [0, 1, 1] } },
    ],
  });
});

Deno.test("an overview of 300 hosts, 1,000 services and 7,000 processes is at most 100 KB", () => {
  const { hosts, summaries } = largeCluster({ hosts: 300, services: 1_000, processes: 7_000 });
  const causes = findCauses({
    services: summaries.map(({ view: { ref }, standing }) => ({ ref, ...standing })),
    hosts: hosts.map(({ name, liveness = "alive" as const }) => ({ id: name, name, liveness })),
  });
  const board = { ...buildOverview(summaries, hosts), causes };
  assert.equal(board.wanted, 7_000);
  assert.deepEqual(causes.map(({ kind, count }) => [kind, count]), [["host", 2], ["instances", 5]]);
  const { length } = JSON.stringify(board);
  assert.ok(length <= 100 * 1_024, `${length} bytes`);
});
