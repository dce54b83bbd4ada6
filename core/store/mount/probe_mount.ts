import { formatDurationMs, message, suggest } from "../../base/mod.ts";
import { FileError, type Files, type Processes } from "../../ports/mod.ts";
import { contextOf, type StoreContext, type StoreOptions, uniqueName } from "../files/context.ts";
import { removeTree } from "../files/directories.ts";
import { fileProblem, isFileError } from "../files/file_problems.ts";
import {
  checkOptions,
  type CheckResult as Result,
  checkSquashed,
  deniedByServer,
} from "./mount_checks.ts";
import { type Mount, mountAt } from "./mount_table.ts";

/** The result of one mount check, shown as a line of `khutulun doctor`. */
export interface MountFinding extends Result {
  readonly check: string;
}

export interface ProbeOptions extends StoreOptions {
  /** File access for the host's local disk, used to read `/proc`. */
  readonly local: Files;
  /** Used to test locks between processes with flock(1). If absent, that test is skipped. */
  readonly processes?: Processes;
  /** The agent's user. If new files belong to another user, the share is squashed. */
  readonly uid?: number;
}

const unknownMount: Result = {
  status: "skipped",
  message: "The list of mounts cannot be read on this machine",
};

/** The maximum accepted skew between the file system's clock and the host's clock. */
const skewMsMax = 2_000;
/** The number of concurrent attempts in the hard link test. */
const contenders = 8;

/**
 * Tests whether a file system is suitable for cluster state. Atomic link(2) is required for correctness; working locks
 * and synchronised clocks only save work. Removes its test files afterwards.
 */
export async function probeMount(options: ProbeOptions): Promise<MountFinding[]> {
  const context = contextOf(options);
  const directory = `${context.root}/.probe.${uniqueName(context)}.tmp`;
  const path = await context.files.realPath(context.root).catch(() => context.root);
  const mount = await mountAt(options.local, path);
  const checks: [string, () => Promise<Result>][] = [
    ["state: mount", async () => mount ? await checkOptions(mount, options.local) : unknownMount],
    ["state: writable", () => probeWriting(context, directory, options, mount)],
    ["state: hard links", () => probeLinks(context, directory)],
    ["state: locks", () => probeLocks(context, directory, options.processes).catch(slowLocks)],
    ["state: clock", () => probeClock(context, directory)],
  ];
  const findings: MountFinding[] = [];
  for (const [check, probe] of checks) findings.push({ check, ...await attempt(context, probe) });
  await removeTree(context, directory).catch(() => {}); // The checks above have already reported any write failure.
  return findings;
}

async function attempt(context: StoreContext, probe: () => Promise<Result>): Promise<Result> {
  try {
    return await probe();
  } catch (error) {
    if (!(error instanceof FileError)) throw error;
    const { what, why, fix } = fileProblem(error, "test the state directory", context.writer.host);
    return { status: "failed", message: `${what}: ${why}`, fix };
  }
}

async function probeWriting(
  { files }: StoreContext,
  directory: string,
  { local, uid }: ProbeOptions,
  mount: Mount | undefined,
): Promise<Result> {
  try {
    await files.makeDirectory(directory);
  } catch (error) {
    if (mount?.type.startsWith("nfs") && isFileError(error, "EACCES")) return deniedByServer(mount);
    throw error;
  }
  await files.writeNew(`${directory}/file`, "probe\n");
  await files.syncDirectory(directory);
  const owner = (await files.stat(`${directory}/file`))?.uid;
  if (mount === undefined || uid === undefined || owner === undefined || owner === uid) {
    return { status: "ok", message: "Files can be written, synced and read" };
  }
  return await checkSquashed(mount, { uid, owner, local });
}

async function probeLinks({ files }: StoreContext, directory: string): Promise<Result> {
  const names = Array.from({ length: contenders }, (_, index) => `${directory}/contender-${index}`);
  for (const name of names) await files.writeNew(name, name);
  const target = `${directory}/won`;
  const wins = await Promise.all(names.map((name) => wasLinked(files, name, target)));
  const winners = wins.filter(Boolean).length;
  const [linked, winner] = [await files.stat(target), names[wins.indexOf(true)]];
  const original = winner === undefined ? undefined : await files.stat(winner);
  if (winners !== 1 || await files.readText(target) !== winner) {
    return {
      status: "failed",
      message: `${winners} of ${contenders} attempts created the same hard link`,
      fix: "Use a file system with hard links: ext4, XFS, Btrfs, ZFS, NFS, CephFS, GlusterFS",
    };
  }
  if (linked?.links === 2 && linked.inode === original?.inode) {
    return { status: "ok", message: "Only one of several hosts can create a hard link" };
  }
  return {
    status: "warning",
    message: "Hard links work, but the link count of files is wrong",
    fix:
      "No action is needed and no data is lost. After a lost reply, a write counts as a conflict and is retried",
  };
}

async function wasLinked(files: Files, from: string, to: string): Promise<boolean> {
  try {
    await files.link(from, to);
    return true;
  } catch (error) {
    if (error instanceof FileError && error.code === "EEXIST") return false;
    throw error;
  }
}

async function probeLocks(
  { locks }: StoreContext,
  directory: string,
  processes: Processes | undefined,
): Promise<Result> {
  const path = `${directory}/lock`;
  const held = await locks.tryLock(path);
  const fix = "Use a file system with working locks; the state stays correct without them, but " +
    "hosts may do some work twice";
  if (!held) return { status: "warning", message: "A free lock cannot be taken", fix };
  try {
    const second = await locks.tryLock(path);
    await second?.release();
    if (second) return { status: "warning", message: "The same lock was granted twice", fix };
    const other = await lockFromOutside(processes, path);
    if (other === "taken") {
      return { status: "warning", message: "Another process got a lock that is in use", fix };
    }
    const between = other === "refused"
      ? "between processes"
      : "(not tested between processes: flock(1) is missing)";
    return { status: "ok", message: `Locks work ${between}` };
  } finally {
    await held.release();
  }
}

/** After its start, a Linux NFS server delays all locks for its grace time, even if it accepts other calls. */
function slowLocks(error: unknown): Result {
  if (!isFileError(error, "ETIMEDOUT")) throw error;
  return {
    status: "warning",
    message: "A lock was not granted in time; the state stays correct without locks",
    fix: message(
      "If the file server has just started, run ",
      suggest("doctor"),
      " again in two minutes",
    ),
  };
}

async function lockFromOutside(
  processes: Processes | undefined,
  path: string,
): Promise<"taken" | "refused" | undefined> {
  if (!processes || !(await processes.which("flock"))) return undefined;
  const argv = ["flock", "--nonblock", path, "true"];
  const { exit } = await processes.run({ argv, timeoutMs: 10_000 });
  return exit === 0 ? "taken" : exit === 1 ? "refused" : undefined;
}

async function probeClock({ files, clock }: StoreContext, directory: string): Promise<Result> {
  const earliestMs = clock.nowMs();
  await files.writeNew(`${directory}/clock`, "");
  const latestMs = clock.nowMs();
  const thereMs = (await files.stat(`${directory}/clock`))?.modifiedMs ?? 0;
  const skewMs = thereMs < earliestMs ? thereMs - earliestMs : Math.max(0, thereMs - latestMs);
  if (Math.abs(skewMs) <= skewMsMax) {
    return { status: "ok", message: "The file system's clock agrees with this host's" };
  }
  const side = skewMs > 0 ? "ahead of" : "behind";
  return {
    status: "warning",
    message: `The file system's clock is ${formatDurationMs(Math.abs(skewMs))} ${side} this host's`,
    fix: "Use the same time source on this host and the file server (chrony, systemd-timesyncd)",
  };
}
