/** Tests the ownership and the tags of container images. */
import assert from "node:assert/strict";
import { ContainerLifecycle } from "../support/simulation/container_lifecycle.ts";
import { IncludedPluginsHost } from "../support/simulation/included_plugins_host.ts";
import { follow, helloRef } from "../support/simulation/simulated_service.ts";

Deno.test("an image that a user loads after a failed pull is used, and survives the deletion of the service", async () => {
  await IncludedPluginsHost.with(async (seeded) => {
    const host = await seeded();
    const container = new ContainerLifecycle(host, "pull");
    const { podman } = container;
    podman.isOffline = true;
    await container.runAgent(async (agent) => {
      const generation = await container.ask(agent);
      while (!podman.lines.some((line) => line.startsWith("podman pull"))) {
        await host.clock.sleep(1_000);
      }
      await host.clock.sleep(1_000);
      podman.images.add("h1:5000/web:one");
      assert.equal((await follow(agent.handlers, generation))?.kind, "settled");
      container.checkRunning();
      await container.delete(agent);
    });
    container.checkGone(["h1:5000/web:one"]);
  });
});

Deno.test("loading an archive never takes the tag of another image, wherever the agent is killed", async () => {
  await IncludedPluginsHost.with(async (seeded) => {
    const begin = async () => {
      const container = new ContainerLifecycle(await seeded(), "load");
      container.podman.images.add("app:1");
      return container;
    };
    const whole = await begin();
    const effects = await whole.runAgent((agent) => whole.deploy(agent));
    assert.equal(whole.podman.contents.get("app:1"), "app:1");
    for (const [index, effect] of effects.entries()) {
      if (!effect.startsWith("run flock ")) continue;
      const container = await begin();
      const stopAt = { effect: index + 1, moment: "after" } as const;
      await container.runAgent((agent) => container.deploy(agent), stopAt);
      // In one case redeploy first; in the other case delete the half-deployed service directly.
      if (!effect.includes("podman load")) {
        await container.runAgent((agent) => container.deploy(agent));
      }
      await container.runAgent((agent) => container.delete(agent));
      container.checkGone(["app:1"], effect);
      assert.equal(container.podman.contents.get("app:1"), "app:1", effect);
    }
  });
});

Deno.test("pulling an image on every restart leaves no dangling images", async () => {
  await IncludedPluginsHost.with(async (seeded) => {
    const container = new ContainerLifecycle(await seeded(), "pull");
    const { podman } = container;
    await container.runAgent(async (agent) => {
      await container.deploy(agent, { pull: "always" });
      for (const version of ["2", "2", "3"]) {
        podman.registry.set("h1:5000/web:one", `version ${version}`);
        const { generation } = await agent.handlers.services.restart(helloRef, []);
        assert.equal((await follow(agent.handlers, generation))?.kind, "settled");
        assert.equal(podman.contents.get("h1:5000/web:one"), `version ${version}`);
        assert.deepEqual([...podman.unnamed], []);
        assert.ok(new Set(podman.contents.values()).size <= 2, [...podman.images].join());
      }
      await container.delete(agent);
    });
    container.checkGone([]);
  });
});
