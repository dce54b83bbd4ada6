import type { WaitReason } from "../../base/mod.ts";
import type { Clout } from "../../clout/mod.ts";
import type { Instance } from "../instances/instance.ts";

/**
 * The fencing deadline: within this time after its last successful heartbeat write, a host starts to stop its exclusive
 * instances. If the agent is dead, the guard process stops them.
 */
export const fenceMs = 60_000;

/** A safety margin for clock drift between hosts and for write latency. */
const marginMs = 20_000;

/** The default stop timeout of an instance. */
const stopDefaultMs = 10_000;

/** Returns how long a host must be silent before another host may start its exclusive instances. */
export function exclusiveWaitMs(stopMs = stopDefaultMs): number {
  return fenceMs + stopMs + marginMs;
}

/** Whether an instance must never run on two hosts at once (the node property `exclusive`). */
export function isExclusive(clout: Clout, { vertex }: Pick<Instance, "vertex">): boolean {
  return clout.vertexes.get(vertex)?.properties.get("exclusive") === true;
}

/**
 * Returns the reason and the remaining time if an exclusive instance must wait because it may still run on another
 * host. Returns `undefined` if the instance may start.
 *
 * Every previous host must either have removed the instance, or have left its heartbeat unchanged for the fencing
 * period, as measured by the local clock (`stillMs`). Instances on a host that was declared lost are not in
 * `instances`.
 */
export function whyNotExclusive(
  instance: Instance,
  instances: readonly Instance[],
  others: {
    readonly isRemoved: (instance: Instance) => boolean;
    readonly stillMs: (host: string) => number;
    readonly stopMs?: number;
  },
): WaitReason & { readonly leftMs: number } | undefined {
  const neededMs = exclusiveWaitMs(others.stopMs);
  for (const other of instances) {
    if (other.id !== instance.id || other.want !== "absent" || other.host === instance.host) {
      continue;
    }
    if (others.isRemoved(other)) continue;
    const leftMs = neededMs - others.stillMs(other.host);
    if (leftMs <= 0) continue;
    return {
      code: "WAIT_EXCLUSIVE",
      why:
        `it is exclusive, and host "${other.host}" may still run it: it starts once that host has ` +
        `stopped it, or was silent for ${Math.ceil(neededMs / 1_000)} s`,
      leftMs,
    };
  }
  return undefined;
}
