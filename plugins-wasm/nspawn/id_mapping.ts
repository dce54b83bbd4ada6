import { Item, panic } from "../../plugin-pdk/assemblyscript/mod";
import { noSuchPath, probe } from "../_shared/probe";
import { pathOf, relationsOf } from "../_shared/requirements";

/** File systems without id-mapped mounts (mount_setattr(2)). */
const unmappable = ["nfs", "nfs4", "cifs", "smb3", "glusterfs", "fuse", "fuseblk"];

/** Rejects a directory that systemd-nspawn cannot bind with `idmap`. */
export function rejectUnmappableDirectories(item: Item): void {
  const directories = relationsOf(item, "directory");
  for (let i = 0; i < directories.length; i++) {
    const properties = directories[i].other.at("properties");
    const path = pathOf(directories[i]);
    const isMount = properties.has("source") &&
      directories[i].other.at("types").asTexts()[0].startsWith("org.khutulun:");
    const type = isMount ? properties.textOr("filesystem", "nfs") : fileSystemOf(path);
    if (!unmappable.includes(type.split(".")[0])) continue;
    panic(
      `${item.id}: "${path}" is on a file system of type ${type}, which cannot map the ids of private_users`,
      "Use a directory on a local disk, or set private_users to false",
    );
  }
}

/** Returns the type of the file system on which a path is, or will be created. */
function fileSystemOf(path: string): string {
  for (let each = path; each != ""; each = each.substring(0, each.lastIndexOf("/"))) {
    const result = probe(["df", "--output=fstype", "--", each], noSuchPath);
    if (result.exit != 1) return result.stdout.substring(result.stdout.indexOf("\n") + 1).trim();
  }
  return "";
}
