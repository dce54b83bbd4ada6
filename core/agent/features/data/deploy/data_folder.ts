import { defaultNamespace, type ServiceRef } from "../../../../base/mod.ts";
import type { Clout } from "../../../../clout/mod.ts";
import { isSharedVolume } from "../../../../plan/mod.ts";
import type { Store } from "../../../../store/mod.ts";
import { listKept } from "../../../services/data/kept_data.ts";
import { listSetAside } from "../../../services/data/set_aside.ts";
import { qualifiedFolderName } from "../../../services/users/share_folders.ts";

/**
 * Returns the name of the folder below `/srv` and `/mnt` for the paths that a converter generates: `NAMESPACE.SERVICE`. Version 0.1.0
 * left the namespace out, and a service that has or had such paths keeps them, unless its namespace is confined.
 */
export async function dataFolderOf(
  store: Store,
  ref: ServiceRef,
  isConfined: boolean,
): Promise<string> {
  if (ref.namespace === defaultNamespace) return ref.service;
  const qualified = qualifiedFolderName(ref);
  if (isConfined) return qualified;
  const ownOf = (found: readonly (string | undefined)[]): string | undefined =>
    [qualified, ref.service].find((name) => found.includes(name));
  const graph = await store.graph(ref).newest();
  const known = graph && ownOf(foldersIn(graph.spec.clout)) ||
    ownOf(
      [...await listKept(store, ref), ...await listSetAside(store, ref)].map(({ path }) =>
        folderOf(path)
      ),
    );
  if (known || graph) return known ?? qualified;
  const [deletion] = await store.events.read({
    ref,
    limit: 1,
    accepts: ({ type }) => type === "deleted",
  });
  return deletion && !deletion.data?.recordsKeptData ? ref.service : qualified;
}

function folderOf(path: unknown): string | undefined {
  return /^\/(?:srv|mnt)\/([^/:]+)/.exec(String(path))?.[1];
}

/** Reads the values that can name a host's path. Variables and mount points name paths inside a container. */
function foldersIn({ vertexes }: Clout): (string | undefined)[] {
  return [...vertexes.values()].flatMap((vertex) => {
    const { properties } = vertex;
    // The first parts of the path are the share, which may have the service's name.
    if (isSharedVolume(vertex)) return String(properties.get("path")).split("/").at(-2);
    return ["path", "files", "podman_arguments"].flatMap((name): unknown => {
      const value = properties.get(name);
      return value instanceof Map ? [...value.values()] : value;
    }).map(folderOf);
  });
}
