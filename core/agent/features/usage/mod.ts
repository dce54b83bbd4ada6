/** The CPU, memory and disk use of instances. Hosts measure only on request, and store nothing. */
import type { Feature } from "../../engine/feature.ts";
import type { Kernel } from "../../engine/mod.ts";
import { LocalUsage } from "./local_usage.ts";
import { usageHandlers } from "./operations.ts";
import { usageMetrics } from "./usage_metrics.ts";

export function usageFeature(kernel: Kernel) {
  const local = new LocalUsage(kernel);
  return {
    handlers: usageHandlers(kernel, local),
    peerHandlers: { localUsage: (wanted) => local.measure(wanted) },
    status: {
      metrics: async (perService) =>
        perService ? usageMetrics(await local.measure({}, { needsRates: false })) : [],
    },
  } satisfies Feature;
}
