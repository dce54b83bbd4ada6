import { compareStrings, sameJson } from "../../base/mod.ts";
import { changeDocument, type Store } from "../../store/mod.ts";

/** A folder that was applied, with the services that it has deployed. */
export interface FolderView {
  readonly name: string;
  /** By `NAMESPACE/NAME`: `changed` of the service as the folder has left it; empty until it is deployed. */
  readonly services: Readonly<Record<string, string>>;
}

/** What is to be different about a folder's services; null for one that is no longer of it. */
export type FolderChange = Readonly<Record<string, string | null>>;

/** Which services belong to which folder: so a service that leaves its folder is noticed. */
export interface FolderUseCases {
  list(): Promise<FolderView[]>;
  change(name: string, change: FolderChange): Promise<FolderView>;
}

/** Returns the folders that have services. */
export async function listFolders({ upkeep }: Store): Promise<FolderView[]> {
  const views: FolderView[] = [];
  for (const name of await upkeep.folders()) {
    const services = (await upkeep.folder(name).newest())?.spec.services ?? {};
    if (Object.keys(services).length > 0) views.push({ name, services });
  }
  return views;
}

export async function changeFolder(
  { upkeep }: Store,
  name: string,
  change: FolderChange,
): Promise<FolderView> {
  const written = await changeDocument(upkeep.folder(name), (before) => {
    const entries = Object.entries({ ...before?.services, ...change })
      .filter((each): each is [string, string] => each[1] !== null)
      .sort(([a], [b]) => compareStrings(a, b));
    const services = Object.fromEntries(entries);
    return sameJson(services, before?.services ?? {}) ? undefined : { services };
  });
  return { name, services: written?.spec.services ?? {} };
}
