/** Converts a request to restore directories into a change of the service. */
import {
  absoluteParentOf,
  describeOtherService,
  fail,
  formatServiceRef,
  message,
  requireCapability,
  suggest,
} from "../../../../base/mod.ts";
import { type Instance, isDirectoryNode } from "../../../../plan/mod.ts";
import { ifMissing } from "../../../../ports/mod.ts";
import type { ServiceChange } from "../../../engine/deploy/draft.ts";
import { readShares } from "../../../services/data/host_shares.ts";
import type { SetAsideDirectory } from "../../../services/data/set_aside.ts";
import { expectedHosts } from "../../../services/packages/host_versions.ts";
import { readServiceStates, type ServiceState } from "../../../services/state/service_state.ts";
import type { DataContext } from "../directories/data_context.ts";
import { volumePath } from "../directories/shared_volumes.ts";
import { findVolume, volumeId } from "../directories/volume_hosts.ts";
import { restoreChangeOf } from "../moves/restored_data.ts";

/** The data to put into the directory `item`. `key` is a `restoreKey` or an `emptyKey`. */
export type WantedRestore =
  & Pick<SetAsideDirectory, "item" | "host">
  & Partial<SetAsideDirectory>
  & { readonly key: string };

export async function restoreChange(
  context: DataContext,
  state: ServiceState,
  wanted: readonly WantedRestore[],
): Promise<ServiceChange> {
  const restores = [];
  const volumeRestores = new Map<string, string>();
  for (const each of wanted) {
    const volume = findVolume(state, each.item);
    if (volume === undefined) restores.push(restoreChangeOf(state, each, each.key));
    else {
      await checkVolume(context, state, volume, each);
      volumeRestores.set(volume.vertex, each.key);
    }
  }
  return { restores, volumeRestores };
}

/** Fails unless a rename can replace the volume while all programs that use it are stopped. */
async function checkVolume(
  context: DataContext,
  state: ServiceState,
  volume: Instance,
  copy: WantedRestore,
): Promise<void> {
  const { disks, files, store } = context;
  const [id, service] = [volumeId(volume), formatServiceRef(state.ref)];
  const what = `Cannot restore the data of ${id}`;
  for (const host of await expectedHosts(context)) {
    requireCapability(host, "shared-backups", { what });
  }
  if (volume.restoring !== undefined && volume.restoring !== copy.key) {
    fail("AGENT_DATA_RESTORE", {
      what,
      why: "Another restore of this shared volume is in progress",
      fix: message(
        "Wait for it, or cancel it: ",
        suggest(`service restart ${service} ${volume.id}`),
      ),
    });
  }
  const path = volumePath(context, state, volume);
  if ((await readShares(files)).some(({ at }) => at === path)) {
    fail("AGENT_DATA_RESTORE", {
      what,
      why: `The share is mounted at "${path}", so the directory cannot be replaced`,
      fix: "Stop the service, put the files there by hand, then start the service",
    });
  }
  if ((copy.path ?? path) !== path) {
    fail("AGENT_DATA_RESTORE", {
      what,
      why: `The copy was set aside before the volume moved to "${path}"`,
      fix: message(
        "Import the copy: ",
        suggest(`data restore ${service} ${id} --from ${copy.aside} --to ${copy.host} --confirm`),
      ),
    });
  }
  // A host that is down still lists a copy that has been restored since. A later failure would leave the programs stopped.
  const disk = await disks.of(path);
  if (copy.aside !== undefined && disk?.isShared && disk.isMounted) {
    const names = await files.list(absoluteParentOf(path)).catch(ifMissing<string[]>([]));
    if (!names.some((name) => copy.aside!.endsWith(`/${name}`))) {
      fail("AGENT_DATA_RESTORE", {
        what,
        why: `"${copy.aside}" is not there`,
        fix: message("Choose another copy: ", suggest(`data list ${service} -o wide`)),
      });
    }
  }
  for (const { graph, ref } of await readServiceStates(store, await store.services())) {
    const isOwn = formatServiceRef(ref) === service;
    const other = graph?.spec.clout.vertexes.values().find((node) =>
      isDirectoryNode(node) && !(isOwn && node.id === volume.vertex) &&
      `${node.properties.get("path")}/`.startsWith(`${path}/`)
    );
    if (other === undefined) continue;
    fail("AGENT_DATA_RESTORE", {
      what,
      why: `${
        isOwn ? `Node "${other.name}"` : `A directory of ${describeOtherService(ref, state.ref)}`
      } uses "${path}" too, and its programs would keep the replaced files`,
      fix: "Stop all programs that use the path, and restore the files with the backup tool itself",
    });
  }
}
