import type { PassHooks, ReconcileHooks } from "../../engine/hooks.ts";
import type { ServiceState } from "../../services/state/service_state.ts";
import type { DataContext } from "./directories/data_context.ts";
import type { DataCounter } from "./directories/data_counter.ts";
import { DirectoryTracker } from "./directories/directory_tracker.ts";
import { DisposalPlanner } from "./directories/disposal_planner.ts";
import {
  inheritedDirectories,
  inheritedMounts,
  withInheritedMounts,
} from "./directories/inherit_directories.ts";
import type { StaleScriptFolders } from "./directories/stale_script_folders.ts";
import { plannedRenames, relocateData } from "./restore/relocate_data.ts";
import { restoreData } from "./restore/restore_data.ts";
import { returnRemovedData } from "./restore/return_data.ts";
import type { VolumeRestores } from "./restore/volume_restores.ts";

/** The hooks that protect data directories while the engine plans and executes steps. */
export function dataHooks(
  context: DataContext,
  staleFolders: StaleScriptFolders,
  counter: DataCounter,
  volumeRestores: VolumeRestores,
): ReconcileHooks {
  const { setAsideStore: copies, options } = context;
  const disposals = new DisposalPlanner({ ...context, dataDirectory: options.paths.data });
  return {
    // A disk can return at any moment, and plugins must not read stale script records on that disk.
    beforePluginCall: () => staleFolders.cleanUp(),
    protectData: (planned) => disposals.protect(planned),
    previewSteps: (snapshot) => plannedRenames(context, snapshot),
    previewLedger: (snapshot) => withInheritedMounts(snapshot, context.host),
    forPass: (state) => passHooks(context, state, counter, volumeRestores),
    beforeEffect: (ref, step) => staleFolders.beforeStep(ref, step),
    async beforeRelease(ref, items) {
      await staleFolders.beforeRelease(ref, items);
      await context.keptStore.dropRemoved(ref, items);
      for (const { id, path } of await disposals.keptScratch(ref, items)) {
        await context.keptStore.keepScratch(ref, id, path);
      }
    },
    setAside: (ref, item, effect, facts) => copies.setAside(ref, item, effect, facts),
    afterSetAside: () => copies.publish(),
  };
}

async function passHooks(
  context: DataContext,
  state: ServiceState,
  counter: DataCounter,
  volumeRestores: VolumeRestores,
): Promise<PassHooks> {
  const tracker = await DirectoryTracker.of(context, state);
  return {
    async beforeObserve(snapshot, signal) {
      if (state.instances.some(({ host, want }) => host === context.host && want === "absent")) {
        const inherited = inheritedDirectories(await snapshot(), context.host);
        if (inherited.length > 0) await context.own.ledger.add(state.ref, inherited);
        for (const { from, to } of inheritedMounts(await snapshot(), context.host)) {
          await context.own.ledger.add(state.ref, [to]);
          await context.own.ledger.removeResources(state.ref, [from]);
        }
      }
      const hasRestores = state.instances.some(({ restores }) => restores !== undefined);
      const problems = volumeRestores.problems(state);
      problems.push(...await returnRemovedData(context, state, snapshot, tracker));
      if (tracker.records.all.length > 0 || hasRestores) {
        problems.push(
          ...await restoreData(context, await snapshot(), tracker, signal),
          ...await relocateData(context, await snapshot(), tracker, signal),
        );
      }
      return problems.map(([item, problem]) => ({
        item,
        problem,
        isHeld: problem.code === "AGENT_DATA_MISSING",
      }));
    },
    holdReasons: (items, pathOf) => tracker.missing(items, pathOf),
    beforeStart: (items, pathOf) => tracker.bind(items, pathOf),
    isOutdated: (starting) => tracker.isOutdated(starting),
    checkStart: (item, pathOf) => tracker.checkStart(item, pathOf),
    heldData: () => tracker.records.holds,
    async afterPass() {
      await tracker.settle();
      if (tracker.records.hasChanged) counter.increase();
    },
  };
}
