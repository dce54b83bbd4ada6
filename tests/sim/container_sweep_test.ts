/**
 * Fault sweep for a container: kills the agent at each side effect while it fetches the image, starts the container,
 * and removes both.
 */
import type { StopMoment } from "../../core/sim/mod.ts";
import { ContainerLifecycle } from "../support/simulation/container_lifecycle.ts";
import { IncludedPluginsHost } from "../support/simulation/included_plugins_host.ts";
import { testSize } from "../support/test_size.ts";

const stride = testSize({ sample: 13, full: 1 });

const commands = /^run (flock|podman (pull|build|tag|\w+ rm)|systemctl) /;
/** Matches the agent's writes to local files and to its status file in shared storage. */
const writes = /^\w+ \/(own\/ledger|own\/data|etc\/containers|state\/.*\/observed)\b/;

/** Returns when to kill the agent: both before and after a command, and alternately during or after a write. */
function momentsOf(effect: string, index: number): readonly StopMoment[] {
  if (commands.test(effect)) return ["before", "after"];
  return writes.test(effect) ? [index % 2 === 0 ? "torn" : "after"] : [];
}

for (const way of ["pull", "build", "load"] as const) {
  for (const stage of ["deploy", "delete"] as const) {
    Deno.test(`killing the agent at any step of a container's ${stage} (image source: ${way}) leaves no duplicates or leftovers`, async () => {
      await IncludedPluginsHost.with(async (seeded) => {
        const begin = async () => {
          const container = new ContainerLifecycle(await seeded(), way);
          if (stage === "delete") await container.runAgent((agent) => container.deploy(agent));
          return container;
        };
        const whole = await begin();
        const effects = await whole.runAgent((agent) => whole[stage](agent));
        const kills = effects.flatMap((effect, index) =>
          momentsOf(effect, index).map((moment) => ({ effect, index, moment }))
        );
        for (const { effect, index, moment } of kills.filter((_, at) => at % stride === 0)) {
          const where = `killed ${moment} ${effect}`;
          const container = await begin();
          await container.runAgent((agent) => container[stage](agent), {
            effect: index + 1,
            moment,
          });
          if (stage === "deploy") {
            await container.runAgent((agent) => container.deploy(agent));
            container.checkRunning(where);
          }
          await container.runAgent((agent) => container.delete(agent));
          container.checkGone([], where);
        }
      });
    });
  }
}
