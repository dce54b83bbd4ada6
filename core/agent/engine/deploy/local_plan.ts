import { isFolderKey, type JsonObject, sameJson, type ServiceRef } from "../../../base/mod.ts";
import type { Clout } from "../../../clout/mod.ts";
import { type HostPlan, type Instance, slotsOn } from "../../../plan/mod.ts";
import type { HostPlanRequest } from "../../runtime/members/peers.ts";
import type { BuiltItem, ServiceSnapshot } from "../../services/items/built_item.ts";
import { observedAttributes } from "../../services/items/observed_attributes.ts";
import { profileFile } from "../../services/packages/profile_files.ts";
import { substituteFile } from "../../services/packages/substitutes.ts";
import { noticeWarnings } from "../../services/state/notices.ts";
import { readLocalState } from "../../services/state/local_state.ts";
import type { ServiceState } from "../../services/state/service_state.ts";
import { ephemeralVolumeWarnings } from "../../services/state/ephemeral_volumes.ts";
import type { EngineContext } from "../engine_context.ts";
import { planRemoval, replacedItems } from "../host_plan/applied_items.ts";
import { orphanedScripts } from "../host_plan/orphaned_scripts.ts";
import { replacingSteps } from "../host_plan/replacing_steps.ts";
import { currentFiles } from "./current_files.ts";
import { unmetStartNeeds } from "./start_needs.ts";
import { unwritableDirectories } from "./unwritable_directories.ts";

/** Returns the steps that the request would run on the local host. */
export async function planLocalHost(
  context: EngineContext,
  request: Omit<HostPlanRequest, "clout">,
  clout: Clout,
): Promise<HostPlan> {
  const planner = request.isFresh ? context.freshPlanner : context.planner;
  const snapshot = await snapshotOf(context, request, clout);
  let { snapshot: predicted } = await planner.predictAttributes(snapshot);
  const owned = context.hooks.first("previewLedger", predicted);
  if (owned) predicted = (await planner.predictAttributes({ ...snapshot, owned })).snapshot;
  await planner.hooks.run("beforePrintedPlan", planner.items(predicted));
  const { plan: basePlan, items, answers } = await planner.plan(predicted, undefined, {
    keeps: true,
    commands: request.isFresh ? undefined : context.pluginResults.draftCommands(request.ref),
  });
  const attributes = [...answers.responses].map(([id, each]) => [id, each.attributes] as const);
  const notices = request.isFresh ? [] : noticeWarnings(attributes, context.options.hostName);
  const problems = [...basePlan.problems, ...ephemeralVolumeWarnings(attributes), ...notices];
  const plan = { ...basePlan, problems };
  if (request.isFresh) return plan;
  const unmet = await unmetStartNeeds(context, items.map(({ item }) => item), basePlan.steps);
  unmet.push(
    ...await unwritableDirectories(context, items.map(({ item }) => item), clout, basePlan.steps),
  );
  const previewed = (await context.hooks.run("previewSteps", predicted)).flat();
  const replaced = await plannedReplacements(context, request.ref, items);
  const steps = replacingSteps(plan.steps, [...replaced.steps, ...previewed], replaced.ids);
  const files = await currentFiles(context, steps, await context.own.ledger.of(request.ref));
  return {
    ...plan,
    problems: [...plan.problems, ...unmet],
    steps,
    later: [...plan.later, ...replaced.later],
    ...(Object.keys(files).length > 0 && { files }),
  };
}

/** Returns the local instances whose node type has changed, and the steps that remove them. */
async function plannedReplacements(
  context: EngineContext,
  ref: ServiceRef,
  built: readonly BuiltItem[],
): Promise<Pick<HostPlan, "steps" | "later"> & { readonly ids: readonly string[] }> {
  const { own } = context;
  const applied = await own.placements(ref).read();
  const ids = replacedItems(applied, built, await own.ledger.of(ref));
  if (applied === undefined || ids.length === 0) return { ids: [], steps: [], later: [] };
  const staying = built.map(({ item }) => item).filter(({ id }) => !ids.includes(id));
  const { plan } = await planRemoval(context, ref, ids, { applied, instances: [], staying });
  const why =
    "its new plugin plans the next steps after the instance of the previous node type is removed";
  return { ids, steps: plan.steps, later: ids.map((item) => ({ item, code: "WAIT_PLUGIN", why })) };
}

async function snapshotOf(
  context: EngineContext,
  request: Omit<HostPlanRequest, "clout">,
  clout: Clout,
): Promise<ServiceSnapshot> {
  const { ref, instances, plugins, template, artifacts, jinja = {}, isFresh } = request;
  const { catalog, own, snapshots, store } = context;
  const state = await readLocalState(context, ref, { planned: { clout, instances } });
  const snapshot = await snapshots.make({
    ref,
    clout,
    instances,
    state,
    unstored: new Map(
      Object.entries(jinja).map(([file, text]) => [store.packages.path(template, file), text]),
    ),
    attributes: isFresh ? new Map() : stillObserved(state, instances, context.host),
    owned: isFresh ? new Map() : await own.ledger.of(ref, slotsOn(instances, context.host)),
    resolver: await catalog.pinned(ref.namespace, plugins),
    // Each host may mount shared storage at a different path.
    artifacts: new Map(
      Object.entries(artifacts).map(([file, digest]) => {
        if (isFolderKey(file)) return [file, { path: "", digest }];
        const { ref, path } = substituteFile(file) ?? profileFile(file) ??
          { ref: template, path: file };
        return [file, { path: store.packages.path(ref, path), digest }];
      }),
    ),
  });
  const jobs = await context.hooks.first("previewJobOrders", snapshot);
  const left = await orphanedScripts(context, { ...state, instances }, snapshot);
  return { ...snapshot, jobs, ...(left.length > 0 && { left }) };
}

/**
 * Returns the observed attributes, except for remote instances whose claims or hosts change. Their attributes are predicted from
 * the new placement.
 */
function stillObserved(
  state: ServiceState,
  planned: readonly Instance[],
  here: string,
): ReadonlyMap<string, JsonObject> {
  const attributes = observedAttributes(state);
  const hosts = new Map(
    state.instances.filter(({ want }) => want !== "absent").map(({ host, id }) => [id, host]),
  );
  for (const { id, host, want } of planned) {
    if (want !== "absent" && host !== here && (hosts.get(id) ?? host) !== host) {
      attributes.delete(id);
    }
  }
  const claimed = new Map(
    state.instances.map(({ id, epoch, claims }) => [`${id} ${epoch}`, claims]),
  );
  for (const { id, epoch, host, claims } of planned) {
    const before = claimed.get(`${id} ${epoch}`);
    if (host !== here && before && !sameJson(before, claims)) attributes.delete(id);
  }
  return attributes;
}
