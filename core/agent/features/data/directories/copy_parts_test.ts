/** Tests copying set-aside data between two simulated hosts. */
import assert from "node:assert/strict";
import { TestCluster } from "../../../../../tests/support/simulation/test_cluster.ts";
import {
  deleteAndFollow,
  deployAndFollow,
} from "../../../../../tests/support/simulation/simulated_service.ts";
import { ProblemError } from "../../../../base/mod.ts";
import { IncomingCopy, receiveResponse } from "../../../../copy/mod.ts";
import { copyParts } from "./copy_parts.ts";

Deno.test("another host can copy set-aside data, but only by its id", async () => {
  const cluster = await TestCluster.started(2);
  const { clock } = cluster;
  await clock.run(deployAndFollow(cluster.agent("alpha"), { isAlone: true, content: "data" }));
  const [home] = cluster.running("web");
  const { machine } = cluster.of(home).host;
  const { SITE } = machine.running().find(({ argv }) => argv[0] === "web")!.env;
  machine.disk.append(`${SITE}/page`, new TextEncoder().encode("one"), 0o640, true);
  await clock.run(deleteAndFollow(cluster.agent(home)));
  const [{ copy: id = "" }] = await clock.run(cluster.agent(home).handlers.data.list({}));

  const away = cluster.of(home === "alpha" ? "bravo" : "alpha").host;
  const { ports } = away.ports();
  const ask = cluster.agent(home).peer.copyData.bind(cluster.agent(home).peer);
  const copy = new IncomingCopy({
    ...copyParts(ports, "/run"),
    ask: (request) => ask(id, request),
  }, { id: "7f3c", path: "/srv/site", notes: "/own/copies/7f3c" });
  const signal = new AbortController().signal;
  await clock.run(copy.round(signal, { isLast: true }));
  await clock.run(copy.compare(signal));
  await clock.run(copy.place());
  assert.deepEqual(away.machine.disk.texts("/srv"), { "/srv/site/page": "one" });

  for (const unknown of ["0000", "../../etc", ""]) {
    await assert.rejects(
      clock.run(ask(unknown, { ask: "size" })),
      (error) => error instanceof ProblemError && error.problem.code === "COPY_UNKNOWN",
    );
  }
  const outside = ask(id, { ask: "files", names: ["./../../etc/passwd"] });
  await assert.rejects(clock.run(outside), /outside the copied directory/);
  const size = receiveResponse(clock, await clock.run(ask(id, { ask: "size" })));
  assert.deepEqual(await clock.run(size.next()), { done: true, value: 3 });
  await cluster.close();
});
