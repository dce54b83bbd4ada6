/** A service's own folder on a share: `SHARE/NAMESPACE.SERVICE`. Each shared volume of a confined service is directly in that folder. */
import { parentOf, type ServiceRef } from "../../../base/mod.ts";

/** Names of namespaces and services have no dots, so no two services have the same folder. */
export function qualifiedFolderName({ namespace, service }: ServiceRef): string {
  return `${namespace}.${service}`;
}

/** Returns the share in which a path is a volume of the service's own folder, or `undefined` for any other path. */
export function shareOfOwnVolume(ref: ServiceRef, path: string): string | undefined {
  const [, folder] = /\/([^/]+)\/\w[\w.-]*$/.exec(path) ?? [];
  return folder === qualifiedFolderName(ref) ? parentOf(parentOf(path)) : undefined;
}
