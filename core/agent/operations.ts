/** Collects the API operations and handlers of the kernel and of all features. */

import { jsonToClout } from "../clout/mod.ts";
import { planLocalHost } from "./engine/deploy/local_plan.ts";
import type { Feature, PeerRequestHandlers } from "./engine/feature.ts";
import { HookChain } from "./engine/hook_chain.ts";
import type { Kernel } from "./engine/mod.ts";
import { engineHandlers, engineOperations } from "./engine/operations.ts";
import {
  type confinementHandlers,
  confinementOperations,
} from "./features/confinement/operations.ts";
import { type dataHandlers, dataOperations } from "./features/data/operations.ts";
import { type hostHandlers, hostOperations } from "./features/hosts/operations.ts";
import { type recoveryHandlers, recoveryOperations } from "./features/recovery/operations.ts";
import { type securityHandlers, securityOperations } from "./features/security/operations.ts";
import { type statusHandlers, statusOperations } from "./features/status/operations.ts";
import { type taskHandlers, taskOperations } from "./features/tasks/operations.ts";
import { ownedHere } from "./runtime/members/owned_resources.ts";
import type { PeerHandlers } from "./runtime/members/peers.ts";
import { unclaimedListeners } from "./services/claims/claim_controllers.ts";
import { packageHandlers, packageOperations } from "./services/packages/operations.ts";
import { type stateMoveHandlers, stateMoveOperations } from "./features/state_move/operations.ts";
import { type usageHandlers, usageOperations } from "./features/usage/operations.ts";

/** The schemas and the handler of every operation, by operation name. */
export const declarations = {
  ...packageOperations,
  ...engineOperations,
  ...dataOperations,
  ...taskOperations,
  ...hostOperations,
  ...recoveryOperations,
  ...stateMoveOperations,
  ...securityOperations,
  ...confinementOperations,
  ...statusOperations,
  ...usageOperations,
};

/** The agent's in-process API. A handler throws a `ProblemError`, or returns `problems` if there can be several. */
export type ApiHandlers = Intersection<
  ReturnType<
    | typeof packageHandlers
    | typeof engineHandlers
    | typeof confinementHandlers
    | typeof dataHandlers
    | typeof taskHandlers
    | typeof hostHandlers
    | typeof recoveryHandlers
    | typeof stateMoveHandlers
    | typeof securityHandlers
    | typeof statusHandlers
    | typeof usageHandlers
  >
>;

export function kernelHandlers(kernel: Kernel) {
  return [{ handlers: packageHandlers(kernel, kernel.ports.pluginRuntime) }, {
    handlers: engineHandlers(kernel),
  }] as const;
}

/** The peer operations that belong to the kernel. Each feature adds its own `peerHandlers` and `peerRequests`. */
export function kernelPeerHandlers(
  kernel: Kernel,
  features: readonly Feature[],
): Pick<PeerHandlers, "unmetRequirements" | "hostPlan" | "owned" | "upkeep"> {
  const requests = new HookChain<PeerRequestHandlers>([
    { listeners: async () => ({ listeners: await unclaimedListeners(kernel) }) },
    ...features.flatMap(({ peerRequests }) => peerRequests ?? []),
  ]);
  return {
    unmetRequirements: (requirements) => kernel.requirementChecker.unmet(requirements),
    hostPlan: async (request) => await planLocalHost(kernel, request, jsonToClout(request.clout)),
    owned: (filter) => ownedHere(kernel, filter),
    // The compiler cannot see that a request fits the handler of its own kind.
    upkeep: async (request) =>
      Object.assign({}, ...await requests.run(request.ask, request as never)),
  };
}

type Intersection<Union> = (Union extends unknown ? (each: Union) => void : never) extends
  (all: infer All) => void ? All : never;

/** Merges the handlers of all features. Several features may add to one group, such as `services`. */
export function mergeHandlers<Each extends Feature, Part extends "handlers" | "peerHandlers">(
  features: readonly Each[],
  part: Part,
): Intersection<Each extends Record<Part, infer Handlers> ? Handlers : never> {
  const merged: Record<string, object> = {};
  for (
    const [name, value] of features.flatMap((each) => Object.entries<object>({ ...each[part] }))
  ) {
    merged[name] = name in merged ? { ...merged[name], ...value } : value;
  }
  return merged as never;
}
