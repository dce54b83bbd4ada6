import { Item, Step } from "../../plugin-pdk/assemblyscript/mod";
import { ImageCache } from "./image_facts";
import { isFolder } from "./image_names";
import { imagePrefix } from "./pulled_images";

/** Resource prefix for a name that a loaded archive has taken from another image: `other:name:ID:NAME`. */
const borrowedPrefix = "other:name:";

const idLength = 64;

/** The timeout for restoring a name. The step may have to wait for the lock while another archive loads. */
const lockTimeoutMs: i32 = 600_000;

/**
 * Tracks the image names that loading an archive borrows. `podman load` moves the archive's name to the loaded image,
 * even if another image has that name. Other containers may rely on the name, so it is restored after the loaded image
 * has a unique tag.
 */
export class ArchiveNames {
  private readonly resources: Map<string, string> = new Map();

  /** Names that items still own have not been restored yet, because the agent was killed first. */
  constructor(items: Item[], private readonly images: ImageCache) {
    for (let i = 0; i < items.length; i++) {
      const owned = borrowedBy(items[i]);
      for (let n = 0; n < owned.length; n++) this.resources.set(nameOf(owned[n]), owned[n]);
    }
  }

  /**
   * Returns the resource that records the borrowed name, including the id of the image that has the name now, if any.
   */
  borrow(name: string): string {
    if (!this.resources.has(name)) {
      const last = this.images.get(name);
      this.resources.set(
        name,
        last !== null ? `${borrowedPrefix}${last.id}:${name}` : imagePrefix + name,
      );
    }
    return this.resources.get(name);
  }
}

/** Returns the borrowed image names that an item has not restored yet. */
export function borrowedBy(item: Item): string[] {
  const owned: string[] = [];
  const isArchive = item.artifacts.has("image") && !isFolder(item.artifacts.at("image"));
  const loaded = isArchive ? item.properties.textOr("image", "") : "";
  for (let i = 0; i < item.owned.length; i++) {
    const each = item.owned[i];
    if (isBorrowed(each) || (loaded.length > 0 && each == imagePrefix + loaded)) owned.push(each);
  }
  return owned;
}

export function isBorrowed(resource: string): bool {
  return resource.startsWith(borrowedPrefix);
}

/** Wraps a command in a host-wide lock, because archives of different services may contain the same image name. */
export function withImageLock(lock: string, argv: string[]): string[] {
  return ["flock", lock].concat(argv);
}

/**
 * Appends the step that restores a borrowed name to its previous image, or removes the name if it was new. Returns the
 * step's key.
 */
export function restoreName(item: Item, resource: string, needs: string[], lock: string): string {
  const name = nameOf(resource);
  const key = `give back ${name}${needs.length > 0 ? ` after ${needs[needs.length - 1]}` : ""}`;
  const why = isBorrowed(resource)
    ? `restore the tag "${name}" to its previous image`
    : `remove the temporary image tag "${name}"`;
  const step = new Step(key, item.id, why).needingAll(needs)
    .sole(resource).within(lockTimeoutMs);
  if (isBorrowed(resource)) {
    step.exec(
      withImageLock(lock, [
        "podman",
        "tag",
        resource.substr(borrowedPrefix.length, idLength),
        name,
      ]),
    );
  } else step.exec(withImageLock(lock, ["podman", "image", "rm", name]), [1, 2]);
  return key;
}

function nameOf(resource: string): string {
  return isBorrowed(resource)
    ? resource.substring(borrowedPrefix.length + idLength + 1)
    : resource.substring(imagePrefix.length);
}
