/** The names of images, and the build inputs from which the names are derived. */
import { Item, Json } from "../../plugin-pdk/assemblyscript/mod";
import { containerMap, fnvHash } from "../_shared/inline_files";
import { podmanName } from "./names";
import { imagePrefix } from "./pulled_images";
import { isRendered } from "./reload";

const folderType = "org.khutulun:1.0::Folder";

/** The number of digest characters in the tag of an image that comes from the template. */
export const digestLength: i32 = 12;

export function isFolder(artifact: Json | null): bool {
  return artifact !== null && artifact.at("types").asTexts().includes(folderType);
}

/** Returns the `podman build` options from a Containerfile artifact's properties. Empty for other artifacts. */
export function buildOptions(file: Json): string[] {
  if (!file.at("types").asTexts().includes("org.khutulun:1.0::Containerfile")) return [];
  const properties = file.objectOr("properties");
  const options: string[] = [];
  const target = properties.textOr("target", "");
  if (target.length > 0) options.push(`--target=${target}`);
  const values = properties.objectOr("arguments");
  const names = values.keys();
  for (let i = 0; i < names.length; i++) {
    options.push(`--build-arg=${names[i]}=${values.at(names[i]).asText()}`);
  }
  if (!file.at("types").asTexts().includes("org.khutulun:1.0::Dockerfile")) return options;
  const platform = properties.textOr("platform", "");
  if (platform.length > 0) options.push(`--platform=${platform}`);
  if (properties.booleanOr("pull", false)) options.push("--pull=always");
  if (properties.booleanOr("no_cache", false)) options.push("--no-cache");
  return options;
}

/** Returns the number of the service's last deploy with `--rebuild`, or 0. */
export function rebuildOf(item: Item): i64 {
  const input = item.artifacts.at(
    item.artifacts.has("containerfile") ? "containerfile" : "context",
  );
  return input.objectOr("properties").integerOr("khutulun.rebuild", 0);
}

/** Returns a content-based local image name, such as `localhost/khutulun.shop.db:0f3a51c09d2e`. */
export function localName(item: Item, digest: string): string {
  const start = digest.indexOf(":") + 1;
  return `localhost/${nodeName(item)}:${digest.substr(start, digestLength)}`;
}

/** Returns the name that a node's items have in common, such as `khutulun.shop.db`. */
export function nodeName(item: Item): string {
  return nodeNameOf(item.name);
}

export function nodeNameOf(itemName: string): string {
  const name = podmanName(itemName);
  return name.substring(0, name.lastIndexOf("-")).toLowerCase();
}

/** Returns the name of a built image. Version 0.2.0 also hashed rendered files, and a running container keeps such a name. */
export function builtName(item: Item, hasContext: bool): string {
  const earlier = localName(item, buildDigest(item, hasContext, true));
  return item.owns(imagePrefix + earlier)
    ? earlier
    : localName(item, buildDigest(item, hasContext, false));
}

/**
 * Returns a 64-bit FNV-1a hash of the build inputs: each artifact's name, digest and build options. Without a context
 * folder, every artifact is an input, except for rendered files, which change while the container runs.
 */
function buildDigest(item: Item, hasContext: bool, countsRendered: bool): string {
  const names = item.artifacts.keys();
  let text = "";
  for (let i = 0; i < names.length; i++) {
    if (hasContext && names[i] != "context" && names[i] != "containerfile") continue;
    const artifact = item.artifacts.at(names[i]);
    if (isRendered(artifact) && !countsRendered) continue;
    const options = buildOptions(artifact).join(" ");
    text += `${artifact.at("fileName").asText()} ${artifact.at("digest").asText()} ${options}`;
  }
  if (rebuildOf(item) > 0) text += ` rebuild ${rebuildOf(item)}`;
  const secrets = containerMap(item, "build_secrets");
  return fnvHash(secrets.keys().length > 0 ? text + secrets.toString() : text);
}

/** Whether an image name starts with a letter or digit, and has only letters, digits and `._/:@-`. */
export function isReference(name: string): bool {
  for (let i = 0; i < name.length; i++) {
    const code = name.charCodeAt(i);
    const isAlphanumeric = (code >= 0x30 && code <= 0x39) || (code >= 0x41 && code <= 0x5a) ||
      (code >= 0x61 && code <= 0x7a);
    if (!isAlphanumeric && (i == 0 || !"._/:@-".includes(name.charAt(i)))) return false;
  }
  return true;
}
