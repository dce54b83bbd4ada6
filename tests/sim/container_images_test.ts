/** Tests the ownership and the tags of container images. */
import assert from "node:assert/strict";
import { ContainerStory } from "../support/container_story.ts";
import { IncludedPluginsHost } from "../support/included_plugins_host.ts";
import { follow, helloRef } from "../support/simulated_service.ts";

Deno.test("an image that a user loads after a failed pull is used, and survives the deletion of the service", async () => {
  await IncludedPluginsHost.with(async (seeded) => {
    const host = await seeded();
    const story = new ContainerStory(host, "pull");
    const { podman } = story;
    podman.isOffline = true;
    await story.live(async (agent) => {
      const generation = await story.ask(agent);
      while (!podman.lines.some((line) => line.startsWith("podman pull"))) {
        await host.clock.sleep(1_000);
      }
      await host.clock.sleep(1_000);
      podman.images.add("h1:5000/web:one");
      assert.equal((await follow(agent.useCases, generation))?.kind, "settled");
      story.checkRunning();
      await story.delete(agent);
    });
    story.checkGone(["h1:5000/web:one"]);
  });
});

Deno.test("loading an archive never takes the tag of another image, wherever the agent is killed", async () => {
  await IncludedPluginsHost.with(async (seeded) => {
    const begin = async () => {
      const story = new ContainerStory(await seeded(), "load");
      story.podman.images.add("app:1");
      return story;
    };
    const whole = await begin();
    const effects = await whole.live((agent) => whole.deploy(agent));
    assert.equal(whole.podman.contents.get("app:1"), "app:1");
    for (const [index, effect] of effects.entries()) {
      if (!effect.startsWith("run flock ")) continue;
      const story = await begin();
      const stopAt = { effect: index + 1, moment: "after" } as const;
      await story.live((agent) => story.deploy(agent), stopAt);
      // In one case redeploy first; in the other case delete the half-deployed service directly.
      if (!effect.includes("podman load")) await story.live((agent) => story.deploy(agent));
      await story.live((agent) => story.delete(agent));
      story.checkGone(["app:1"], effect);
      assert.equal(story.podman.contents.get("app:1"), "app:1", effect);
    }
  });
});

Deno.test("pulling an image on every restart leaves no dangling images", async () => {
  await IncludedPluginsHost.with(async (seeded) => {
    const story = new ContainerStory(await seeded(), "pull");
    const { podman } = story;
    await story.live(async (agent) => {
      await story.deploy(agent, { pull: "always" });
      for (const version of ["2", "2", "3"]) {
        podman.registry.set("h1:5000/web:one", `version ${version}`);
        const { generation } = await agent.useCases.services.restart(helloRef, []);
        assert.equal((await follow(agent.useCases, generation))?.kind, "settled");
        assert.equal(podman.contents.get("h1:5000/web:one"), `version ${version}`);
        assert.deepEqual([...podman.unnamed], []);
        assert.ok(podman.images.size <= 2, [...podman.images].join());
      }
      await story.delete(agent);
    });
    story.checkGone([]);
  });
});
