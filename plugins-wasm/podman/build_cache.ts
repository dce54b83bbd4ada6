import { Item, Step } from "../../plugin-pdk/assemblyscript/mod";
import { probe } from "../_shared/probe";
import { removingAbandoned } from "./abandoned_builds";
import { podmanRelease } from "./container_file";

/** Resource prefix for the layer cache of a node's builds. The cache is removed with the node's last item on the host. */
export const cachePrefix = "other:cache:";

/** The number of untagged images that stay cached. Each is the end of an earlier stage, or of a failed build. */
const stagesMax: i32 = 6;

/** Before this version, `--label` also labels the intermediate images, and `--layer-label` does not exist. */
const layerLabelSince: f64 = 4_007;

/**
 * The layer cache of one node's builds. Podman removes intermediate images together with the image that is built on
 * them, but not the images of earlier stages. A label identifies those images, so that their number can be bounded.
 */
export class BuildCache {
  /** The `podman build` options that use the cache. */
  readonly options: string[];
  private readonly stages: string[];

  /** Reads the host, so it must be called before the first step. */
  constructor(private readonly node: string) {
    const label = labelOf(node);
    const list = ["podman", "images", "--quiet", "--sort=created", "--filter=dangling=true"];
    const newestFirst = probe(list.concat([`--filter=label=${label}`])).stdout.trim();
    this.options = labelOptions(node);
    this.stages = newestFirst.length == 0 ? [] : newestFirst.split("\n");
  }

  get resource(): string {
    return cachePrefix + this.node;
  }

  /** Appends the steps that remove the oldest cached stages, and returns their keys. */
  trim(item: Item): string[] {
    const keys: string[] = [];
    for (let i = stagesMax; i < this.stages.length; i++) {
      const key = `remove image ${this.stages[i]}`;
      new Step(key, item.id, `remove the old build stage ${this.stages[i]} of ${item.id}`)
        .exec(["podman", "image", "rm", this.stages[i]], [1, 2]);
      keys.push(key);
    }
    return keys;
  }
}

/** The caches that this plugin call has read, by node. */
const caches = new Map<string, BuildCache>();

/** Reads a node's cache once for all of its replicas. */
export function buildCacheOf(node: string): BuildCache {
  if (!caches.has(node)) caches.set(node, new BuildCache(node));
  return caches.get(node);
}

/** `prune LABEL` */
const pruning = removingAbandoned + 'podman image prune --force "--filter=label=$1"';

/** Appends the step that removes a build cache, unless another item owns the cache. */
export function removeCache(item: Item, resource: string, needs: string[]): void {
  const label = labelOf(resource.substring(cachePrefix.length));
  new Step(`remove ${resource}`, item.id, `remove the build cache of ${item.id}`).needingAll(needs)
    .sole(resource).exec(["sh", "-ec", pruning, "prune", label]);
}

/** Returns the options that label all images of a node's build. */
export function labelOptions(node: string): string[] {
  const options = [`--label=${labelOf(node)}`];
  if (podmanRelease().number >= layerLabelSince) options.push(`--layer-label=${labelOf(node)}`);
  return options;
}

export function labelOf(node: string): string {
  return `org.khutulun.build=${node}`;
}
