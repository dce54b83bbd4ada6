/**
 * Host management: labels, cordon, drain, failover and removal (`admin/`), creating and joining a cluster
 * (`enrollment/`), copied disks (`identity/`), predictions of host changes (`rehearsal/`), rolling reboots (`reboots/`), and the files with which
 * systemd starts instances without the agent (`boot/`).
 */

import type { Feature } from "../../engine/feature.ts";
import type { PlanHooks, ReconcileHooks } from "../../engine/hooks.ts";
import type { Kernel } from "../../engine/mod.ts";
import type { DataContext } from "../data/directories/data_context.ts";
import { requiredMount } from "../data/directories/directory_tracker.ts";
import type { DataFeature } from "../data/mod.ts";
import type { SecurityFeature } from "../security/mod.ts";
import { failoverController } from "./admin/failover.ts";
import { HostHandler } from "./admin/host_handler.ts";
import { localMemoryUse } from "./rehearsal/memory_used.ts";
import { desiredStateController } from "./admin/desired_state.ts";
import { absenceController } from "./admin/absences.ts";
import { HostEncryption } from "./boot/host_encryption.ts";
import { StartFiles } from "./boot/start_files.ts";
import { hostHandlers } from "./operations.ts";
import { RebootHandler } from "./reboots/reboot_handler.ts";
import { RebootController } from "./reboots/reboot_controller.ts";
import { SystemdControl } from "./reboots/systemd_control.ts";
import { failoverPreparation } from "./admin/failover_preparation.ts";
import { examineDuplicates } from "./identity/duplicate_findings.ts";
import { type AdmittedHost, IdentityController } from "./identity/identity_controller.ts";

interface HostsParts {
  readonly admitted: AdmittedHost;
  readonly data: DataFeature;
  readonly security: SecurityFeature;
  /** The last heartbeat of the previous agent process. */
  readonly heartbeatBefore: string | undefined;
}

export async function hostsFeature(
  kernel: Kernel,
  { data, security, admitted, heartbeatBefore }: HostsParts,
) {
  const { hostControl: control = new SystemdControl(kernel) } = kernel.ports;
  const admin = new HostHandler(kernel, {
    move: (ref, options) => data.moves.move(ref, options),

    evict: (host) => security.trust.evict(host),
  });
  const rebootController = new RebootController(kernel, { admin, control });
  const reboots = new RebootHandler(kernel, rebootController, control);
  const identity = new IdentityController(kernel, admitted);
  return {
    quarantineIfDuplicate: () => identity.quarantineIfDuplicate(),
    status: { doctor: () => examineDuplicates(kernel.store) },
    controllers: [
      identity.controller(),
      failoverController(kernel, kernel.deployer),
      failoverPreparation(kernel, kernel.deployer),
      absenceController(kernel, heartbeatBefore),
      desiredStateController(kernel),
      rebootController.controller(),
    ],
    hooks: await bootHooks(data.context),
    handlers: hostHandlers(kernel, admin, reboots),
    peerHandlers: { memoryUsed: () => localMemoryUse(kernel) },
    peerRequests: {
      duplicate: (notice) => identity.onNotice(notice),
      look: () => rebootController.wake(),
      reboot: async () => ({ needsReboot: await control.needsReboot() }),
    },
  } satisfies Feature & Record<string, unknown>;
}

async function bootHooks(context: DataContext): Promise<ReconcileHooks> {
  const { files, logger, options, planner, processes, store } = context;
  const directory = `${options.own}/boot`;
  // The directory contains secrets.
  if (options.systemd !== "none") {
    await files.makeDirectory(directory, { parents: true, mode: 0o700 });
  }
  const startFiles = new StartFiles({
    files,
    processes,
    host: planner.host,
    directory,
    encryption: new HostEncryption(processes, logger, options),
    secretSetAt: async (ref) => (await store.secret(ref).listed())?.spec.at,
    requiredMount: (ref, path) => requiredMount(context, ref, path),
  });
  const planHooks = (each: StartFiles): PlanHooks => ({
    describeItems: (items, clout) => each.describe(items, clout),
    beforePlan: (items, snapshot) => each.withMountChecks(items, snapshot),
    wrapSteps: (steps, planned) => each.wrapSteps(steps, planned),
  });
  return {
    ...planHooks(startFiles),
    onEmptyHost: planHooks(startFiles.onNewHost()),
    ownsFile: (path) => startFiles.has(path),
    removeOrphanFiles: (name) => startFiles.remove(name),
  };
}

export { checkShare } from "./enrollment/check_share.ts";
