import { deepEqual } from "node:assert/strict";
import { PathFaults } from "./path_faults.ts";
import { changeDocument, openStore } from "../../../store/mod.ts";
import { TestCluster } from "../../../../tests/support/simulation/test_cluster.ts";

Deno.test("republish() removes this host's faults that a restored state has brought back", async () => {
  const cluster = await TestCluster.started(1);
  const { ports } = cluster.of("alpha").host.ports();
  await cluster.clock.run((async () => {
    const store = await openStore({
      ...ports,
      root: "/state",
      writer: { host: "x", boot: "test" },
    });
    const faults = new PathFaults({ clock: ports.clock, host: "x", store });
    await faults.report("probe", []);
    const fault = { kind: "path", title: "Blocked", why: "A rule", since: "" };
    const failures = { "path x probe ports": fault, "path y probe ports": fault };
    await changeDocument(store.maintenance.failures(), () => ({ failures }));
    await faults.republish();
    const { spec } = await store.maintenance.failures().newest();
    deepEqual(Object.keys(spec.failures), ["path y probe ports"]);
  })());
  await cluster.close();
});
