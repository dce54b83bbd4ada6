/** Checks that clients can reach this host's programs. */
import type { Feature } from "../../engine/feature.ts";
import type { Kernel } from "../../engine/mod.ts";
import { failed } from "../../services/overview/finding.ts";

export function pathFeature(kernel: Kernel) {
  return {
    status: {
      doctor: () =>
        Promise.resolve(
          kernel.pathFaults.list().map(({ fix, title, why }) =>
            failed("packet path", `${title}: ${why}`, fix)
          ),
        ),
    },
  } satisfies Feature;
}
