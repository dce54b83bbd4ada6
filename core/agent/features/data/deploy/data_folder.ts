import { defaultNamespace, type ServiceRef } from "../../../../base/mod.ts";
import type { Clout } from "../../../../clout/mod.ts";
import type { Store } from "../../../../store/mod.ts";
import { listKept } from "../../../services/data/kept_data.ts";
import { listSetAside } from "../../../services/data/set_aside.ts";

/**
 * Returns the name of the folder below `/srv` and `/mnt` for the paths that a converter generates: `NAMESPACE.SERVICE`. Version 0.1.0
 * left the namespace out, and a service that has or had such paths keeps them.
 */
export async function dataFolderOf(store: Store, ref: ServiceRef): Promise<string> {
  if (ref.namespace === defaultNamespace) return ref.service;
  const qualified = `${ref.namespace}.${ref.service}`;
  const folderIn = (paths: readonly unknown[]): string | undefined => {
    const found = paths.map((path) => /^\/(?:srv|mnt)\/([^/:]+)/.exec(String(path))?.[1]);
    return [qualified, ref.service].find((name) => found.includes(name));
  };
  const graph = await store.graph(ref).newest();
  const known = graph && folderIn(hostPathsIn(graph.spec.clout)) ||
    folderIn(
      [...await listKept(store, ref), ...await listSetAside(store, ref)].map(({ path }) => path),
    );
  if (known || graph) return known ?? qualified;
  const [deletion] = await store.events.read({
    ref,
    limit: 1,
    accepts: ({ type }) => type === "deleted",
  });
  return deletion && !deletion.data?.recordsKeptData ? ref.service : qualified;
}

/** Returns the values that can name a host's path. Variables and mount points name paths inside a container. */
function hostPathsIn({ vertexes }: Clout): unknown[] {
  return [...vertexes.values()].flatMap(({ properties }) =>
    ["path", "files", "podman_arguments"].flatMap((name): unknown => {
      const value = properties.get(name);
      return value instanceof Map ? [...value.values()] : value;
    })
  );
}
