import { Host, Item } from "../../plugin-pdk/assemblyscript/mod";

/** The folders that this plugin call has chosen. */
const folders = new Map<string, string>();

/** Returns the folder of the secrets for a step that several items share. Their commands must be equal, so all use the first item's folder. */
export function sharedSecretsFolder(key: string, item: Item, host: Host): string {
  if (!folders.has(key)) folders.set(key, `${host.runtime}/secrets/${item.name}`);
  return folders.get(key);
}
