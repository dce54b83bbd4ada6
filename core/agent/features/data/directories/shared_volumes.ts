/** Keeps programs, backups and restores from using a shared volume without its files. */
import {
  absoluteParentOf,
  fail,
  isDnsLabel,
  normalPath,
  type Problem,
  problem,
  ProblemError,
} from "../../../../base/mod.ts";
import type { Instance } from "../../../../plan/mod.ts";
import { readServiceState, type ServiceState } from "../../../services/state/service_state.ts";
import { pathOf, serviceOf } from "./copy_of.ts";
import type { DataContext } from "./data_context.ts";
import { copySourceId } from "./moved_data.ts";
import { findVolume, isOnShare, volumeId } from "./volume_hosts.ts";

/** Returns a problem if the path is on a local disk, where each host would have different files. */
export async function notOnShare(
  { disks, options }: DataContext,
  id: string,
  path: string,
): Promise<Problem | undefined> {
  if ((await disks.of(path))?.isShared) return undefined;
  return problem("AGENT_DATA_MISSING", {
    what: `The shared volume ${id} is not on a share`,
    where: { host: options.hostName, subject: id },
    why: `"${path}" is on a local file system`,
    fix: "Correct the path, or add the share to /etc/fstab on every host",
  });
}

/** The path has no final slash, because the names of set-aside copies extend it. */
export function volumePath(
  { options }: DataContext,
  state: ServiceState,
  { id }: Instance,
): string {
  return normalPath(pathOf(serviceOf(state), findVolume(state, id)!.id, options.paths.data));
}

/** Returns the path of a shared volume. Fails unless this host has the volume's own files at that path. */
export async function requireVolumePath(
  context: DataContext,
  state: ServiceState,
  volume: Instance,
): Promise<string> {
  const { disks, files, options } = context;
  const id = volumeId(volume);
  const path = volumePath(context, state, volume);
  const refuse = (why: string, fix: string): never =>
    fail("AGENT_DATA_MISSING", {
      what: `Cannot use the shared volume ${id} on host "${options.hostName}"`,
      where: { host: options.hostName, subject: id },
      why,
      fix,
    });
  const missing = await disks.missingAfterMount(path);
  if (missing) refuse(`"${missing.at}" is not mounted`, "Mount the share, then try again");
  // A program can create a link on the share, and the agent would follow that link as root.
  for (let at = path; at !== "/"; at = absoluteParentOf(at)) {
    if ((await files.stat(at))?.kind !== "symlink") continue;
    if (at === path || (await disks.of(absoluteParentOf(at)))?.isShared) {
      refuse(`"${at}" is a symbolic link`, "Replace the link with the directory");
    }
  }
  const local = await notOnShare(context, id, path);
  if (local) throw new ProblemError(local);
  return path;
}

/** Finds a shared volume by its copy source id. */
export async function findVolumeSource(
  context: DataContext,
  id: string,
): Promise<{ readonly path: string } | undefined> {
  const [namespace = "", service = ""] = id.split(".");
  if (!isDnsLabel(namespace) || !isDnsLabel(service)) return undefined;
  const state = await readServiceState(context.store, { namespace, service }, context.membership);
  const volume = state.instances.find((each) =>
    each.want !== "absent" && isOnShare(state, each) &&
    copySourceId(state.ref, volumeId(each)) === id
  );
  return volume && { path: await requireVolumePath(context, state, volume) };
}
