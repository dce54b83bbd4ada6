import type { PackageRef, Store } from "../../../../store/mod.ts";
import type { NamespaceView } from "./views.ts";

export async function listNamespaces(store: Store): Promise<NamespaceView[]> {
  const views: NamespaceView[] = [];
  for (const name of await store.namespaces()) {
    const count = async (kind: PackageRef["kind"]) =>
      new Set((await store.packages.list(name, kind)).map((each) => each.name)).size;
    views.push({
      name,
      services: (await store.services(name)).length,
      templates: await count("template"),
      profiles: await count("profile"),
      plugins: await count("plugin"),
    });
  }
  return views;
}
