/** Tests the one-time deploy warning for an image volume that no Directory persists. */
import assert from "node:assert/strict";
import { FakePodman } from "../support/plugins/fake_podman.ts";
import { IncludedPluginsHost } from "../support/simulation/included_plugins_host.ts";
import { uploadOf } from "../support/simulation/simulated_host.ts";
import { helloRef } from "../support/simulation/simulated_service.ts";

const typed = (name: string) => `org.khutulun:1.0::${name}`;
const image = "registry.example.org/db:1";

const graph = {
  format: 1,
  policies: [],
  outputs: {},
  vertexes: [{
    id: "db",
    name: "db",
    index: 0,
    count: 1,
    types: [typed("Container"), typed("Workload")],
    properties: { image, restart: "on-failure", restart_delay: "1 s", stop_timeout: "10 s" },
  }],
};

Deno.test("a deploy warns of an image volume that no Directory persists, immediately if the image is already pulled", async () => {
  await IncludedPluginsHost.with(async (seeded) => {
    for (const isThere of [false, true]) {
      const podman = new FakePodman("4.3.1");
      podman.declared = ["/data"];
      if (isThere) podman.images.add(image);
      const host = await seeded(undefined, podman.commands);
      const life = await host.start();
      const { services } = life.agent.handlers;
      const upload = uploadOf({ "service.yaml": JSON.stringify(graph) });
      const { atOnce, later } = await host.clock.run((async () => {
        const { problems, generation } = await services.deploy({
          ref: helloRef,
          template: { upload },
        });
        const later: string[] = [];
        const never = new AbortController().signal;
        for await (const { kind, problem } of services.follow(helloRef, generation, never)) {
          assert.notEqual(kind, "failed", problem?.why);
          if (problem) later.push(problem.what);
        }
        return { atOnce: problems.map(({ what }) => what), later };
      })());
      const warning = 'Data that "db" writes to "/data" is lost at each restart';
      assert.deepEqual(atOnce, isThere ? [warning] : []);
      assert.deepEqual(later, [warning]);
      await life.stop();
    }
  });
});
