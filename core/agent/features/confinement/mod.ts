/**
 * Confined namespaces, whose services may use only an allow-list of types and properties. This feature changes and shows a
 * namespace's confinement, and checks deploys. The rules are in `services/confinement/`, because each host enforces them again.
 */

import type { Feature } from "../../engine/feature.ts";
import type { Kernel } from "../../engine/mod.ts";
import { ConfinementHandler, type ExamineGuard } from "./confinement_handler.ts";
import { confinementHandlers } from "./operations.ts";
import { confinedRequestProblems } from "./confined_request.ts";
import { QuotaSlices } from "./quota_slices.ts";

/** @param examineGuard Returns the `doctor` findings of this host's NFS guard. */
export function confinementFeature(kernel: Kernel, examineGuard: ExamineGuard) {
  const { confinements, membership } = kernel;
  return {
    handlers: confinementHandlers(kernel, new ConfinementHandler(kernel, examineGuard)),
    hooks: kernel.userIds && new QuotaSlices(kernel).hooks(),
    deployHooks: { validate: (draft) => confinedRequestProblems(kernel.store, draft) },
    subscribe: () => [membership.onHint(({ ref, observer }) => {
      if (observer === undefined) confinements.invalidate(ref.namespace);
    })],
  } satisfies Feature;
}
