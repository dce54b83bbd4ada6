/** The podman objects that items own, and their removal. */
import { Item, Step } from "../../plugin-pdk/assemblyscript/mod";
import { isBorrowed, restoreName, withImageLock } from "./archive_names";
import { cachePrefix, removeCache } from "./build_cache";
import { isLocalNameOf, isPin } from "./image_choice";
import { podPrefix } from "./pod";
import { Predecessor } from "./predecessor";
import { imagePrefix, PulledImages, pullRecordPrefix } from "./pulled_images";
import { builderPrefix, removeBuilder } from "./rootless_build";

/**
 * Resource prefix for the podman volume of a directory. Removing the volume does not remove the directory's contents.
 */
export const volume = "other:volume:";

/**
 * Appends a step that removes the item's container, and returns the keys of all steps so far. The unit normally removes the container,
 * but that fails on a full disk, and the container would then block the removal of its network.
 */
export function removeContainer(item: Item, name: string, after: string[]): string[] {
  const key = `remove container ${name}`;
  new Step(key, item.id, `remove any leftover container of ${item.id}`).needingAll(after).joinable()
    .exec(["podman", "rm", "--force", "--volumes", "--ignore", name]);
  return after.concat([key]);
}

/** Appends steps that remove images, volumes and pods. Podman refuses to remove any that a container still uses. */
export function removeAll(
  item: Item,
  resources: string[],
  after: string[],
  pulled: PulledImages,
): void {
  const needs = after.slice(0);
  // Restore borrowed names first, so that no image is left without a name.
  for (let i = 0; i < resources.length; i++) {
    if (isBorrowed(resources[i])) needs.push(restoreName(item, resources[i], after, pulled.lock));
  }
  for (let i = 0; i < resources.length; i++) {
    const each = resources[i];
    if (!isPodmanResource(each) || isBorrowed(each)) continue;
    if (each.startsWith(builderPrefix)) {
      removeBuilder(item, each, needs);
      continue;
    }
    if (each.startsWith(cachePrefix)) {
      removeCache(item, each, needs.concat(imageRemovals(resources)));
      continue;
    }
    if (each.startsWith(pullRecordPrefix)) {
      const image = each.substring(pullRecordPrefix.length);
      const isThere = resources.includes(imagePrefix + image);
      pulled.deleteRecord(item, image, isThere ? needs.concat([`remove image ${image}`]) : needs);
      continue;
    }
    const kind = each.startsWith(imagePrefix)
      ? "image"
      : each.startsWith(volume)
      ? "volume"
      : "pod";
    const name = each.substring(each.indexOf(`${kind}:`) + kind.length + 1);
    const argv = ["podman", kind, "rm", name];
    // The data of a volume is in a directory of the agent, which this step does not touch.
    const why = kind == "volume"
      ? `unregister the volume "${name}" from podman`
      : `remove the ${kind} "${name}"`;
    const step = new Step(`remove ${kind} ${name}`, item.id, why).needingAll(needs).sole(each);
    // Each replica has its own pin.
    if (kind == "image" && isPin(item, name)) step.joinable();
    step.exec(kind == "image" ? withImageLock(pulled.lock, argv) : argv, [1, 2]);
  }
}

/** Returns the keys of the steps that remove the images among `resources`. */
function imageRemovals(resources: string[]): string[] {
  const keys: string[] = [];
  for (let i = 0; i < resources.length; i++) {
    if (resources[i].startsWith(imagePrefix)) keys.push(`remove image ${imageOf(resources[i])}`);
  }
  return keys;
}

/** Returns the image name in an image resource or a pull record, or an empty string for other resources. */
export function imageOf(resource: string): string {
  if (resource.startsWith(imagePrefix)) return resource.substring(imagePrefix.length);
  return resource.startsWith(pullRecordPrefix) ? resource.substring(pullRecordPrefix.length) : "";
}

/** Whether a resource is a podman image, image name, build cache, volume or pod. */
export function isPodmanResource(resource: string): bool {
  return imageOf(resource).length > 0 || isBorrowed(resource) || resource.startsWith(volume) ||
    resource.startsWith(podPrefix) || isBuildCache(resource);
}

/** Returns the resources that an item takes over from the replica that it replaces: the running image, for a rollback, and the build cache. */
export function inheritedResources(item: Item): string[] {
  const old = new Predecessor(item);
  const inherited: string[] = [];
  for (let i = 0; i < old.owned.length; i++) {
    const image = imageOf(old.owned[i]);
    const isRunning = image.length > 0 &&
      (old.image == "" || old.image == image || isLocalNameOf(item, image, old.image));
    if (isRunning || isBuildCache(old.owned[i])) inherited.push(old.owned[i]);
  }
  return inherited;
}

export function isBuildCache(resource: string): bool {
  return resource.startsWith(cachePrefix) || resource.startsWith(builderPrefix);
}
