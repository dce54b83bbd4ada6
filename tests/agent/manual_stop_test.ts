/** Tests of a unit that an administrator stops with systemctl, with the built-in plugins. */
import { deepEqual, match } from "node:assert/strict";
import { describeInstance } from "../../core/agent/features/status/inspect/describe_instance.ts";
import { IncludedPluginsHost } from "../support/simulation/included_plugins_host.ts";
import { deployHello } from "../support/simulation/simulated_service.ts";

Deno.test("why() does not call a service ready if one of its units was stopped by hand", async () => {
  await IncludedPluginsHost.with(async (seeded) => {
    const host = await seeded();
    const life = await host.start();
    await deployHello(host, life);
    const whyAfter = async (verb: string, instance: string) => {
      const argv = ["systemctl", verb, `khutulun.hello.${instance}.service`];
      await host.clock.run(life.processes.run({ argv, timeoutMs: 10_000 }));
      await host.clock.advance(10_000);
      return await host.clock.run(life.agent.handlers.why("hello", "default"));
    };
    const { phase, lines, fix } = await whyAfter("stop", "client-0");
    match(fix!, /khutulun service restart/);
    match(lines[0], /^1 of \d+ instances of "hello" are not ready$/);
    deepEqual(phase, "degraded");
    deepEqual((await whyAfter("stop", "web-0")).phase, "stopped");
    deepEqual((await whyAfter("start", "web-0")).phase, "degraded");
    deepEqual((await whyAfter("start", "client-0")).phase, "ready");
    await life.stop();
  });
});

Deno.test("why() suggests a restart for a program that has exited and is not restarted", () => {
  const state = {
    ref: { namespace: "default", service: "ends" },
    observed: new Map(),
    away: new Set(),
    instances: [],
  };
  const instance = { id: "app-0", host: "alpha", want: "running" };
  match(
    String(describeInstance(state as never, instance as never, "stopped").fix),
    /khutulun service restart ends app-0$/,
  );
});
