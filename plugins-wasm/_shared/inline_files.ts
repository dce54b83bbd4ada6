/** The `inline_files` of a container. The process plugin writes them, and the podman plugin mounts them. */
import { Host, Item, Json } from "../../plugin-pdk/assemblyscript/mod";

export class InlineFile {
  constructor(
    /** The path in the container. */
    readonly inside: string,
    readonly text: string,
    /** The path on the host. It contains a hash of the text, so that a changed text changes the unit. */
    readonly path: string,
  ) {}
}

/** Whether the item is a container of the profile 1.1. Other types may have their own properties with the same names. */
export function isCurrentContainer(item: Item): bool {
  return item.types.includes("org.khutulun:1.1::Container");
}

/** Returns a map property that only containers of the profile 1.1 have, or an empty map. */
export function containerMap(item: Item, property: string): Json {
  return isCurrentContainer(item) ? item.properties.objectOr(property) : Json.object();
}

export function inlineFilesOf(item: Item, host: Host): InlineFile[] {
  const texts = containerMap(item, "inline_files");
  const paths = texts.keys();
  const files: InlineFile[] = [];
  for (let i = 0; i < paths.length; i++) {
    const text = texts.at(paths[i]).asText();
    const name = `inline-${fnvHash(paths[i] + "\n" + text)}`;
    files.push(new InlineFile(paths[i], text, `${host.data}/${item.name}/${name}`));
  }
  return files;
}

/** Returns the 64-bit FNV-1a hash of a text, as 16 hex digits. */
export function fnvHash(text: string): string {
  let hash: u64 = 0xcbf29ce484222325;
  for (let at = 0; at < text.length; at++) {
    hash = (hash ^ (text.charCodeAt(at) as u64)) * 0x100000001b3;
  }
  return hash.toString(16).padStart(16, "0");
}
