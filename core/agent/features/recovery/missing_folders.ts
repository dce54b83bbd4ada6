/** Detects services whose folders are incomplete. A mirror has no chunks, so a restore replays newer templates without their folders. */
import { folderIndexName, formatServiceRef, ProblemError } from "../../../base/mod.ts";
import { type PackageRef, skipDamaged, type Store } from "../../../store/mod.ts";
import type { DoctorFinding } from "../../services/overview/views.ts";
import { parseFolderIndex } from "../../services/packages/folder_index.ts";

export const missingFoldersFix =
  "Deploy the service again from its source, which uploads the files";

export async function examineFolders(store: Store): Promise<DoctorFinding[]> {
  const findings: DoctorFinding[] = [];
  for (const ref of await store.services()) {
    const spec = (await store.asked(ref).listed().catch(skipDamaged))?.spec;
    if (spec === undefined || spec.deleting || !await lacksFolders(store, spec.template)) continue;
    const name = formatServiceRef(ref);
    findings.push({
      check: "folders",
      status: "failed",
      message:
        `Shared storage lacks files of the folders or images of ${name}, so a failover may fail`,
      fix: missingFoldersFix,
    });
  }
  return findings;
}

export async function lacksFolders({ chunks, packages }: Store, ref: PackageRef): Promise<boolean> {
  const { folders } = parseFolderIndex(await packages.file(ref, folderIndexName));
  try {
    for (const digest of Object.values(folders)) await chunks.require(ref.namespace, digest);
    return false;
  } catch (error) {
    const code = error instanceof ProblemError && error.problem.code;
    if (code !== "STATE_PACKAGE_MISSING" && code !== "STATE_PACKAGE_DAMAGED") throw error;
    return true;
  }
}
