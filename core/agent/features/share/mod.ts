/** The file system of the shared state: the hosts that it depends on, and the settings and heals of GlusterFS. */
import type { Feature } from "../../engine/feature.ts";
import type { Kernel } from "../../engine/mod.ts";
import { examineShare } from "./examine_share.ts";
import { shareController } from "./share_controller.ts";

export function shareFeature(kernel: Kernel) {
  return {
    controllers: [shareController(kernel)],
    status: { doctor: () => examineShare(kernel) },
  } satisfies Feature;
}
