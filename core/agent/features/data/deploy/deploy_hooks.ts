import { fail, formatServiceRef } from "../../../../base/mod.ts";
import type { DeployHooks } from "../../../engine/deploy_hooks.ts";
import type { EngineContext } from "../../../engine/engine_context.ts";
import { heldData } from "../../../services/data/held_data.ts";
import { recordRelocation } from "../../../services/data/relocation_guard.ts";
import { earlierDataWarnings } from "../../../services/data/set_aside.ts";
import { readServiceState, type ServiceState } from "../../../services/state/service_state.ts";
import { unsupportedBackups } from "../backups/backup_support.ts";
import { changedSources } from "./changed_sources.ts";
import { dataFacts } from "./data_facts.ts";
import { escapedPathWarnings } from "./escaped_paths.ts";
import { sharedPathWarnings } from "./data_owners.ts";
import { listKept } from "../../../services/data/kept_data.ts";
import { stayingVolumes, volumesInState } from "./share_changes.ts";

/** The hooks that keep a deploy from separating a program from its data. */
export function dataDeployHooks(context: EngineContext): DeployHooks {
  const { store } = context;
  return {
    async validate(draft) {
      const { clout, instances, isRequested, state } = draft;
      if (instances === undefined) {
        return isRequested
          ? [
            ...volumesInState(clout, context.options.state),
            ...await unsupportedBackups(context, clout),
          ]
          : [];
      }
      return [
        ...state.graph === undefined
          ? await earlierDataWarnings(state.ref, store, await listKept(store, state.ref))
          : [],
        ...isRequested ? escapedPathWarnings(state.graph?.spec.clout, clout) : [],
        ...changedSources(state, clout, instances),
        ...isRequested ? await sharedPathWarnings(store, { ...draft, instances }) : [],
      ];
    },
    facts: (change) => dataFacts(context, change),
    afterCommit: ({ outcome, state }) =>
      Promise.resolve(outcome === "deleted" ? stayingVolumes(state.graph?.spec.clout) : []),
    async reserve({ instances, state }) {
      await recordRelocation(store, state, instances);
      if (state.graph) await checkNoNewData(context, state);
    },
  };
}

/**
 * Fails if a host has recorded a new data directory since the state was read, because placement must keep the instance
 * with its data.
 */
async function checkNoNewData(
  { membership, store }: EngineContext,
  before: ServiceState,
): Promise<void> {
  const { ref } = before;
  const after = await readServiceState(store, ref, membership, "newest");
  if (after.graph === undefined) return; // the next write detects the removal
  const placesOf = (state: ServiceState) =>
    heldData(state).map(({ directory, host }) => `${directory.id} ${host}`);
  const known = new Set(placesOf(before));
  if (placesOf(after).every((each) => known.has(each))) return;
  fail("STATE_CONFLICT", {
    what: `Cannot deploy service "${
      formatServiceRef(ref)
    }": an instance began to write data during the deploy`,
    fix: "Deploy it again",
  });
}
