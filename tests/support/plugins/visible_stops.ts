import type { Step } from "../../../core/plan/mod.ts";
import type { PluginModel } from "../../../core/sim/mod.ts";

type HostFunctions = Parameters<PluginModel>[1];

/**
 * The process model replaces a process in one step. With these host functions, it first stops a web server in a step of its own, as
 * `systemctl restart` does.
 */
export const withVisibleStops =
  (request: Parameters<PluginModel>[0], host: HostFunctions): HostFunctions =>
  async (name, input) => {
    const { step, pidPath } = input as { step: Step; pidPath: string };
    const isRestart = name === "spawn" && step.item.startsWith("web") &&
      request.items.some(({ id, owned }) => id === step.item && owned.length > 0);
    if (!isRestart) return await host(name, input);
    const key = `stop ${step.item}`;
    await host("end", {
      step: { key, item: step.item, why: key, gate: "start" },
      pidPath,
      graceMs: 1_000,
    });
    return await host(name, { ...input, step: { ...step, needs: [key] } });
  };
