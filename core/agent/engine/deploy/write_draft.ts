import {
  fail,
  formatServiceRef,
  type JsonObject,
  type Problem,
  sameJson,
  type ServiceRef,
} from "../../../base/mod.ts";
import type { InstanceChange } from "../../../plan/mod.ts";
import type { AskedSpec, ParentSpec, ServiceSpec, StateDocument } from "../../../store/mod.ts";
import { formatRfc3339 } from "../../runtime/context/agent_context.ts";
import type { GenerationCause } from "../../runtime/context/events.ts";
import { knownRequester, type RequestedBy } from "../../runtime/context/progress.ts";
import { freeTakenClaims } from "../../services/claims/free_claims.ts";
import { takeClaims } from "../../services/claims/take_claims.ts";
import { nextRemovals } from "../../services/data/removed_data.ts";
import { nodesWithChangedCheck } from "../../services/items/health.ts";
import { folderIndexOf, requireFolders } from "../../services/packages/folder_index.ts";
import { isBeingDeleted } from "../../services/state/being_deleted.ts";
import {
  requestBeforeIncompleteUpdate,
  rollbackTargetOf,
} from "../../services/state/rolled_back.ts";
import { secretInputsOf } from "../../services/state/secret_inputs.ts";
import type { ServiceState } from "../../services/state/service_state.ts";
import { earlierPinsOf, hasSamePins, pinnedRequest } from "../../services/state/package_pins.ts";
import { nodesTakingOverSites, workingPortsOf } from "../../services/state/working_sites.ts";
import type { EngineContext } from "../engine_context.ts";
import type { Assessment } from "../impact/assessment.ts";
import { mayHaveChildren } from "./child_services.ts";
import { describeRelease } from "./describe_release.ts";
import type { Draft } from "./draft.ts";
import { inputChangesOf, withNewChanges } from "./proposed_inputs.ts";
import { isSameRequest } from "./same_request.ts";
import { changedInOf } from "../../services/state/pending_changes.ts";
import { recordedSecrets } from "./request_secrets.ts";

/**
 * Writes the package, the request, the claims, the features' reservations and finally the graph. Returns the graph's generation. Releases the new
 * claims on failure.
 */
export async function writeDraft(
  context: EngineContext,
  draft: Draft,
  changes: readonly InstanceChange[],
  assessment: Assessment,
  origin: RequestOrigin,
): Promise<{ readonly generation: number; readonly warnings: readonly Problem[] }> {
  const { deployHooks, store } = context;
  const { state, service } = draft;
  if (draft.upload) {
    const { namespace, kind, name, entry } = draft.template;
    await requireFolders(store, namespace, draft.upload);
    // The pruner removes a template with this fact after its service is deleted.
    const deployed = Object.keys(folderIndexOf(draft.upload).folders).length > 0;
    const facts = { entry, ...(deployed && { deployed }) };
    await store.packages.put({ namespace, kind, name }, draft.upload, facts);
    await requireFolders(store, namespace, draft.upload);
  }
  const spec: ServiceSpec = {
    template: draft.template,
    inputs: draft.inputs,
    plugins: draft.resolver.pins,
    ...draft.settings,
    asked: await buildRequestMetadata(context, draft, origin),
  };
  const before = pinnedRequest(state);
  const asked = isSameRequest(before, spec) && !spec.asked.replacedSecrets
    ? state.asked!
    : await writeRequest(context, state, {
      ...spec,
      asked: { ...spec.asked, ...await describeRelease(context, draft, origin) },
    });
  const { instances } = service;
  const planned = { state, clout: draft.clout!, instances, secrets: draft.secrets?.changes ?? [] };
  const hasNewTemplate = state.asked?.spec.template.digest !== spec.template.digest ||
    !hasSamePins(before, spec) ||
    state.asked.generation !== state.graph?.spec.serviceGeneration;
  const target = draft.settings.rolledBack ? {} : rollbackTargetOf(state, asked.generation, {
    changes,
    changedChecks: nodesTakingOverSites(state.graph?.spec.clout, draft.clout!).union(
      nodesWithChangedCheck(state.graph?.spec.clout, draft.clout!),
    ),
    isProposed: origin.isProposed,
  });
  const workingPorts = await workingPortsOf(
    store,
    state,
    { clout: draft.clout!, ...target },
    async () => await context.hooks.first("frontServices"),
  );
  const taken = await takeClaims(context, state.ref, { instances, before: state.instances });
  let generation: number;
  try {
    await deployHooks.run("reserve", planned, spec.asked.by);
    generation = await assessment.write(
      context,
      {
        serviceGeneration: asked.generation,
        clout: draft.clout!,
        instances: instances as unknown as JsonObject[],
        ...(draft.profiles && { profiles: draft.profiles }),
        ...changedInOf(state, { ...planned, changes, hosts: draft.hosts, hasNewTemplate }),
        ...target,
        ...workingPorts,
        ...nextRemovals(state, planned, {
          at: spec.asked.at,
          isNewRequest: asked.generation !== state.graph?.spec.serviceGeneration,
        }),
      },
      { isPart: true },
    );
    if (service.baseGeneration === 0) await checkRequestIsCurrent(context, state.ref, asked);
  } catch (error) {
    await deployHooks.run("afterCommit", { ...planned, outcome: "failed" });
    await freeTakenClaims(context, state.ref, taken);
    throw error;
  }
  const warnings = await deployHooks.run("afterCommit", { ...planned, outcome: "written" });
  return { generation, warnings: warnings.flat() };
}

/** Writes the next request of a service. Fails with `STATE_CONFLICT` if another request was written since `state` was read. */
export function writeRequest(
  { store }: Pick<EngineContext, "store">,
  { ref, asked, ineffectiveRequest }: ServiceState,
  spec: ServiceSpec,
): Promise<StateDocument<ServiceSpec>> {
  const newest = ineffectiveRequest ?? asked;
  const base = ineffectiveRequest && { asked: { ...spec.asked, basedOn: asked!.generation } };
  return store.asked(ref).write({ ...spec, ...base }, newest?.generation ?? 0, { read: newest });
}

/**
 * Fails if the service was deleted and redeployed while its first graph was being written, so that the graph belongs to
 * the deleted service.
 */
async function checkRequestIsCurrent(
  { store }: EngineContext,
  ref: ServiceRef,
  asked: StateDocument<ServiceSpec>,
): Promise<void> {
  const now = await store.asked(ref).at(asked.generation);
  if (sameJson(now?.writer, asked.writer) && sameJson(now?.spec, asked.spec)) return;
  fail("STATE_CONFLICT", {
    what: `Cannot deploy service "${formatServiceRef(ref)}": it was deleted meanwhile`,
    fix: "Deploy it again",
  });
}

export interface RequestOrigin extends RequestedBy, Pick<AskedSpec, "note"> {
  readonly why?: string;
  /** The request comes from an instance, not from a user. */
  readonly isProposed?: boolean;
  /** Set if the parent service has changed its request for this child. */
  readonly parent?: ParentSpec;
  /** The request is the automatic rollback of a failed update. */
  readonly isRolledBack?: boolean;
  readonly rollbackTo?: number;
}

/** Builds the metadata of a request: author, time, parent and input change history. */
async function buildRequestMetadata(
  context: EngineContext,
  { state, clout, secrets }: Draft,
  { by, why, isProposed, isRolledBack, rollbackTo, parent: given }: RequestOrigin,
): Promise<AskedSpec> {
  const now = askedNow(context, by);
  // A deploy during a deletion creates a new service, which inherits no parent or children.
  const isNewService = await isBeingDeleted(context.store, state);
  const parent = given ?? (isNewService ? undefined : state.asked?.spec.asked.parent);
  const before = state.graph?.spec.clout;
  const inputs = before && clout && withNewChanges(
    {
      known: await inputChangesOf(context.store, state),
      asked: state.asked?.spec.asked.inputs ?? {},
    },
    { before, after: clout },
    { ...now, ...(isProposed && { isProposed }), ...(isRolledBack && { isRolledBack }) },
  );
  // The history outlives a deploy during a deletion, so even a new service keeps these names.
  const secretInputs = secretInputsOf(state, clout);
  const lastComplete = isProposed || rollbackTo ? undefined : requestBeforeIncompleteUpdate(state);
  return {
    ...now,
    ...recordedSecrets(state.asked?.spec.asked, { clout, secrets }),
    ...earlierPinsOf(state),
    ...(secretInputs.length > 0 && { secretInputs }),
    ...(why !== undefined && { why }),
    ...(isProposed && { isProposed }),
    ...(parent && { parent }),
    ...(lastComplete !== undefined && { lastComplete }),
    ...(rollbackTo !== undefined && { rollbackTo }),
    ...(!isNewService && mayHaveChildren(state) && { hadChildren: true }),
    ...(inputs && Object.keys(inputs).length > 0 && { inputs }),
  };
}

/** Returns the time and author for a request. The default author is this host. */
export function askedNow(
  { clock, options }: Pick<EngineContext, "clock" | "options">,
  by?: string,
): Pick<AskedSpec, "at" | "by"> {
  return { at: formatRfc3339(clock.nowMs()), by: knownRequester(by) ?? options.hostName };
}

/** Limits the `changed` events that one generation records for instances. */
const changeEventsMax = 100;

/** Notifies all hosts of a service's new generation, and records events for its changes. */
export async function announceGeneration(
  { bus, membership, recorder }: EngineContext,
  { ref, instances: before }: ServiceState,
  { generation, cause, changes, by, harms }: RequestedBy & {
    harms: string | undefined;
    generation: number;
    cause: GenerationCause;
    changes: readonly InstanceChange[];
  },
): Promise<void> {
  bus.publish({ kind: "graph", ref });
  membership.hint({ ref, generation });
  const changed = changes.filter(({ change }) => change !== "unchanged").length;
  const askedBy = knownRequester(by);
  const asked = { generation, ...(askedBy !== undefined && { askedBy }) };
  const data = { ...cause, ...asked, changes: changed, instances: changes.length };
  const recorded = [recorder.record({ ref, by, type: typeOf(cause), data })];
  if (harms) {
    recorded.push(recorder.record({ ref, by, type: "impact", data: { generation, why: harms } }));
  }
  const moves = changes.filter(({ change }) => change === "move");
  const updates = changes.filter(({ change }) => change === "update");
  for (const { id, host: to, reasons: [why] } of moves) {
    const from = before.find((each) => each.id === id && each.want !== "absent")?.host;
    const data = { ...asked, ...(from !== undefined && { from }), to, why };
    recorded.push(recorder.record({ ref, item: id, by, type: "moved", data }));
  }
  for (const { id, reasons: [why] } of updates.slice(0, changeEventsMax)) {
    recorded.push(recorder.record({ ref, item: id, by, type: "changed", data: { ...asked, why } }));
  }
  await Promise.all(recorded);
}

function typeOf({ action }: GenerationCause) {
  if (action === "deploy") return "deployed";
  if (action === "delete") return "deleting";
  return action === "fail-over" ? "failed-over" : "changed";
}
