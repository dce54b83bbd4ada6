/** Pure queries and updates of a service's image index. */
import type {
  ImageIndexSpec,
  ImageKey,
  ImageLeaseSpec,
  StoredImageSpec,
} from "../../../store/mod.ts";
import { type ImageNeed, isSameKey } from "../../services/images/image_need.ts";

/** Returns the image that the instance has run in its current revision, or else the newest image for its key. */
export function findImage(
  { images }: ImageIndexSpec,
  need: ImageNeed,
): StoredImageSpec | undefined {
  const matching = images.filter((each) => isSameKey(each, need.key));
  // Version 0.1.0 has built the same inputs once for each node.
  return matching.find((each) => isExact(each, need)) ??
    matching.findLast(({ node }) => node === need.key.node) ?? matching.at(-1);
}

export function isExact({ instances }: StoredImageSpec, { item }: ImageNeed): boolean {
  return instances?.[item.id] === item.revision;
}

/** Returns the lease for which other hosts wait. */
export function activeLease(
  { leases }: ImageIndexSpec,
  key: ImageKey,
  isAway: (host: string) => boolean,
): ImageLeaseSpec | undefined {
  return leases.find((each) => isSameKey(each, key) && !each.failure && !isAway(each.host));
}

/** Adds a lease, which replaces the host's earlier lease for the same key. */
export function withLease(index: ImageIndexSpec, lease: ImageLeaseSpec): ImageIndexSpec {
  const others = index.leases.filter((each) => each.host !== lease.host || !isSameKey(each, lease));
  return { ...index, leases: [...others, lease] };
}

/** Records that an instance runs a named image. An instance is listed for only one image of a key. */
export function withInstance(
  index: ImageIndexSpec,
  { key, item }: ImageNeed,
  id: string,
  generation: number,
): ImageIndexSpec {
  const images = index.images.map((image) => {
    if (!isSameKey(image, key)) return image;
    const { [item.id]: _, ...instances } = image.instances ?? {};
    if (image.id !== id) return { ...image, instances };
    return {
      ...image,
      generation: Math.max(generation, image.generation),
      instances: { ...instances, [item.id]: item.revision },
    };
  });
  return { ...index, images };
}

/** One host's view of a service, from which the index is pruned. */
export interface PruningFacts {
  readonly host: string;
  /** The graph's generation. Entries that are based on a newer graph are left unchanged. */
  readonly generation: number;
  /** The `service` generation of the graph, and all generations in the history. */
  readonly request: number;
  readonly history: readonly number[];
  /** The instances that should exist. `isActive` means that the instance should run, and that its host is up. */
  readonly instances: readonly { id: string; node: string; host: string; isActive: boolean }[];
  /** The needs of this host's instances. */
  readonly needs: readonly ImageNeed[];
  /** The image directories that no longer exist. */
  readonly lost: ReadonlySet<string>;
}

/** Marks the images that the current request uses, and drops the images and leases that are no longer needed. */
export function pruned(index: ImageIndexSpec, facts: PruningFacts): ImageIndexSpec {
  const updated = index.images.filter(({ directory }) => !facts.lost.has(directory))
    .map((image) => image.generation > facts.generation ? image : withCurrentUse(image, facts));
  const images = updated.filter((image, at) => {
    if (image.generation > facts.generation) return true;
    const newer = updated.slice(at + 1);
    const isRunning = Object.keys(image.instances ?? {}).length > 0;
    if (!isRunning && newer.some((each) => each.node === image.node && isSameKey(each, image))) {
      return false;
    }
    if (image.requests.length > 0) return true;
    // Only a host that runs a node marks its image, so a stopped node keeps its newest image.
    return facts.instances.some(({ node }) => node === image.node) &&
      !newer.some(({ node, architecture }) =>
        node === image.node && architecture === image.architecture
      );
  });
  const leases = index.leases.flatMap((lease) => prunedLease(lease, { ...index, images }, facts));
  return { images, leases };
}

function withCurrentUse(image: StoredImageSpec, facts: PruningFacts): StoredImageSpec {
  const { history, needs, request } = facts;
  const isUsed = needs.some(({ key }) => isSameKey(key, image));
  const requests = image.requests.filter((each) => each >= request || history.includes(each));
  if (isUsed && !requests.includes(request)) requests.push(request);
  const instances = image.instances &&
    Object.entries(image.instances).filter(([id]) =>
      facts.instances.some((each) => each.id === id)
    );
  return { ...image, requests, ...(instances && { instances: Object.fromEntries(instances) }) };
}

function prunedLease(
  lease: ImageLeaseSpec,
  index: ImageIndexSpec,
  { generation, host, instances, needs }: PruningFacts,
): ImageLeaseSpec[] {
  if (lease.generation > generation) return [lease];
  if (lease.host !== host) {
    const isHeld = instances.some((each) =>
      each.isActive && each.host === lease.host && each.node === lease.node
    );
    return isHeld ? [lease] : [];
  }
  // A host never prunes during its own export, so the directory is left from an interrupted export.
  const { directory: _, ...rest } = lease;
  const isNeeded = needs.some((need) => {
    if (!isSameKey(need.key, lease)) return false;
    const image = findImage(index, need);
    return need.isBuilt ? !image : lease.failure !== undefined && !(image && isExact(image, need));
  });
  return isNeeded ? [rest] : [];
}
