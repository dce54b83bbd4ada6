/** Fault sweeps that kill the agent while it creates or deletes child services. */
import assert from "node:assert/strict";
import type { Agent } from "../../../core/agent/mod.ts";
import { client } from "../fixtures/self_modifying_hello.ts";
import { type AgentProcess, SimulatedHost } from "./simulated_host.ts";
import { helloRef } from "./simulated_service.ts";
import { deployParent, site } from "../fixtures/tenants.ts";

const eve = { namespace: "default", service: "tenant-eve" };

/** Returns the sorted greetings of the running web servers. */
export function greetings({ machine }: SimulatedHost): string[] {
  return machine.running().filter(({ argv }) => argv[0] === "web").map(({ env }) => env.GREETING)
    .sort();
}

/** Kills the agent at successive side effects of an operation, until the operation finishes before the kill point. */
async function sweepCrashes(
  stride: number,
  prepare: (life: AgentProcess, host: SimulatedHost) => Promise<void>,
  work: (agent: Agent) => Promise<unknown>,
  check: (life: AgentProcess, host: SimulatedHost, where: string) => Promise<void>,
  settleMs = 30_000,
): Promise<void> {
  const host = await SimulatedHost.seeded();
  for (let effect = 1, isOver = false; !isOver; effect += stride) {
    const before = await host.start();
    await prepare(before, host);
    await before.stop();
    let isDone = false;
    const moment = (["before", "torn", "after"] as const)[(effect / stride | 0) % 3];
    const { faults, where } = await host.die({ effect, moment }, async (agent) => {
      await work(agent);
      isDone = true;
    });
    isOver = faults.effects.length < effect; // not every effect can be torn
    const after = await host.start();
    await host.clock.advance(settleMs);
    await check(after, host, `${where}, ${isDone ? "" : "not "}answered`);
    await after.stop();
  }
}

export const childServiceSweeps = {
  "an acknowledged child service exists, wherever the agent is killed during its creation": (
    stride,
  ) =>
    sweepCrashes(
      stride,
      async ({ agent }, host) => {
        await host.clock.run(deployParent(agent));
        await host.clock.run(agent.handlers.services.delete(eve, {}).catch(() => {}));
        await host.clock.advance(20_000);
        assert.deepEqual(greetings(host), ["hello"]);
      },
      ({ mesh }) => mesh.deployService(client, "tenant-eve", site("eve")),
      async ({ agent: { mesh } }, host, where) => {
        if (where.endsWith(", answered")) {
          assert.deepEqual(greetings(host), ["eve", "hello"], where);
        }
        // A caller that got no response retries immediately.
        await host.clock.run(mesh.deployService(client, "tenant-eve", site("eve")));
        await host.clock.advance(20_000);
        assert.deepEqual(greetings(host), ["eve", "hello"], where);
      },
      5_000,
    ),
  "a child service and its parent are both deleted or both kept, wherever the agent is killed during the deletion":
    (
      stride,
    ) =>
      sweepCrashes(stride, async ({ agent }, host) => {
        await host.clock.run(deployParent(agent));
        await host.clock.advance(20_000);
        await host.clock.run(agent.mesh.deployService(client, "tenant-eve", site("eve")));
        await host.clock.advance(20_000);
        assert.deepEqual(greetings(host), ["eve", "hello"]);
      }, ({ handlers }) =>
        handlers.services.delete(helloRef, {}), async ({ agent: { handlers } }, host, where) => {
        const all = (await host.clock.run(handlers.services.list())).map(({ ref }) =>
          ref.service
        );
        const isKept = all.length > 0 && !where.endsWith(", answered");
        assert.deepEqual(
          [all, greetings(host)],
          isKept ? [["hello", "tenant-eve"], ["eve", "hello"]] : [[], []],
          where,
        );
      }),
} satisfies Record<string, (stride: number) => Promise<void>>;
