import assert from "node:assert/strict";
import { models } from "../../../../tests/support/plugins/model_plugins.ts";
import { SimulatedHost } from "../../../../tests/support/simulation/simulated_host.ts";
import { deployHello } from "../../../../tests/support/simulation/simulated_service.ts";

/** A time well before the first periodic resync pass. */
const soonMs = 20_000;

/** Makes the program exit right after the nth call to its plugin in the agent's first pass. */
async function endsAfterCall(calls: number) {
  let left = Infinity;
  const host = await SimulatedHost.seeded({}, {
    process: async (request, ...rest) => {
      const answer = await models.process(request, ...rest);
      if (--left === 0) host.machine.exit(host.machine.running()[0]);
      return answer;
    },
  });
  const before = await host.start();
  await deployHello(host, before, { isAlone: true });
  await before.stop();
  left = calls;
  const life = await host.start();
  await host.clock.advance(soonMs);
  const running = host.machine.running().length;
  await life.stop();
  return { hasEnded: left <= 0, running };
}

Deno.test("a program that exits at any point during the agent's first pass is restarted", async () => {
  let calls = 1;
  for (; calls < 20; calls++) {
    const { hasEnded, running } = await endsAfterCall(calls);
    if (!hasEnded) break;
    assert.equal(running, 1, `it ended after call ${calls} of its plugin`);
  }
  assert(calls > 2, "a pass observes and plans");
});
