/** A restore whose copy has disappeared since the request must not count as done. */
import { doesNotMatch, equal, match } from "node:assert/strict";
import { DataCluster } from "../support/simulation/data_cluster.ts";
import { helloRef } from "../support/simulation/simulated_service.ts";

Deno.test("a restore fails if its copy was deleted by hand, and the current data stays", () =>
  DataCluster.with({}, async (data) => {
    await data.settle(data.handlers.services.delete(helloRef, {}));
    await data.deploy();
    data.write("second");
    const copies = await data.settle(data.handlers.data.list({}));
    data.disk.removeAll(copies.find(({ state }) => state === "aside")!.path!);
    await data.settle(data.handlers.data.restore(helloRef, {}));
    match(await data.why(), /no longer exists[^]*service restart hello site-0/);
    equal(data.page, "second");
    await data.settle(data.handlers.services.restart(helloRef, ["site-0"]));
    doesNotMatch(await data.why(), /no longer exists/);
    equal(data.running.length, 1);
  }));
