/** The agent is ended at each effect of what touches the data of a service; nothing that was written is lost, or in no list. */
import assert from "node:assert/strict";
import type { Agent } from "../../core/agent/mod.ts";
import type { StopMoment } from "../../core/sim/mod.ts";
import { SimulatedHost } from "../support/simulated_host.ts";
import {
  deleteAndFollow,
  deployAndFollow,
  follow,
  helloRef,
} from "../support/simulated_service.ts";
import { testSize } from "../support/test_size.ts";

/** Odd, so that the sample alternates between a crash and a power loss. */
const stride = testSize({ sample: 9, full: 1 });

const page = "/own/data/khutulun.hello.site-0/page";

/** Writes a page as the service would, lasting. */
function write({ machine }: SimulatedHost, text: string): void {
  machine.disk.append(page, new TextEncoder().encode(text), 0o644, true);
  machine.disk.syncAll();
}

function pages(host: SimulatedHost): string[] {
  return Object.entries(host.files()).filter(([path]) => path.endsWith("/page"))
    .map(([path, text]) => `${path === page ? "used" : "aside"} ${text}`).sort();
}

async function deploy(agent: Agent): Promise<unknown> {
  return await deployAndFollow(agent, { content: "data" });
}

async function restore({ useCases }: Agent): Promise<unknown> {
  return await follow(useCases, (await useCases.data.restore(helloRef, {})).generation);
}

async function live(host: SimulatedHost, ...commands: ((agent: Agent) => Promise<unknown>)[]) {
  const life = await host.start();
  for (const each of commands) await host.clock.run(each(life.agent));
  await host.clock.advance(30_000);
  const data = await host.clock.run(life.agent.useCases.data.list({}));
  await life.stop();
  return data.map(({ directory, state }) => `${directory} ${state}`);
}

interface Walk {
  readonly command: (agent: Agent) => Promise<unknown>;
  /** What is on the disk, and what is listed, once the agent is back: as before, or as it should be after the command. */
  readonly ends: readonly (readonly [pages: readonly string[], data: readonly string[]])[];
  /** Before the command, the service was deleted and deployed again. */
  readonly isSecond?: boolean;
}

const walks: Readonly<Record<string, Walk>> = {
  delete: {
    command: deleteAndFollow,
    ends: [[["used one"], ["site-0 used"]], [["aside one"], ["site-0 aside"]]],
  },
  restore: {
    isSecond: true,
    command: restore,
    ends: [
      [["aside one", "used two"], ["site-0 used", "site-0 aside"]],
      [["aside two", "used one"], ["site-0 used", "site-0 aside"]],
    ],
  },
};

async function killOnce(
  { command, ends, isSecond }: Walk,
  stopAt: { readonly effect: number; readonly moment: StopMoment },
  isPowerLost: boolean,
): Promise<"killed" | "survived" | "past"> {
  const host = await SimulatedHost.seeded();
  await live(host, deploy);
  write(host, "one");
  if (isSecond) {
    await live(host, deleteAndFollow, deploy);
    write(host, "two");
  }
  const { faults, where } = await host.die(stopAt, command);
  if (!faults.isStopped) return faults.effects.length < stopAt.effect ? "past" : "survived";
  if (isPowerLost) {
    host.machine.powerLoss();
    host.machine.boot();
  }
  const data = await live(host);
  const found = [pages(host), data];
  const isRight = ends.some((end) => JSON.stringify(end) === JSON.stringify(found));
  assert(isRight, `${where}${isPowerLost ? ", without power" : ""}: ${JSON.stringify(found)}`);
  return "killed";
}

for (const [name, walk] of Object.entries(walks)) {
  Deno.test(`data is whole and listed, at whichever effect of a ${name} the agent is killed`, async () => {
    let count = 0;
    for (let effect = 1; effect < 1_000; effect += stride) {
      let isPast = false;
      // After one effect is before the next.
      for (const moment of ["before", "torn"] as const) {
        const end = await killOnce(walk, { effect, moment }, effect % 2 === 0);
        if (end === "past") isPast = true;
        if (end === "killed") count++;
      }
      if (isPast) break;
    }
    assert(count > 20 / stride, `${count} kills`);
  });
}
