/** Describes the directories of a graph, with the path at which each program finds them. */
import { type Clout, type Edge, hasType, someCall, type Value } from "../../../../clout/mod.ts";
import {
  contentKind,
  type DirectoryFact,
  type DirectoryUser,
  type FactsChange,
  isDirectoryNode,
  mayHoldData,
  mountedType,
} from "../../../../plan/mod.ts";
import type { PlacedGraph } from "../../../engine/deploy_hooks.ts";
import { usersOf } from "../../../services/data/held_data.ts";
import { instanceKey, wire } from "../../../services/state/wiring.ts";

const processType = "org.khutulun:1.0::Process";

/** An instance of a directory node that has users. */
export interface PlacedDirectory extends Omit<DirectoryFact, "data"> {
  readonly host: string;
  readonly mayHoldData: boolean;
  /** The path or device that its node names. Two nodes with the same place have the same data. */
  readonly place: unknown;
}

/** The facts about one kind of data. */
export interface DataFacts extends FactsChange {
  /** Returns the keys of the data that a planned instance would contain. */
  readonly keysIn?: (next: PlacedDirectory) => readonly string[];
}

export function placedDirectories({ clout, instances }: PlacedGraph): PlacedDirectory[] {
  if (!clout.vertexes.values().some(isDirectoryNode)) return [];
  const wiring = wire(clout, instances);
  return instances.flatMap((instance): PlacedDirectory[] => {
    const { host, id, index, vertex, want } = instance;
    const node = clout.vertexes.get(vertex);
    if (want === "absent" || !node || !isDirectoryNode(node)) return [];
    const ids = new Set(usersOf(clout, wiring, instance));
    const users = (wiring.incoming.get(instanceKey(instance)) ?? [])
      .filter(({ source }) => ids.has(source.id) && source.want !== "absent")
      .map(({ edge, source }) => directoryUser(clout, source.id, source.vertex, edge));
    if (users.length === 0) return [];
    const place = node.properties.get(mountedType(node) === undefined ? "path" : "source");
    const isScratch = contentKind(node.properties.get("content")) === "scratch";
    return [{ id, vertex, index, host, users, isScratch, mayHoldData: mayHoldData(node), place }];
  });
}

/** Describes the use of a directory by `program`, which is the node `vertex` or one of its instances. */
function directoryUser(
  { vertexes }: Clout,
  program: string,
  vertex: string,
  { properties, target }: Edge,
): DirectoryUser {
  const source = vertexes.get(vertex)!;
  // A Process sees the host's paths, so it has no mount points.
  const isMounted = !hasType(source, processType);
  const inside = isMounted ? properties.get("inside") ?? undefined : undefined;
  const path = inside ?? vertexes.get(target)!.properties.get("path");
  const isPassed = inside === undefined && readsNode(source.properties, target);
  if (typeof path !== "string" || isPassed) return { program };
  const subpath = isMounted ? subpathAt(source.properties.get("mount_options"), path) : "";
  return { program, path: path.replace(/(?<=.)\/+$/, ""), isMounted, ...(subpath && { subpath }) };
}

/** Returns the normalised `subpath` among a container's options for a mount point, or an empty string. */
function subpathAt(mountOptions: Value | undefined, path: string): string {
  const options = mountOptions instanceof Map ? mountOptions.get(path) : undefined;
  const prefix = "subpath=";
  const option = [options].flat().findLast((it) => typeof it === "string" && it.startsWith(prefix));
  return String(option ?? "").slice(prefix.length).split("/")
    .filter((name) => name !== "" && name !== ".").map((name) => `/${name}`).join("");
}

/** Returns the uses of a directory node by other nodes. `nameOf` returns the programs of a node. */
export function usersOfNode(
  clout: Clout,
  directory: string,
  nameOf: (node: string, edge: Edge) => readonly string[],
): DirectoryUser[] {
  return [...clout.vertexes.values()].flatMap(({ edges, id, name }) =>
    edges.filter(({ target }) => target === directory).flatMap((edge) =>
      nameOf(name, edge).map((program) => directoryUser(clout, program, id, edge))
    )
  );
}

/** Whether a value reads an attribute of a node. */
function readsNode(value: Value, vertex: string): boolean {
  return someCall(
    value,
    ({ args, name }) => name === "get_attribute" && [args[0]].flat()[0] === vertex,
  );
}
