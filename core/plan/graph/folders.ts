/** The requirements of a node's Folder artifacts on its host. */
import { folderType, message, sourceFolderType, suggest } from "../../base/mod.ts";
import type { Vertex } from "../../clout/mod.ts";
import { type HostInventory, hostName } from "../placement/inventory.ts";
import type { Reason } from "../placement/reason.ts";
import { kernelArchitecture } from "./machines.ts";

export interface FolderRequirements {
  /** The kernel's name for the architecture of an image that came with the template. */
  readonly architecture?: string;
  readonly isSource?: boolean;
}

/** Returns one entry for each Folder artifact of a node. */
export function folderRequirements({ artifacts }: Vertex): FolderRequirements[] {
  return [...artifacts].filter(([, { types }]) => types.includes(folderType))
    .map(([name, { properties, types }]) => {
      if (types.includes(sourceFolderType)) return { isSource: true };
      const wanted = name === "image" ? properties.get("architecture") : undefined;
      return typeof wanted === "string" ? { architecture: kernelArchitecture(wanted) } : {};
    });
}

/** Returns the reason why a host cannot use a folder. An unknown architecture counts as a match. */
export function whyNotFolder(
  host: HostInventory,
  { architecture, isSource }: FolderRequirements,
): Reason | undefined {
  if (host.lacksFolders || isSource && host.lacksSourceFolders) {
    const why = `its agent is too old to use ${isSource ? "SourceFolder" : "Folder"} artifacts`;
    const fix = message(
      "run ",
      suggest("install", "host"),
      ` on host "${hostName(host)}" with this version`,
    );
    return { why, lack: { kind: "folder", fix } };
  }
  const has = host.machine?.architecture;
  if (architecture === undefined || has === undefined || has === architecture) return undefined;
  return {
    why: `its image is for ${architecture}, but the host is ${has}`,
    lack: { kind: "folder", fix: "take the image again with --platform" },
  };
}
