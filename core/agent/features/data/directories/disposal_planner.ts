import {
  describeOtherService,
  formatServiceRef,
  type JsonObject,
  type ServiceRef,
} from "../../../../base/mod.ts";
import {
  contentKind,
  type DirectoryDisposal,
  keepData,
  removedDirectories,
  type Step,
} from "../../../../plan/mod.ts";
import type { Item } from "../../../../plugin/mod.ts";
import { isInMemory, isShared, type Mount, mountOf, skipDamaged } from "../../../../store/mod.ts";
import type { PlannedRemovals } from "../../../engine/hooks.ts";
import type { AgentContext } from "../../../runtime/context/agent_context.ts";
import { isUnreadable, readMounts } from "./read_mounts.ts";
import { asidePath, copyName } from "./set_aside_records.ts";
import { keptPrefix, type KeptStore } from "./kept_store.ts";

interface DisposalPlannerParts extends Pick<AgentContext, "files" | "host" | "own"> {
  /** The parent of directories without a `path` property. */
  readonly dataDirectory: string;
  readonly keptStore: Pick<KeptStore, "otherOwner">;
}

/**
 * Returns steps that remove the `keep: true` directories of instances that have moved to another host, or whose volumes are purged.
 * The `directory` plugin never removes them, so an instance that moved back would continue with outdated data.
 */
export function removalsOfKept({ items, moved, purgedKept }: PlannedRemovals): Step[] {
  return items.filter(({ id }) => moved.has(id) || purgedKept?.has(id)).flatMap(({ id, owned }) =>
    owned.filter((each) => each.startsWith(keptPrefix)).map((each): Step => {
      const path = each.slice(keptPrefix.length);
      return {
        key: `remove directory ${path}`,
        item: id,
        why: `remove the directory "${path}"`,
        needs: [],
        owns: [],
        gate: "stop",
        timeoutMs: 60_000,
        do: { remove: { path, recursive: true } },
      };
    })
  );
}

/**
 * Decides whether a directory that a plugin would delete is set aside, left in place or really deleted. The agent
 * enforces this, because a service keeps the plugin version that it was deployed with.
 *
 * Every directory that the ledger lists for an item is data, unless its node has `content: scratch`.
 */
export class DisposalPlanner {
  readonly #parts: DisposalPlannerParts;

  constructor(parts: DisposalPlannerParts) {
    this.#parts = parts;
  }

  /** Rewrites the plugins' steps, so that no step deletes data. */
  async protect(planned: PlannedRemovals): Promise<ReturnType<typeof keepData>> {
    const steps = [...planned.steps, ...removalsOfKept(planned)];
    return keepData(steps, await this.of({ ...planned, steps }));
  }

  /** Returns the disposal of each removed directory, by path. Omits directories that the ledger does not list. */
  async of(planned: PlannedRemovals): Promise<ReadonlyMap<string, DirectoryDisposal>> {
    const disposals = new Map<string, DirectoryDisposal>();
    let mounts: readonly Mount[] | undefined;
    for (const step of planned.steps) {
      const item = planned.items.find(({ id }) => id === step.item);
      for (const path of item ? removedDirectories(step) : []) {
        if (!isInLedger(item!, path)) continue;
        mounts ??= await readMounts(this.#parts.files);
        disposals.set(path, await this.#disposalOf(path, item!, mounts, planned));
      }
    }
    return disposals;
  }

  /** Returns the scratch directories with `keep: true` that released items leave, unless another item uses them. */
  async keptScratch(
    ref: ServiceRef,
    released: readonly string[],
  ): Promise<{ readonly id: string; readonly path: string }[]> {
    if (released.length === 0) return [];
    const { own } = this.#parts;
    const ledger = await own.ledger.of(ref);
    const kept = released.flatMap((id) =>
      (ledger.get(id) ?? []).filter((each) => each.startsWith(keptPrefix))
        .map((each) => ({ id, path: each.slice(keptPrefix.length) }))
    );
    if (kept.length === 0) return [];
    const applied = itemsIn((await own.placements(ref).read().catch(skipDamaged))?.items ?? []);
    const others = applied.filter(({ id }) => !released.includes(id));
    return kept.filter(({ id, path }) =>
      applied.find((each) => each.id === id)?.properties.content === "scratch" &&
      usersOf(others, path).length === 0
    );
  }

  async #disposalOf(
    path: string,
    item: Item,
    mounts: readonly Mount[],
    { ref, items, purged, resting }: PlannedRemovals,
  ): Promise<DirectoryDisposal> {
    const { files, dataDirectory, host } = this.#parts;
    const [user] = usersOf(items, path, item);
    const reason = user === undefined
      ? await this.#findUseByOtherService(ref, path, item)
      : `${user} uses it`;
    if (reason !== undefined) return { stays: reason };
    // Replicas on other hosts may still use the files, and only the host that created the directory has it in its ledger.
    if (item.properties.shared_volume === true && item.properties.path === path) {
      return { stays: "it is a shared volume" };
    }
    if (purged.has(item.id)) return "removed";
    if (resting?.has(item.id)) return { stays: "its instances may be needed again" };
    const content = contentKind(await this.#contentOf(ref, item));
    const real = await files.realPath(path).catch(() => path);
    const mount = mountOf(mounts, real);
    if (content === "shared") return { stays: "it has the same content on all hosts" };
    if (mount && isShared(mount)) return { stays: `it is on a share (${mount.type})` };
    const below = mounts.find(({ at }) => at === real || at.startsWith(`${real}/`));
    if (below) return { stays: `a file system is mounted on "${below.at}"` };
    const isOnDisk = !mount || !isInMemory(mount) ||
      isInMemory(mountOf(mounts, await files.realPath(dataDirectory).catch(() => dataDirectory))!);
    if (content === "scratch" || !isOnDisk) return "removed";
    const found = await isUnreadable(files, path) ? undefined : await files.stat(path);
    const copy = copyName(host, path, found?.inode ?? 0);
    return { aside: asidePath(path, copy), brought: writtenFiles(item, path) };
  }

  /** Returns the node's `content` property. If the node has left the template, returns the last applied value. */
  async #contentOf(ref: ServiceRef, { id, properties, own }: Item): Promise<unknown> {
    if (own?.includes("content")) return undefined;
    if (properties.content !== undefined || Object.keys(properties).length > 0) {
      return properties.content;
    }
    const applied = await this.#parts.own.placements(ref).read().catch(skipDamaged);
    return itemsIn(applied?.items ?? []).find((each) => each.id === id)?.properties.content;
  }

  /** Returns a reason to keep the path if another service on this host uses, or may use, the path or a subdirectory. */
  async #findUseByOtherService(
    ref: ServiceRef,
    path: string,
    item: Item,
  ): Promise<string | undefined> {
    const { own, dataDirectory } = this.#parts;
    // A default path is unique to its item.
    if (path === `${dataDirectory}/${item.name}`) return undefined;
    for (const other of await own.ledger.services()) {
      if (formatServiceRef(other) === formatServiceRef(ref)) continue;
      const service = describeOtherService(other, ref);
      const applied = await own.placements(other).read().catch((error) => {
        skipDamaged(error);
        return "damaged" as const;
      });
      if (applied === "damaged") {
        return `${service} may use it: its records on this host cannot be read`;
      }
      const [user] = usersOf(itemsIn(applied?.items ?? []), path);
      if (user !== undefined) return `${user} of ${service} uses it`;
    }
    const owner = item.owned.includes(`${keptPrefix}${path}`)
      ? await this.#parts.keptStore.otherOwner(ref, path)
      : undefined;
    return owner && `${describeOtherService(owner, ref)} keeps data in it`;
  }
}

type AppliedItem = Pick<Item, "id" | "want" | "properties" | "attributes">;

/** Returns the items of a placements document, which the store keeps opaque. */
function itemsIn(applied: readonly JsonObject[]): readonly AppliedItem[] {
  return applied.map(({ item }) => item as unknown as AppliedItem);
}

/** Whether the ledger lists the directory, or a path below the directory, for the item. */
function isInLedger({ owned }: Item, path: string): boolean {
  return owned.some((each) =>
    each === `directory:${path}` || each === `${keptPrefix}${path}` ||
    each.startsWith(`directory:${path}/`) || each.startsWith(`file:${path}/`)
  );
}

/** Returns the ids of the remaining items that use the path or a subdirectory. */
function usersOf(items: readonly AppliedItem[], path: string, except?: AppliedItem): string[] {
  return items.filter((each) => {
    if (each === except || each.want === "absent") return false;
    const itemPath = each.properties.path ?? each.attributes.path;
    return itemPath === path || (typeof itemPath === "string" && itemPath.startsWith(`${path}/`));
  }).map(({ id }) => id);
}

function writtenFiles({ owned }: Item, path: string): string[] {
  return owned.filter((each) => each.startsWith(`file:${path}/`))
    .map((each) => each.slice("file:".length));
}
