/**
 * A container whose agent is killed at each of its effects on the host: while it brings the image, starts the container, and takes
 * both away.
 */
import type { StopMoment } from "../../core/sim/mod.ts";
import { ContainerStory } from "../support/container_story.ts";
import { IncludedPluginsHost } from "../support/included_plugins_host.ts";
import { testSize } from "../support/test_size.ts";

const stride = testSize({ sample: 9, full: 1 });

const commands = /^run (flock|podman (pull|build|tag|\w+ rm)|systemctl) /;
/** What the agent writes on this host, and what it tells the others of it. */
const writes = /^\w+ \/(own\/ledger|own\/data|etc\/containers|state\/.*\/observed)\b/;

/** When the agent is killed: at each command both before and after it, else by turns. */
function momentsOf(effect: string, index: number): readonly StopMoment[] {
  if (commands.test(effect)) return ["before", "after"];
  return writes.test(effect) ? [index % 2 === 0 ? "torn" : "after"] : [];
}

for (const way of ["pull", "build", "load"] as const) {
  for (const chapter of ["deploy", "delete"] as const) {
    Deno.test(`an agent is killed at each step of a ${chapter} whose image comes by ${way}: nothing is doubled or left`, async () => {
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
