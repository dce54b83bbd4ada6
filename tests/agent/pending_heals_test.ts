/** The cause for pending heals of GlusterFS names the host whose brick is behind. */
import { deepEqual } from "node:assert/strict";
import { shareController } from "../../core/agent/features/share/share_controller.ts";
import { failuresAsCauses } from "../../core/agent/services/overview/failures.ts";
import { openStore } from "../../core/store/mod.ts";
import { WebCluster } from "../support/simulation/web_cluster.ts";

const hosts = ["alpha", "bravo", "charlie"];
const bricks = hosts.map((host) => `${host}:/brick`);
const info = `Volume Name: state\nType: Replicate\nStatus: Started\nNumber of Bricks: 1 x 3 = 3\n${
  bricks.map((brick, at) => `Brick${at + 1}: ${brick}\n`).join("")
}`;

/** Each brick lists the entries that another brick lacks. An offline brick has the count "-". */
function summaryOf(counts) {
  return bricks.map((brick, at) =>
    `Brick ${brick}\nStatus: ${
      counts[at] === "-" ? "Transport endpoint is not connected" : "Connected"
    }\nTotal Number of entries: ${counts[at]}\n`
  ).join("\n");
}

Deno.test("pending heals name the host whose brick is behind, and never the reporting host", async () => {
  const web = await WebCluster.started(3);
  const { ports } = web.cluster.of("alpha").host.ports();
  const store = await web.run(
    openStore({ ...ports, root: "/state", writer: { host: "alpha", boot: "test" } }),
  );
  const run = (counts) => ({ argv }) =>
    Promise.resolve({ exit: 0, stdout: argv.includes("heal") ? summaryOf(counts) : info });
  for (
    const [counts, host, reason] of [
      [[2, 2, "-"], "charlie", 'The brick charlie:/brick of volume "state" is offline'],
      [[2, 0, 2], "bravo", 'Volume "state" has files to heal on the brick bravo:/brick'],
      [[2, 1, 2], undefined, 'Volume "state" has files to heal'],
    ]
  ) {
    const controller = shareController({
      ...{ store, host: "alpha", clock: web.cluster.clock, options: { mode: "system" } },
      files: { stat: () => Promise.resolve({}) },
      processes: { run: run(counts) },
      membership: { liveness: () => "alive" },
      stateLocation: {
        ...{ hosts, mount: { type: "fuse.glusterfs", source: "alpha:/state" } },
        refresh: () => Promise.resolve(),
        hostOf: (machine) => machine,
      },
    });
    await web.run(controller.reconcile().then(() => controller.reconcile()));
    const causes = await web.run(failuresAsCauses(store, new Map([["alpha", "alpha"]])));
    deepEqual(causes.map(({ forAll }) => [forAll.host, forAll.reason]), [[host, reason]]);
  }
  await web.cluster.close();
});
