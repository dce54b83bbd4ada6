/** Restricts the artifact files of a process or container, so that the users of other workloads cannot read them. */
import { hasTrait, type Item } from "../../../../plugin/mod.ts";
import type { Files, Processes } from "../../../../ports/mod.ts";
import { findUser, type HostUser } from "../../../runtime/context/find_user.ts";
import { runProbe } from "../../../runtime/context/run_probe.ts";
import { hasServiceIds, runAsOf } from "../../../services/users/run_as.ts";
import { hasDynamicUser, userOf } from "./workload_users.ts";

interface FilePorts {
  readonly files: Files;
  readonly processes: Pick<Processes, "run">;
}

const processType = "org.khutulun:1.0::Process";
const renderedType = "org.khutulun:1.0::RenderedFile";
const privateFileType = "org.khutulun:1.0::PrivateFile";

/** The modes of an instance's directory. Any other mode was set by a script or an administrator, and is kept. */
const directoryModes = {
  /** Podman mounts each file, so the users in the container do not traverse the directory. */
  container: 0o700,
  /** The directory has the group of the process. */
  user: 0o750,
  /** The process starts as root and may switch to any user. */
  open: 0o755,
};

/** Sets the mode of an item's directory, and the mode and owner of each artifact that has a `mode`. */
export async function restrictInstanceFiles(
  ports: FilePorts,
  data: string,
  item: Item,
  siblings: readonly Item[],
): Promise<void> {
  const { files } = ports;
  const isContainer = hasTrait(item, "mountsFiles");
  if (!isContainer && !item.types.includes(processType)) return;
  const path = `${data}/${item.name}`;
  const hasFiles = Object.keys(item.artifacts).length > 0 || "inline_files" in item.properties;
  const directory = hasFiles ? await files.stat(path) : undefined;
  if (directory?.kind !== "directory") return;
  const user = isContainer ? undefined : await accountOf(ports, item);
  const isShared = siblings.some((each) =>
    each.id !== item.id && JSON.stringify(each.properties).includes(`${path}/`)
  );
  const kind = isShared ? "open" : isContainer ? "container" : user ? "user" : "open";
  const wasSetByUs = [directoryModes.user, directoryModes.open].includes(directory.mode) ||
    (isContainer && directory.mode === directoryModes.container);
  if (directory.uid === 0 && wasSetByUs) {
    if (user && directory.gid !== user.gid) await files.setOwner(path, 0, user.gid);
    if (directory.mode !== directoryModes[kind]) await files.setMode(path, directoryModes[kind]);
  }
  await setArtifactModes(ports, item, { setsOwners: true });
}

/**
 * Gives artifacts their `mode`, and the private ones to the user of the process.
 *
 * @param setsOwners Whether to change owners even if the modes are right. Before a restart, an earlier user may still need the files.
 */
export async function setArtifactModes(
  ports: FilePorts,
  item: Item,
  { setsOwners }: { readonly setsOwners: boolean },
): Promise<void> {
  const { files } = ports;
  const isProcess = item.types.includes(processType);
  if (!isProcess && !hasTrait(item, "mountsFiles")) return;
  for (const artifact of Object.values(item.artifacts)) {
    const { hostPath, properties: { mode: text } } = artifact;
    // The default of a rendered file must not widen a mode that was set by hand.
    const hasMode = artifact.types.includes(privateFileType) ||
      (artifact.types.includes(renderedType) && text !== "0644");
    if (!hasMode || typeof text !== "string") continue;
    const mode = parseInt(text, 8);
    const found = await files.stat(hostPath);
    if (found?.kind !== "file" || (found.mode === mode && !setsOwners)) continue;
    const isUserKnown = isProcess || hasServiceIds(item);
    const user = isUserKnown && (mode & 0o004) === 0 ? await accountOf(ports, item) : undefined;
    if (user && found.uid !== user.uid) await files.setOwner(hostPath, user.uid, user.gid);
    if (found.mode !== mode) await files.setMode(hostPath, mode);
  }
}

/** Returns the user and group of a process; `undefined` if it runs as root or they do not exist yet. */
async function accountOf({ processes }: FilePorts, item: Item): Promise<HostUser | undefined> {
  const rootId = Number(item.properties.root_id);
  if (runAsOf(item) === "mapped") return { uid: rootId, gid: rootId };
  const name = hasDynamicUser(item) ? undefined : userOf(item);
  const user = name === undefined ? undefined : await findUser(processes, name);
  const { group } = item.properties;
  if (user === undefined || typeof group !== "string") return user;
  const { stdout } = await runProbe(processes, {
    argv: ["getent", "group", group],
    timeoutMs: 10_000,
  });
  const gid = Number(stdout.split(":")[2]);
  return Number.isInteger(gid) ? { ...user, gid } : undefined;
}
