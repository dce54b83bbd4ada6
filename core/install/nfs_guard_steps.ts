/** The unit that loads the NFS guard at boot. The agent generates the unit's script, which contains the firewall rules. */
import type { Step } from "../plan/mod.ts";
import { inOrder, removeStep, step, systemctl, writeStep } from "./install_steps.ts";

export const nfsGuardUnitName = "khutulun-nfs-guard.service";

export const nfsGuardPaths = {
  script: "/etc/khutulun/nfs-guard.sh",
  settings: "/etc/khutulun/nfs-guard.yaml",
  unit: `/etc/systemd/system/${nfsGuardUnitName}`,
  enabled: `/etc/systemd/system/sysinit.target.wants/${nfsGuardUnitName}`,
} as const;

const manager = { mode: "system", environment: {} } as const;

/**
 * The unit has no `ExecStop`, so that the rules stay in place during a restart of the unit and during a shutdown. It is not ordered
 * before `sysinit.target`, because some distributions start `nftables.service` after that target, which would be a cycle.
 */
export const nfsGuardUnit = `[Unit]
Description=Keep workloads away from the NFS server of the Khutulun state
DefaultDependencies=no
Before=network-pre.target
# The rules refer to the control group of machine.slice.
Wants=network-pre.target machine.slice
After=machine.slice
# nftables.service removes all rules when it starts, stops or reloads.
After=nftables.service
PartOf=nftables.service
ReloadPropagatedFrom=nftables.service
StartLimitIntervalSec=0

[Service]
Type=oneshot
RemainAfterExit=yes
ExecStart=/bin/sh ${nfsGuardPaths.script} load
ExecReload=/bin/sh ${nfsGuardPaths.script} load

[Install]
WantedBy=sysinit.target
`;

/** Returns the steps that write the script and load its rules. `isUnitCurrent` skips the installation of the unit. */
export function nfsGuardSteps(script: string, isUnitCurrent: boolean): Step[] {
  return inOrder([
    writeStep("nfs-script", "write the rules of the NFS guard", nfsGuardPaths.script, script),
    ...isUnitCurrent ? [] : [
      writeStep("nfs-unit", "write the unit of the NFS guard", nfsGuardPaths.unit, nfsGuardUnit),
      step(
        "nfs-enable",
        "load the NFS guard at boot",
        systemctl(manager, ["enable", nfsGuardUnitName]),
      ),
    ],
    step("nfs-load", "load the NFS guard", systemctl(manager, ["restart", nfsGuardUnitName])),
  ]);
}

/** The script is removed last, because its presence shows that an interrupted removal must be repeated. */
export function removeNfsGuardSteps(): Step[] {
  return inOrder([
    step("nfs-disable", "stop loading the NFS guard at boot", {
      ...systemctl(manager, ["disable", "--now", nfsGuardUnitName]),
      okExit: [0, 1, 5],
    }),
    step("nfs-rules", "remove the firewall rules of the NFS guard", {
      argv: ["sh", nfsGuardPaths.script, "remove"],
    }),
    removeStep("nfs-unit", "remove the unit of the NFS guard", nfsGuardPaths.unit),
    step("nfs-reload", "reload systemd", systemctl(manager, ["daemon-reload"])),
    step("nfs-reset", "clear any failure of that unit", {
      ...systemctl(manager, ["reset-failed", nfsGuardUnitName]),
      okExit: [0, 1, 5],
    }),
    removeStep("nfs-script", "remove the script of the NFS guard", nfsGuardPaths.script),
  ]);
}
