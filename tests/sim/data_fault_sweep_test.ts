/**
 * Fault sweep: kills the agent at each side effect of an operation on a service's data, and checks that no data is lost
 * or unlisted.
 */
import assert from "node:assert/strict";
import type { Agent } from "../../core/agent/mod.ts";
import type { StopMoment } from "../../core/sim/mod.ts";
import { SimulatedHost } from "../support/simulation/simulated_host.ts";
import {
  deleteAndFollow,
  deployAndFollow,
  follow,
  helloRef,
} from "../support/simulation/simulated_service.ts";
import { testSize } from "../support/test_size.ts";

/** Odd, so that the sample alternates between a crash and a power loss. */
const stride = testSize({ sample: 13, full: 1 });

const page = "/own/data/khutulun.hello.site-0/page";

/** Writes and syncs a file, as the service would. */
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

async function restore({ handlers }: Agent): Promise<unknown> {
  return await follow(handlers, (await handlers.data.restore(helloRef, {})).generation);
}

async function live(host: SimulatedHost, ...commands: ((agent: Agent) => Promise<unknown>)[]) {
  const life = await host.start();
  for (const each of commands) await host.clock.run(each(life.agent));
  await host.clock.advance(30_000);
  const data = await host.clock.run(life.agent.handlers.data.list({}));
  await life.stop();
  return data.map(({ directory, state }) => `${directory} ${state}`);
}

interface Sweep {
  readonly command: (agent: Agent) => Promise<unknown>;
  /**
   * The allowed disk contents and data listings after the agent restarts: the state before the command or the state
   * after it.
   */
  readonly ends: readonly (readonly [pages: readonly string[], data: readonly string[]])[];
  /** Whether the service was deleted and redeployed before the command. */
  readonly isSecond?: boolean;
}

const sweeps: Readonly<Record<string, Sweep>> = {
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
  { command, ends, isSecond }: Sweep,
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

for (const [name, sweep] of Object.entries(sweeps)) {
  Deno.test(`data stays intact and listed if the agent is killed at any side effect of a ${name}`, async () => {
    let count = 0;
    for (let effect = 1; effect < 1_000; effect += stride) {
      let isPast = false;
      // A crash after one side effect is equivalent to a crash before the next.
      for (const moment of ["before", "torn"] as const) {
        const end = await killOnce(sweep, { effect, moment }, effect % 2 === 0);
        if (end === "past") isPast = true;
        if (end === "killed") count++;
      }
      if (isPast) break;
    }
    assert(count > 20 / stride, `${count} kills`);
  });
}
