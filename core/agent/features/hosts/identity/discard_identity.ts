/** Prepares a quarantined copy for joining as a new host. */
import { fail, message, suggest } from "../../../../base/mod.ts";
import { FileError, ifMissing } from "../../../../ports/mod.ts";
import { type DuplicateMarkerSpec, removeTree } from "../../../../store/mod.ts";
import { shortBootId } from "../../../runtime/members/boot_id.ts";
import { HostTrust } from "../../security/trust/host_trust.ts";
import { duplicateMarkerPath, removeUnits } from "./held_units.ts";
import type { LocalMachine } from "./identity_context.ts";

/**
 * Deletes the original's units, keys and stored secrets, and moves its local records and data into folders that no agent
 * reads. Returns those folders. The caller deletes the marker last, so that an interrupted join can be repeated.
 */
export async function discardIdentity(
  machine: LocalMachine,
  { host, boot }: DuplicateMarkerSpec,
): Promise<string[]> {
  const { options, ports: { files } } = machine;
  const { own, paths, state } = options;
  await removeUnits(machine);
  await HostTrust.remove(files, options);
  await removeTree({ files }, `${own}/boot`);
  const staying = [
    state,
    paths.data,
    paths.logs,
    `${own}/agent.lock`,
    duplicateMarkerPath(options),
  ];
  const folders: string[] = [];
  // Each directory gets its own folder, because the data may be on another disk.
  for (const directory of [own, paths.data]) {
    const folder = `${directory}/copy-of-${host}.${shortBootId(boot)}`;
    await files.makeDirectory(folder, { parents: true, mode: 0o700 });
    for (const name of await files.list(directory).catch(ifMissing([]))) {
      const path = `${directory}/${name}`;
      if ([folder, ...staying].some((each) => `${each}/`.startsWith(`${path}/`))) continue;
      await files.rename(path, `${folder}/${name}`).catch((error) => refuseMove(error, path));
    }
    await files.syncDirectory(directory);
    folders.push(folder);
  }
  return folders;
}

function refuseMove(error: unknown, path: string): never {
  if (!(error instanceof FileError)) throw error;
  fail("AGENT_DUPLICATE_HOST", {
    what: `Cannot move "${path}" of the original host aside`,
    why: error.message,
    fix: message(
      "If the path is a mount point, unmount it. Then run again: ",
      suggest("join TOKEN"),
    ),
  });
}
