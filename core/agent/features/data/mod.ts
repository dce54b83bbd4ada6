/**
 * Data: the directories that services write to (`directories/`), their moves and exports (`moves/`), restores (`restore/`) and backups
 * (`backups/`). Its hooks keep an instance from starting without its data, and keep steps from deleting data.
 */

import type { Feature } from "../../engine/feature.ts";
import type { Kernel } from "../../engine/mod.ts";
import { orUnknown } from "../../services/overview/finding.ts";
import type { ServiceState } from "../../services/state/service_state.ts";
import type { BackupContext } from "./backups/backup_context.ts";
import { BackupHandler } from "./backups/backup_handler.ts";
import { BackupController } from "./backups/backup_controller.ts";
import { BackupQueue } from "./backups/backup_queue.ts";
import { backupMetrics, backupNotes, examineBackups } from "./backups/backup_status.ts";
import { ArchiveImporter } from "./directories/archive_importer.ts";
import { SetAsideStore } from "./directories/set_aside_store.ts";
import { copyParts } from "./directories/copy_parts.ts";
import type { DataContext } from "./directories/data_context.ts";
import { DataCounter } from "./directories/data_counter.ts";
import { examineOldData, oldDataNotes } from "./directories/old_data.ts";
import { DataDisks } from "./directories/data_disks.ts";
import { OutgoingMoves } from "./directories/outgoing_moves.ts";
import { StaleScriptFolders } from "./directories/stale_script_folders.ts";
import { dataHooks } from "./hooks.ts";
import { DataHandler } from "./moves/data_handler.ts";
import { DataExports } from "./moves/data_exports.ts";
import { IncomingMoves } from "./moves/incoming_moves.ts";
import { MoveDownloads } from "./moves/move_downloads.ts";
import { MoveHandler } from "./moves/move_handler.ts";
import { previewUnusedData, purgeUnusedData } from "./moves/unused_data.ts";
import { dataHandlers } from "./operations.ts";
import { dataDeployHooks } from "./deploy/deploy_hooks.ts";
import { KeptStore } from "./directories/kept_store.ts";
import { VolumeRestores } from "./restore/volume_restores.ts";

export type DataFeature = Awaited<ReturnType<typeof dataFeature>>;

export async function dataFeature(
  kernel: Kernel,
  parts: Pick<BackupContext, "openSecret" | "inside">,
) {
  const { bus, clock, options: { paths }, random } = kernel;
  const disks = new DataDisks(kernel);
  await disks.remember(paths.data);
  const setAsideStore = new SetAsideStore(kernel);
  const keptStore = new KeptStore(kernel, setAsideStore);
  const outgoing = new OutgoingMoves(clock, bus, random);
  const copying = copyParts(kernel.ports, paths.runtime);
  const context: DataContext = { ...kernel, setAsideStore, keptStore, disks, outgoing, copying };
  const counter = new DataCounter(context);
  await counter.start();
  const staleFolders = new StaleScriptFolders(context);
  const moves = new MoveHandler(context);
  const downloads = new MoveDownloads(context);
  const incoming = new IncomingMoves(context, moves, downloads);
  const exports = new DataExports(context);
  const archives = new ArchiveImporter(context);
  const queue = new BackupQueue(context, random);
  const backups = new BackupController({ ...context, ...parts, exports, queue });
  const volumeRestores = new VolumeRestores(context);
  const peerHandlers = {
    purgeData: async (
      names,
    ) => [...await setAsideStore.purge(names), ...await keptStore.purge(names)],
    copyData: (id, request) => exports.copyData(id, request),
    takeBackup: (request) => archives.importArchive(request),
    moveStep: (request) => moves.step(request),
  } satisfies Feature["peerHandlers"];
  const data = new DataHandler(context, peerHandlers);
  const backupHandler = new BackupHandler(context, backups);
  return {
    context,
    moves,
    locate: (state: ServiceState) => data.list([state], state.ref),
    controllers: [
      setAsideStore,
      keptStore,
      counter,
      staleFolders,
      incoming,
      outgoing,
      exports,
      backups,
      queue,
      volumeRestores,
    ].map((
      each,
    ) => each.controller()),
    hooks: {
      ...dataHooks(context, staleFolders, counter, volumeRestores),
      localServices: () => incoming.servicesWithCopies(),
      stoppedInstances: (ref) => outgoing.stopped(ref),
      arrivals: (state) => downloads.arrivals(state),
      onService(state) {
        for (const each of [incoming, exports, backups, volumeRestores]) {
          each.onServiceChanged(state);
        }
      },
    },
    deployHooks: {
      ...dataDeployHooks(context),
      purgeUnusedData: (ref, { dryRun }) =>
        dryRun ? previewUnusedData(context.store, ref) : purgeUnusedData(data, ref),
    },
    handlers: dataHandlers(context, { data, moves, exports, backups: backupHandler }),
    peerHandlers,
    peerRequests: { backup: async ({ task }) => ({ backups: await backups.runTask(task) }) },
    status: {
      async why(state) {
        const old = await oldDataNotes(context, state);
        const notes = await backupNotes(context, state);
        return { ...notes, fix: old.fix, lines: [...old.lines, ...notes.lines] };
      },
      doctor: async () => [
        ...await examineOldData(context),
        ...await orUnknown("backups", examineBackups(context)),
      ],
      metrics: (perService) => backupMetrics(context, backups.services(), perService),
    },
  } satisfies Feature & Record<string, unknown>;
}
