/**
 * Garbage collection of a service's images. It lists the directories and then reads the index. A listed directory that
 * neither an entry nor a lease names can never be published, so any host may remove it.
 */
import { sameJson } from "../../../base/mod.ts";
import { partsOfInstanceId } from "../../../plan/mod.ts";
import type { ImageIndexSpec } from "../../../store/mod.ts";
import type { Kernel } from "../../engine/mod.ts";
import type { ImageNeed } from "../../services/images/image_need.ts";
import type { ServiceState } from "../../services/state/service_state.ts";
import { pruned } from "./image_index.ts";

/** Updates the index, removes the directories that it does not name, and returns the index. */
export async function pruneImages(
  { host, store }: Pick<Kernel, "host" | "store">,
  state: ServiceState,
  needs: readonly ImageNeed[],
): Promise<ImageIndexSpec> {
  const files = store.images(state.ref);
  const directories = await files.directories();
  const { generation, spec: { serviceGeneration: request } } = state.graph!;
  const instances = state.instances.filter(({ want }) => want !== "absent").map((
    { id, host, want },
  ) => ({
    id,
    host,
    node: partsOfInstanceId(id).node,
    isActive: want === "running" && !state.away.has(host),
  }));
  const index = await files.change(async (before) => {
    if (before.images.length + before.leases.length === 0) return undefined;
    const lost = new Set<string>();
    for (const { directory } of before.images) {
      if (!directories.includes(directory) && !await files.has(directory)) lost.add(directory);
    }
    const history = await store.asked(state.ref).history();
    return ifChanged(
      before,
      pruned(before, { host, generation, request, history, instances, needs, lost }),
    );
  });
  const named = new Set([...index.images, ...index.leases].map(({ directory }) => directory));
  for (const each of directories) if (!named.has(each)) await files.remove(each);
  return index;
}

/** Returns `after`, or `undefined` if the index needs no write. */
export function ifChanged(
  before: ImageIndexSpec,
  after: ImageIndexSpec,
): ImageIndexSpec | undefined {
  return sameJson(before, after) ? undefined : after;
}
