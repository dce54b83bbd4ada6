import type { Clout } from "../../../../clout/mod.ts";
import {
  contentKind,
  isDirectoryNode,
  isMountedByService,
  needsFileSystem,
  partsOfInstanceId,
} from "../../../../plan/mod.ts";
import type { BootNeeds, Item } from "../../../../plugin/mod.ts";
import type { BuiltItem } from "../../../services/items/built_item.ts";
import type { HealthCheck } from "../../../services/items/health.ts";
import { secretNamesOf } from "../../../services/state/secrets_read.ts";

/** The file name of the start script in an item's directory. */
export const scriptName = "start";

/** The preconditions of an instance's start that systemd does not handle by itself. */
export interface Preparation {
  readonly secrets: readonly string[];
  /** Mount points of the disks that hold the instance's data. */
  readonly mounts: readonly string[];
  /** Dependencies that must pass their health check first. */
  readonly awaited: readonly { readonly built: BuiltItem; readonly check: HealthCheck }[];
}

/** `items` are the service's items on this host, and `checks` are the health checks by node. */
export function preparationOf(
  { item, needs, requiredMounts = [] }: Pick<BuiltItem, "item" | "needs" | "requiredMounts">,
  items: readonly BuiltItem[],
  checks: ReadonlyMap<string, HealthCheck>,
): Preparation {
  const needed = new Set(checks.size > 0 ? needs : []);
  const awaited = needed.size === 0
    ? []
    : items.filter(({ item: { id, kind, want } }) =>
      kind === "instance" && want === "running" && needed.has(id)
    ).flatMap((built) => {
      const check = checks.get(partsOfInstanceId(built.item.id).node);
      return check ? [{ built, check }] : [];
    });
  return { secrets: secretNamesOf(item), awaited, mounts: requiredMounts };
}

/** Returns the names of the directory nodes. */
export function directoryNodes({ vertexes }: Clout): ReadonlySet<string> {
  const found = [...vertexes.values()].filter(isDirectoryNode);
  return new Set(found.map(({ name }) => name));
}

/**
 * Returns the boot requirements of an item's unit. `nodes` are the directory nodes; `directory` holds the start
 * scripts.
 */
export function bootNeedsOf(
  item: Item,
  { secrets, awaited, mounts: checked }: Preparation,
  nodes: ReadonlySet<string>,
  directory: string,
): BootNeeds | undefined {
  const directories = directoriesOf(item, nodes);
  // Jobs wait for the agent too: a run that was missed while the host was off may have happened on another host.
  const isChecked = secrets.length > 0 || directories.some(({ isData }) => isData) ||
    item.properties.job !== undefined;
  const script = secrets.length + awaited.length + checked.length > 0
    ? `${directory}/${item.name}/${scriptName}`
    : undefined;
  const mounts = [...directories.map(({ path }) => path), ...script ? [directory] : []];
  if (mounts.length === 0 && !isChecked) return undefined;
  return { ...(isChecked && { isChecked }), mounts, ...(script && { script }) };
}

/** Returns the paths of an item's data directories, except those on a file system that the service itself mounts. */
export function dataPathsOf(item: Item, clout: Clout): string[] {
  return directoriesOf(item, directoryNodes(clout)).filter(({ node, path }) => {
    const vertex = clout.vertexes.get(node);
    return vertex !== undefined && needsFileSystem(vertex) &&
      !isMountedByService(clout, node, path);
  }).map(({ path }) => path);
}

/** Returns the directories that an item uses, which are always on the item's host. */
function directoriesOf({ relations }: Item, nodes: ReadonlySet<string>) {
  return relations.flatMap(({ side, other: { id, properties, attributes } }) => {
    const path = attributes.path ?? properties.path;
    const { node } = partsOfInstanceId(id);
    return side === "source" && nodes.has(node) && typeof path === "string"
      ? [{ node, path, isData: contentKind(properties.content) !== "scratch" }]
      : [];
  }).sort((a, b) => a.path < b.path ? -1 : 1);
}
