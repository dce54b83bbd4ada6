import { Item } from "../../plugin-pdk/assemblyscript/mod";

/** Returns the digest of the package files that a program uses, or an empty string if it uses none. The agent sets the property. */
export function packageFilesOf(item: Item): string {
  return item.properties.textOr("khutulun.package_files", "");
}
