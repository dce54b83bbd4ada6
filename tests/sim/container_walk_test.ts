/**
 * Fault sweep for a container: kills the agent at each side effect while it fetches the image, starts the container,
 * and removes both.
 */
import type { StopMoment } from "../../core/sim/mod.ts";
import { ContainerStory } from "../support/container_story.ts";
import { IncludedPluginsHost } from "../support/included_plugins_host.ts";
import { testSize } from "../support/test_size.ts";

const stride = testSize({ sample: 9, full: 1 });

const commands = /^run (flock|podman (pull|build|tag|\w+ rm)|systemctl) /;
/** Matches the agent's writes to local files and to its status file in shared storage. */
const writes = /^\w+ \/(own\/ledger|own\/data|etc\/containers|state\/.*\/observed)\b/;

/** Returns when to kill the agent: both before and after a command, and alternately during or after a write. */
function momentsOf(effect: string, index: number): readonly StopMoment[] {
  if (commands.test(effect)) return ["before", "after"];
  return writes.test(effect) ? [index % 2 === 0 ? "torn" : "after"] : [];
}

for (const way of ["pull", "build", "load"] as const) {
  for (const chapter of ["deploy", "delete"] as const) {
    Deno.test(`killing the agent at any step of a container's ${chapter} (image source: ${way}) leaves no duplicates or leftovers`, async () => {
      await IncludedPluginsHost.with(async (seeded) => {
        const begin = async () => {
          const story = new ContainerStory(await seeded(), way);
          if (chapter === "delete") await story.live((agent) => story.deploy(agent));
          return story;
        };
        const whole = await begin();
        const effects = await whole.live((agent) => whole[chapter](agent));
        const kills = effects.flatMap((effect, index) =>
          momentsOf(effect, index).map((moment) => ({ effect, index, moment }))
        );
        for (const { effect, index, moment } of kills.filter((_, at) => at % stride === 0)) {
          const where = `killed ${moment} ${effect}`;
          const story = await begin();
          await story.live((agent) => story[chapter](agent), { effect: index + 1, moment });
          if (chapter === "deploy") {
            await story.live((agent) => story.deploy(agent));
            story.checkRunning(where);
          }
          await story.live((agent) => story.delete(agent));
          story.checkGone([], where);
        }
      });
    });
  }
}
