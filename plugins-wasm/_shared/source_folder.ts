/** The SourceFolder artifact of a process, and the resources that its builds own. */
import { Item } from "../../plugin-pdk/assemblyscript/mod";

/** Resource prefix for a built folder, followed by its path. */
export const releasePrefix = "other:release:";
/** Resource prefix for the directory with all releases and the download cache of a service, followed by its path. */
export const buildsPrefix = "other:builds:";
/** Resource prefix for the permission of other users to read the releases, followed by the path of their directory. */
export const readersPrefix = "other:release-readers:";

/** Returns the name of the item's SourceFolder, or an empty string if the item has none. */
export function sourceFolderOf(item: Item): string {
  const names = item.artifacts.keys();
  for (let i = 0; i < names.length; i++) {
    const types = item.artifacts.at(names[i]).at("types").asTexts();
    if (types.includes("org.khutulun:1.1::SourceFolder")) return names[i];
  }
  return "";
}

/** Returns the path of the item's built folder, or an empty string if the item has no SourceFolder. */
export function releaseOf(item: Item): string {
  const name = sourceFolderOf(item);
  return name == "" ? "" : item.artifacts.at(name).at("hostPath").asText();
}

/** Returns the folders that come first in PATH, each followed by a colon. */
export function searchPathOf(item: Item, folder: string): string {
  const entries = item.artifacts.at(sourceFolderOf(item)).at("properties").textsOr(
    "search_path",
    [],
  );
  let path = "";
  for (let i = 0; i < entries.length; i++) path += `${folder}/${entries[i]}:`;
  return path;
}

export function buildResources(item: Item): string[] {
  const found: string[] = [];
  for (let i = 0; i < item.owned.length; i++) {
    const each = item.owned[i];
    const isOwn = each.startsWith(releasePrefix) || each.startsWith(buildsPrefix) ||
      each.startsWith(readersPrefix);
    if (isOwn) found.push(each);
  }
  return found;
}
