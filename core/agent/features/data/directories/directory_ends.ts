import { formatServiceRef, type JsonObject, type ServiceRef } from "../../../../base/mod.ts";
import {
  contentKind,
  type DirectoryDisposal,
  keepData,
  removedDirectories,
  type Step,
} from "../../../../plan/mod.ts";
import type { Item } from "../../../../plugin/mod.ts";
import type { Files } from "../../../../ports/mod.ts";
import {
  isInMemory,
  isShared,
  type LocalStore,
  type Mount,
  mountOf,
  skipDamaged,
} from "../../../../store/mod.ts";
import type { PlannedRemovals } from "../../../engine/hooks.ts";
import { asidePath, copyName } from "./aside_path.ts";
import { isUnreadable, readMounts } from "./read_mounts.ts";

export interface DirectoryEndsParts {
  /** The host's id. */
  readonly host: string;
  readonly files: Files;
  readonly own: Pick<LocalStore, "ledger" | "placements">;
  /** Where directories are that were given no path. */
  readonly dataDirectory: string;
}

/**
 * How the `directory` plugin names what it leaves in place when a service is deleted (`keep: true`). It leaves it there when the
 * instance moves as well: should that return, it would go on with what it had written long ago.
 */
const keptPrefix = "other:kept-directory:";

/** Returns steps that take directories away which their plugin leaves in place though their instances have moved. */
export function removalsOfKept({ items, moved }: PlannedRemovals): Step[] {
  return items.filter(({ id }) => moved.has(id)).flatMap(({ id, owned }) =>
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
 * Decides what becomes of directories that plugins would remove with all in them. A service keeps the plugin that it was
 * deployed with, so it is the agent that sees to it that no plugin removes what a service has written.
 *
 * What the ledger knows as a directory of the item is data, unless its node says `content: scratch`.
 */
export class DirectoryEnds {
  readonly #parts: DirectoryEndsParts;

  constructor(parts: DirectoryEndsParts) {
    this.#parts = parts;
  }

  /** Returns steps that keep the data of services, whatever their plugins would remove. */
  async protect(planned: PlannedRemovals): Promise<ReturnType<typeof keepData>> {
    const steps = [...planned.steps, ...removalsOfKept(planned)];
    return keepData(steps, await this.of({ ...planned, steps }));
  }

  /** Returns what becomes of each directory; those that are nobody's data are left out. */
  async of(planned: PlannedRemovals): Promise<ReadonlyMap<string, DirectoryDisposal>> {
    const ends = new Map<string, DirectoryDisposal>();
    let mounts: readonly Mount[] | undefined;
    for (const step of planned.steps) {
      const item = planned.items.find(({ id }) => id === step.item);
      for (const path of item ? removedDirectories(step) : []) {
        if (!isOwnDirectory(item!, path)) continue;
        mounts ??= await readMounts(this.#parts.files);
        ends.set(path, await this.#endOf(path, item!, mounts, planned));
      }
    }
    return ends;
  }

  async #endOf(
    path: string,
    item: Item,
    mounts: readonly Mount[],
    { ref, items, purged, resting }: PlannedRemovals,
  ): Promise<DirectoryDisposal> {
    const { files, dataDirectory, host } = this.#parts;
    const [user] = usersOf(items, path, item);
    const isUsed = user === undefined
      ? await this.#isUsedElsewhere(ref, path, item)
      : `${user} uses it`;
    if (isUsed !== undefined) return { stays: isUsed };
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

  /** Returns what the item's node says of its content; what it said when the item was made, where it is gone from the template. */
  async #contentOf(ref: ServiceRef, { id, properties, own }: Item): Promise<unknown> {
    if (own?.includes("content")) return undefined;
    if (properties.content !== undefined || Object.keys(properties).length > 0) {
      return properties.content;
    }
    const made = await this.#parts.own.placements(ref).read().catch(skipDamaged);
    return itemsIn(made?.items ?? []).find((each) => each.id === id)?.properties.content;
  }

  /** Says where another service on this host was given the path, or one below it; also where it may have been. */
  async #isUsedElsewhere(ref: ServiceRef, path: string, item: Item): Promise<string | undefined> {
    const { own, dataDirectory } = this.#parts;
    // A path that nobody chose is nobody else's.
    if (path === `${dataDirectory}/${item.name}`) return undefined;
    for (const other of await own.ledger.services()) {
      if (formatServiceRef(other) === formatServiceRef(ref)) continue;
      const service = `service "${formatServiceRef(other)}"`;
      const made = await own.placements(other).read().catch((error) => {
        skipDamaged(error);
        return "damaged" as const;
      });
      if (made === "damaged") return `${service} may use it: what it has here cannot be read`;
      const [user] = usersOf(itemsIn(made?.items ?? []), path);
      if (user !== undefined) return `${user} of ${service} uses it`;
    }
    return undefined;
  }
}

type MadeItem = Pick<Item, "id" | "want" | "properties" | "attributes">;

/** Returns the items of a placements document, which the store keeps opaque. */
function itemsIn(made: readonly JsonObject[]): readonly MadeItem[] {
  return made.map(({ item }) => item as unknown as MadeItem);
}

/** Whether the ledger has the directory, or something below it, for the item. */
function isOwnDirectory({ owned }: Item, path: string): boolean {
  return owned.some((each) =>
    each === `directory:${path}` || each === `${keptPrefix}${path}` ||
    each.startsWith(`directory:${path}/`) || each.startsWith(`file:${path}/`)
  );
}

/** Returns the items that stay and have the path, or one below it. */
function usersOf(items: readonly MadeItem[], path: string, except?: MadeItem): string[] {
  return items.filter((each) => {
    if (each === except || each.want === "absent") return false;
    const its = each.properties.path ?? each.attributes.path;
    return its === path || (typeof its === "string" && its.startsWith(`${path}/`));
  }).map(({ id }) => id);
}

function writtenFiles({ owned }: Item, path: string): string[] {
  return owned.filter((each) => each.startsWith(`file:${path}/`))
    .map((each) => each.slice("file:".length));
}
