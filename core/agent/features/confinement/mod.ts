/**
 * Confined namespaces, whose services may use only an allow-list of types and properties. This feature changes and shows a
 * namespace's confinement, and checks deploys. Each host enforces the rules again (`confined_items.ts`).
 */

import type { Feature } from "../../engine/feature.ts";
import type { Kernel } from "../../engine/mod.ts";
import { ConfinementHandler, type ExamineGuard } from "./confinement_handler.ts";
import { confinementHandlers } from "./operations.ts";
import { confinedRequestProblems } from "./confined_request.ts";
import { QuotaSlices } from "./quota_slices.ts";
import { ConfinementCache } from "./confinement_cache.ts";
import { confineItems } from "./confined_items.ts";
import { readConfinement } from "./read_confinement.ts";

/** @param examineGuard Returns the `doctor` findings of this host's NFS guard. */
export function confinementFeature(kernel: Kernel, examineGuard: ExamineGuard) {
  const { clock, membership, store } = kernel;
  const confinements = new ConfinementCache(store, clock);
  return {
    handlers: confinementHandlers(
      kernel,
      new ConfinementHandler(kernel, confinements, examineGuard),
    ),
    hooks: kernel.userIds && new QuotaSlices(kernel).hooks(),
    deployHooks: {
      hasConfinement: async (namespace) => await readConfinement(store, namespace) !== undefined,
      validate: (draft) => confinedRequestProblems(store, draft),
    },
    async extendSnapshot({ clout, ref }) {
      const grants = await confinements.of(ref.namespace, clout);
      return {
        confinement: grants &&
          {
            quotas: grants.quotas,
            check: (items, snapshot) => confineItems(items, snapshot, grants),
          },
      };
    },
    subscribe: () => [membership.onHint(({ ref, observer }) => {
      if (observer === undefined) confinements.invalidate(ref.namespace);
    })],
  } satisfies Feature;
}
