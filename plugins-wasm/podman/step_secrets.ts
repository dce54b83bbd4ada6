import { Host, Item } from "../../plugin-pdk/assemblyscript/mod";

/** The paths that this plugin call has chosen, by step and secret. */
const paths = new Map<string, string>();

/** Returns the file of a secret for a step that several items share. Their commands must be equal, so all use the first item's file. */
export function sharedSecretPath(step: string, secret: string, item: Item, host: Host): string {
  const key = `${step} ${secret}`;
  if (!paths.has(key)) paths.set(key, `${host.runtime}/secrets/${item.name}/${secret}`);
  return paths.get(key);
}
