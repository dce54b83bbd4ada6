import { createHash } from "node:crypto";
import { stableJson } from "../../base/mod.ts";
import type { Instance } from "../instances/instance.ts";
import type { HostPlan, ServicePlan } from "./service_plan.ts";
import type { Step } from "../steps/step.ts";

/** A complete plan: the placement of the service, and the steps of every reachable host. */
export interface WholePlan {
  readonly service: ServicePlan;
  readonly hosts: readonly HostPlan[];
}

/**
 * Returns a digest of a plan's effects: the service, base generation, instances, claims and ordered steps. Reasons and
 * descriptions are excluded.
 */
export function planDigest({ service, hosts }: WholePlan): string {
  const { ref, baseGeneration } = service;
  const instances = service.instances.map(withoutStopRequest);
  const steps = hosts.map(({ host, steps, waits }) => ({
    host,
    waits,
    steps: steps.map(withoutDescription),
  }));
  const hash = createHash("sha256").update(stableJson({ ref, baseGeneration, instances, steps }));
  return `sha256:${hash.digest("hex")}`;
}

/** Omits the author and time of a stop, so that previewing a stop and then applying it gives the same digest. */
function withoutStopRequest({ stopped: _, ...instance }: Instance): Omit<Instance, "stopped"> {
  return instance;
}

/** Omits a step's description. */
function withoutDescription({ why: _why, ...rest }: Step): Omit<Step, "why"> {
  return rest;
}
