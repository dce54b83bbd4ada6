/**
 * Recovery from the loss of shared storage: backups of the state, a local mirror of this host's services, and the protocol that adds
 * the mirrored changes to a restored state.
 */

import type { Feature } from "../../engine/feature.ts";
import type { Kernel } from "../../engine/mod.ts";
import { examineMirror } from "./examine_mirror.ts";
import { Mirror } from "./mirror.ts";
import { examineFolders } from "./missing_folders.ts";
import { recoveryHandlers } from "./operations.ts";
import { RestoreController } from "./restore_controller.ts";
import { StateBackupController } from "./state_backup_controller.ts";

/** @param publishHost Writes this host's own documents. */
export async function recoveryFeature(kernel: Kernel, publishHost: () => Promise<void>) {
  const { isolation } = kernel;
  const mirror = await Mirror.open(kernel);
  const restore = new RestoreController(kernel, mirror, publishHost);
  const stateBackups = new StateBackupController(kernel);
  const checkRestore = () => restore.check();
  isolation.beforeReconnect(checkRestore);
  await checkRestore();
  return {
    controllers: [mirror.controller(checkRestore), restore.controller(), stateBackups.controller()],
    hooks: { verifyState: (state) => restore.verify(state) },
    handlers: recoveryHandlers(stateBackups),
    status: {
      doctor: async () => [
        ...await examineFolders(kernel.store),
        ...await examineMirror(kernel, restore.skipped),
      ],
    },
    peerRequests: { look: () => isolation.problem ? undefined : checkRestore() },
  } satisfies Feature;
}
