/** Checks of the state's mount that need only the mount table and the directories above the mount point. */
import type { Files } from "../../ports/mod.ts";
import { leaseSecondsOf, type Mount, unfitOptions } from "./mount_table.ts";
import { type Message, message, parentOf, shellQuote, suggest } from "../../base/mod.ts";

export interface CheckResult {
  readonly status: "ok" | "warning" | "failed" | "skipped";
  readonly message: string;
  readonly fix?: Message;
}

/** Exclusive instances are stopped 30 s after the last heartbeat. */
const leaseSecondsMax = 30;

const groupAndOthersEnter = 0o011;

export async function checkOptions(mount: Mount, local: Files): Promise<CheckResult> {
  const unfit = unfitOptions(mount);
  if (unfit) return { status: "failed", message: unfit.why, fix: unfit.fix };
  if (mount.options.includes("vers=4.0")) {
    return {
      status: "warning",
      message: `"${mount.at}" uses NFS 4.0, which cannot refuse delegations: after a host dies, ` +
        "other hosts can be blocked until its lease expires. That delays status, events and " +
        "failovers, and can stop exclusive instances",
      fix: "Mount it with vers=4.1 or newer, or with vers=3",
    };
  }
  const statistics = await local.readText("/proc/self/mountstats").catch(() => "");
  const leaseSeconds = leaseSecondsOf(mount, statistics) ?? 0;
  if (leaseSeconds > leaseSecondsMax) {
    return {
      status: "warning",
      message: `After a restart of its server, "${mount.at}" may be unavailable for about ` +
        `${leaseSeconds} s. Exclusive instances stop meanwhile; all others keep running`,
      fix: "To avoid this on a Linux server, set grace-time and lease-time to 10 in the section " +
        "[nfsd] of /etc/nfs.conf",
    };
  }
  return { status: "ok", message: `${mount.type} from "${mount.source}" at "${mount.at}"` };
}

/**
 * Checks a share that maps the agent's user to another owner. The server may map other users to that owner too, so only a directory
 * above the mount point can keep them out.
 */
export async function checkSquashed(
  { at }: Mount,
  { uid, owner, local }: { readonly uid: number; readonly owner: number; readonly local: Files },
): Promise<CheckResult> {
  const squashed = `The share maps user ${uid} to user ${owner} (squashing)`;
  for (let above = parentOf(at); above !== ""; above = parentOf(above)) {
    const info = await local.stat(above);
    if (info?.uid === uid && (info.mode & groupAndOthersEnter) === 0) {
      return { status: "ok", message: `${squashed}, and only user ${uid} can enter "${above}"` };
    }
  }
  return {
    status: "failed",
    message: `${squashed}, so file modes do not keep other users of this host out of "${at}"`,
    fix: message(
      "Mount it below a directory that only the agent's user can enter: unmount it, run ",
      `"mkdir ${shellQuote(at)}/state && chmod 700 ${
        shellQuote(at)
      }", mount it at ${at}/state, and run "`,
      suggest("seed"),
      '" or "',
      suggest("join"),
      `" with --state ${at}/state`,
    ),
  };
}

/** Explains why a new file is refused on an NFS share. The usual cause is that the server maps root to "nobody". */
export function deniedByServer({ source }: Mount): CheckResult {
  return {
    status: "failed",
    message: `The server of "${source}" refuses new files. By default, an NFS server maps root ` +
      "to the unprivileged user 65534 (root_squash)",
    fix: "On the server, make the exported directory writable for the mapped user: " +
      `chown 65534 ${shellQuote(source.slice(source.indexOf(":/") + 1))}`,
  };
}
