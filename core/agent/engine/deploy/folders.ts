import { compareStrings, sameJson } from "../../../base/mod.ts";
import { changeDocument, type Store } from "../../../store/mod.ts";

/** A folder that was applied, with the services that it has deployed. */
export interface FolderView {
  readonly name: string;
  /** By `NAMESPACE/NAME`: `changed` of the service as the folder has left it; empty until it is deployed. */
  readonly services: Readonly<Record<string, string>>;
  /** By `NAMESPACE/NAME`: the file that describes the service, relative to the folder. */
  readonly files?: Readonly<Record<string, string>>;
}

/** What is to be different about a folder's services; null for one that is no longer of it. */
export type FolderChange = Readonly<
  Record<string, string | { readonly changed: string; readonly file: string } | null>
>;

/** Which services belong to which folder: so a service that leaves its folder is noticed. */
export interface FolderUseCases {
  list(): Promise<FolderView[]>;
  change(name: string, change: FolderChange): Promise<FolderView>;
}

/** Returns the folders that have services. */
export async function listFolders({ maintenance: upkeep }: Store): Promise<FolderView[]> {
  const views: FolderView[] = [];
  for (const name of await upkeep.folders()) {
    const spec = (await upkeep.folder(name).newest())?.spec;
    if (spec && Object.keys(spec.services).length > 0) views.push({ name, ...spec });
  }
  return views;
}

export async function changeFolder(
  { maintenance: upkeep }: Store,
  name: string,
  change: FolderChange,
): Promise<FolderView> {
  const written = await changeDocument(upkeep.folder(name), (before) => {
    const entries = Object.entries({ ...before?.services, ...change })
      .sort(([a], [b]) => compareStrings(a, b));
    const services: Record<string, string> = {};
    const files: Record<string, string> = {};
    for (const [key, value] of entries) {
      if (value === null) continue;
      services[key] = typeof value === "string" ? value : value.changed;
      const file = typeof value === "string" ? before?.files?.[key] : value.file;
      if (file !== undefined) files[key] = file;
    }
    const spec = { services, ...(Object.keys(files).length > 0 && { files }) };
    return sameJson(spec, before ?? { services: {} }) ? undefined : spec;
  });
  return { name, services: {}, ...written?.spec };
}
