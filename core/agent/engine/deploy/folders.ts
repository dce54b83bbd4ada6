import * as z from "zod";
import { compareStrings, sameJson } from "../../../base/mod.ts";
import { changeDocument, type Store } from "../../../store/mod.ts";
import type { Infer } from "../../runtime/api/schemas.ts";

export const folderView = z.strictObject({
  name: z.string(),
  /** By `NAMESPACE/NAME`: the service's `changed` time after the last apply; empty until it is deployed. */
  services: z.record(z.string(), z.string()),
  /** By `NAMESPACE/NAME`: the service's file, relative to the folder. */
  files: z.record(z.string(), z.string()).optional(),
}).meta({ id: "Folder", description: "A folder that was applied, with its services" });
export type FolderView = Infer<typeof folderView>;

/** `null` removes a service from the folder. */
export const folderChange = z.record(
  z.string().regex(/^[a-z0-9-]{1,63}\/[a-z0-9-]{1,63}$/, "is not NAMESPACE/NAME"),
  z.union([
    z.string().max(64),
    z.strictObject({ changed: z.string().max(64), file: z.string().max(4_096) }),
  ]).nullable(),
).meta({ id: "FolderChange" });
export type FolderChange = Infer<typeof folderChange>;

/** Returns the folders that have services. */
export async function listFolders({ maintenance }: Store): Promise<FolderView[]> {
  const views: FolderView[] = [];
  for (const name of await maintenance.folders()) {
    const spec = (await maintenance.folder(name).newest())?.spec;
    if (spec && Object.keys(spec.services).length > 0) views.push({ name, ...spec });
  }
  return views;
}

export async function changeFolder(
  { maintenance }: Store,
  name: string,
  change: FolderChange,
): Promise<FolderView> {
  const written = await changeDocument(maintenance.folder(name), (before) => {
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
