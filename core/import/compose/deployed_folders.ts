/**
 * Determines whether the deployed service has a mounted folder as data. The local files cannot decide that: after a run of the
 * project on the user's machine, a data folder looks like configuration, and its copies would hide the data on the host.
 */
import type { DeployedMount } from "../draft/mod.ts";
import { contains, dataFolder, isHidden } from "./host_paths.ts";
import type { ProjectContext } from "./service_import.ts";

export interface MountedFolder {
  readonly localPath: string;
  /** The folder's path on the host, or the node of the volume that replaces the folder. */
  readonly location: { readonly path: string } | { readonly directory: string };
}

/** Whether a container writes to the folder, and no copies of local files hide its content. A new mount inside such a folder is data too. */
export async function isDeployedAsData(
  context: ProjectContext,
  { localPath, location }: MountedFolder,
): Promise<boolean> {
  const deployed = await context.options.deployedMounts?.() ?? [];
  const own = deployed.filter(({ directory, path }) =>
    "path" in location ? path === location.path : directory === location.directory
  );
  if (own.length > 0) return !own.some((each) => hasCopies(context, each, localPath));
  if (!("path" in location)) return false;
  // A mount such as `/srv:/srv` contains the folder only by coincidence.
  const home = `/srv/${dataFolder(context)}`;
  const [parent] = deployed.flatMap(({ path }) => path ?? [])
    .filter((path) => contains(home, path) && contains(path, location.path))
    .sort((a, b) => b.length - a.length);
  return parent !== undefined && await isDeployedAsData(context, {
    localPath: localPath.slice(0, parent.length - location.path.length),
    location: { path: parent },
  });
}

/** Whether the deployed service has a writable directory at exactly this path of the host. */
export async function isDeployedFolder(
  { options }: ProjectContext,
  path: string,
): Promise<boolean> {
  return (await options.deployedMounts?.() ?? []).some((each) => each.path === path);
}

/** Files below the mount point can also come from other mounts, configs and secrets. */
function hasCopies(
  { services }: ProjectContext,
  { container, files, inside }: DeployedMount,
  localPath: string,
): boolean {
  const folderName = localPath.slice(localPath.lastIndexOf("/"));
  return files.some(({ name, source }) =>
    !isHidden(services.get(container), inside, name) &&
    (source === undefined || `/${source}`.endsWith(`${folderName}/${name}`))
  );
}
