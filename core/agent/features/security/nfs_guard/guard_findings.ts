/** The `doctor` findings of a host whose state is on NFS. */
import { nfsGuardPaths, nfsGuardUnitName } from "../../../../install/mod.ts";
import type { FileError } from "../../../../ports/mod.ts";
import type { DoctorFinding } from "../../../services/overview/views.ts";
import type { LoadedRules } from "./guard_script.ts";
import type { GuardSettings } from "./guard_settings.ts";
import type { NfsServer } from "./nfs_server.ts";

interface GuardState {
  /** The settings, or the reason why they are invalid. */
  readonly settings: GuardSettings | string;
  readonly addresses: readonly string[];
  readonly isInstalled: boolean;
  readonly loaded: LoadedRules | undefined;
}

type Result = Omit<DoctorFinding, "check">;

const exposed = "workloads on this host can connect to the NFS server and change the state";

/** @param facts `guard` is absent if this agent cannot change the firewall. */
export function guardFindings(
  { guard, server }: { readonly server: NfsServer; readonly guard?: GuardState },
): DoctorFinding[] {
  const check = "access: NFS guard";
  if (server.usesKerberos) {
    return [{ check, status: "ok", message: "Not needed: the state is mounted with Kerberos" }];
  }
  const findings = [{ check, ...guard ? examineGuard(guard, server) : unsupported }];
  return server.acceptsHighPorts ? [...findings, highPorts] : findings;
}

export function unreadableFinding({ message, path }: FileError): DoctorFinding {
  return {
    check: "access: NFS export",
    status: "warning",
    message: `Cannot check all NFS exports and ports of this host: ${message}`,
    fix: `Make "${path}" readable for the agent`,
  };
}

const unsupported: Result = {
  status: "warning",
  message: "Only an agent that runs as root under systemd installs the guard: " +
    "a program that may use ports below 1024 can change the state through the NFS server",
  fix: "Run no rootful containers and no such programs on this host, or mount with sec=krb5",
};

const highPorts: DoctorFinding = {
  check: "access: NFS export",
  status: "warning",
  message: "The export accepts unprivileged source ports: root in a container with host " +
    "networking, and any user of a client without the guard, can change the state",
  fix: 'Remove "insecure" from the export, and "noresvport" from the mount options',
};

function examineGuard(
  { addresses, isInstalled, loaded, settings }: GuardState,
  { isLocal }: NfsServer,
): Result {
  const path = nfsGuardPaths.settings;
  if (typeof settings === "string") {
    const message = `"${path}" is invalid, so the rules are not updated: ${settings}`;
    return { status: "failed", message, fix: "Correct the file" };
  }
  if (!settings.isEnabled) {
    const fix = `Remove "enabled: false" from ${path}`;
    return { status: "warning", message: `Turned off: ${exposed}`, fix };
  }
  if (!isInstalled) {
    const fix = "Restart the agent (systemctl restart khutulun), and check its log";
    return { status: "failed", message: `Not installed: ${exposed}`, fix };
  }
  if (loaded === undefined) {
    return {
      status: "failed",
      message: `The firewall rules are not loaded: ${exposed}`,
      fix: `Install nftables or iptables, then run: systemctl restart ${nfsGuardUnitName}`,
    };
  }
  const server = [...addresses, ...isLocal ? ["this host"] : []].join(", ");
  const allowed = [...settings.allowedUids.map((uid) => `user ${uid}`), ...settings.allowedSources];
  const message = `Workloads cannot connect to the NFS server at ${server} (${loaded.tool})`;
  if (allowed.length > 0) {
    return {
      status: "warning",
      message: `${message}, except ${allowed.join(", ")}, which can change the state`,
      fix: `Move their files to another server, and remove the exceptions from ${path}`,
    };
  }
  if (loaded.hasCgroupRules) return { status: "ok", message };
  return {
    status: "warning",
    message: `${message}, except root in a container with host networking`,
    fix: "Use Linux 5.13 or newer with cgroup v2, or run no such container on this host",
  };
}
