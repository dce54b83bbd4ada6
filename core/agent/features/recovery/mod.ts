/**
 * Recovery from the loss of shared storage: backups of the state, a local mirror of this host's services, the protocol that adds
 * the mirrored changes to a restored state, and the fence against the outdated copy.
 */

import type { Feature } from "../../engine/feature.ts";
import type { Kernel } from "../../engine/mod.ts";
import { AutomaticSchedule } from "./automatic_schedule.ts";
import { CopyFence } from "./copy_fence.ts";
import { copyPollController } from "./copy_poll.ts";
import { examineStateBackups } from "./examine_backups.ts";
import { examineMirror } from "./examine_mirror.ts";
import { Mirror } from "./mirror.ts";
import { examineFolders } from "./missing_folders.ts";
import { recoveryHandlers } from "./operations.ts";
import { RestoreController } from "./restore_controller.ts";
import { ConfiguredSchedule } from "./configured_schedule.ts";

/** @param publishHost Writes this host's own documents. */
export async function recoveryFeature(kernel: Kernel, publishHost: () => Promise<void>) {
  const { isolation, options: { stateBackups: directory } } = kernel;
  const mirror = await Mirror.open(kernel);
  const restore = new RestoreController(kernel, mirror, publishHost);
  const stateBackups = new ConfiguredSchedule(kernel);
  const copies = new CopyFence(kernel, await kernel.own.agent.read() ?? {}, () => restore.check());
  const checkRestore = () => copies.check();
  isolation.beforeReconnect(checkRestore);
  await checkRestore();
  return {
    controllers: [
      copies.controller(),
      copyPollController(kernel, copies),
      mirror.controller(checkRestore),
      restore.controller(),
      stateBackups.controller(),
      ...directory ? [new AutomaticSchedule(kernel, directory).controller()] : [],
    ],
    hooks: { verifyState: (state) => restore.verify(state, checkRestore) },
    handlers: recoveryHandlers(stateBackups),
    status: {
      doctor: async () => [
        ...await examineStateBackups(kernel),
        ...await examineFolders(kernel.store),
        ...await examineMirror(kernel, restore.skipped),
      ],
    },
    peerRequests: {
      look: () => isolation.problem ? undefined : checkRestore(),
      "state-copy": () => Promise.resolve({ stateCopy: copies.status }),
    },
  } satisfies Feature;
}
