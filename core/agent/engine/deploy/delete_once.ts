import {
  formatServiceRef,
  hasErrors,
  type JsonObject,
  mapConcurrently,
  message,
  type Problem,
  requireCapability,
  sameJson,
  suggest,
  withParts,
} from "../../../base/mod.ts";
import { type HostPlan, planService, removedDirectories } from "../../../plan/mod.ts";
import { heldData } from "../../services/data/held_data.ts";
import { inputRedactor } from "../../services/state/secret_inputs.ts";
import type { ServiceState } from "../../services/state/service_state.ts";
import type { EngineContext } from "../engine_context.ts";
import { Assessment, type HarmPolicy, type Viewed } from "../impact/assessment.ts";

import { descendantsOf } from "./child_services.ts";
import { removalPlans } from "./host_plans.ts";
import { takeInventory } from "./inventory.ts";
import { removals } from "./placement.ts";
import { checkSavedPlan, rolloutOf, toPlanView, unchangedAnswer } from "./plan_view.ts";
import type { DeleteOptions, DeployAnswer } from "./requests.ts";
import { answerFieldsOf } from "./review.ts";
import { announceGeneration, askedNow, type RequestOrigin, writeRequest } from "./write_draft.ts";

const readsMax = 16;

export interface Deletion extends DeleteOptions, RequestOrigin, Viewed {
  /** Hosts keep the service's units and files. */
  readonly ejects?: boolean;
  /** Throws if the service must not be deleted in its current state. */
  readonly check?: (state: ServiceState) => Promise<void>;
}

/**
 * Writes a graph in which all instances are absent. Hosts then remove the instances, and the last host removes the
 * service.
 */
export async function deleteOnce(
  context: EngineContext,
  state: ServiceState,
  deletion: Deletion,
): Promise<DeployAnswer> {
  const { forget = [], plan: saved, purge, dryRun, ejects, by, why, isProposed } = deletion;
  const { store } = context;
  const { ref } = state;
  const generation = state.graph?.generation ?? 0;
  await deletion.check?.(state);
  if (state.graph === undefined || state.asked === undefined) {
    const unchanged = unchangedAnswer(state, deletion);
    if (dryRun) return unchanged;
    await store.removeService(ref, state.graph);
    return { generation, changed: true, problems: [] };
  }
  for (const host of deletion.volumes ? new Set(heldData(state).map(({ host }) => host)) : []) {
    const spec = await store.host(host).read();
    if (spec) {
      requireCapability(spec, "kept-data", {
        what: `Cannot delete the volumes of "${formatServiceRef(ref)}"`,
      });
    }
  }
  const planned = planService({
    ref,
    baseGeneration: generation,
    before: { clout: state.graph.spec.clout, instances: state.instances },
    hosts: await takeInventory(context),
    resolvePlugin: () => undefined,
    held: heldData(state),
    removed: removals(state),
    forget,
  });
  // If another agent resumes an interrupted eject, the eject must not turn into a deletion.
  const { ejects: wasEjected, ...before } = state.asked.spec;
  const isEjected = ejects || before.deleting === true && wasEjected === true;
  const marks = {
    ...((purge || deletion.volumes) && { purges: true as const }),
    ...(deletion.volumes && { purgesKept: true as const }),
    ...(isEjected && { ejected: true as const }),
  };
  const instances = planned.instances.map((each) => ({ ...each, ...marks }));
  const service = { ...planned, instances };
  if (state.asked.spec.deleting && sameJson(instances, state.instances)) {
    return unchangedAnswer(state, deletion);
  }
  const hosts = isEjected ? [] : await removalPlans(context, state, instances);
  const redactor = await inputRedactor(store, state);
  const [assessment, ...ofChildren] = await assessDeletion(context, state, deletion, hosts);
  const harms = redactor.view([assessment, ...ofChildren].flatMap((each) => each.problems));
  if (hasErrors(harms)) {
    // `apply` passes on no confirmation to the deletion of a server.
    const command = suggest(
      `${ejects ? "eject" : "service delete"} ${formatServiceRef(ref)} --confirm`,
    );
    const fix = message("Change or delete those services first, or confirm: ", command);
    const problems = harms.map((it) =>
      it.code === "AGENT_SERVICE_USED" ? withParts({ ...it, fix }) : it
    );
    return { generation, changed: false, problems };
  }
  // An error would mean a refusal. A host that cannot plan its removal must not block the deletion, and retries.
  const problems = [...harms, ...service.problems, ...hosts.flatMap((each) => each.problems)]
    .map((each): Problem => ({ ...each, severity: "warning" }));
  const impact = [
    ...ofChildren.flatMap(({ entries }) => entries.filter(({ level }) => level === "harm")),
    ...assessment.entries,
  ];
  const { clout } = state.graph.spec;
  const draft = { service, hosts, problems, clout, redactor };
  const plan = toPlanView({ ref }, { ...draft, changes: rolloutOf(draft).changes, impact });
  if (saved) checkSavedPlan(saved, plan);
  if (dryRun) return { generation, changed: false, ...answerFieldsOf(plan) };

  const { parent, hadChildren, secretInputs } = state.asked.spec.asked;
  const asked = await writeRequest(context, state, {
    ...before,
    deleting: true,
    ...(isEjected && { ejects: true }),
    asked: {
      ...askedNow(context, by),
      ...(why !== undefined && { why }),
      ...(isProposed && { isProposed }),
      ...(parent && { parent }),
      ...(hadChildren && { hadChildren }),
      ...(secretInputs && { secretInputs }),
    },
  });
  const graph = {
    serviceGeneration: asked.generation,
    clout,
    instances: instances as unknown as JsonObject[],
  };
  const written = await assessment.write(context, graph);
  const { changes } = plan.service;
  const cause = { action: "delete", ...(why !== undefined && { why }) } as const;
  await announceGeneration(context, state, {
    ...{ generation: written, cause, changes, by },
    harms: redactor.view(assessment.describeHarms()),
  });
  return { generation: written, changed: true, ...answerFieldsOf(plan) };
}

/** Assesses the deletion of a service together with its descendants. The result starts with the service itself. */
async function assessDeletion(
  context: EngineContext,
  state: ServiceState,
  { confirm, dryRun, ejects: isEject, isProposed, viewer }: Deletion,
  hosts: readonly HostPlan[],
): Promise<Assessment[]> {
  const family = [state, ...await descendantsOf(context, state)];
  const leaving = family.map(({ ref }) => ref);
  const purged = new Set(
    hosts.flatMap(({ steps }) => steps).filter((step) =>
      removedDirectories(step).length > 0 && !("remove" in step.do && step.do.remove.aside)
    ).map(({ item }) => item),
  );
  const assess = (harms: HarmPolicy): Promise<Assessment[]> =>
    mapConcurrently(
      family,
      readsMax,
      (each) =>
        Assessment.of(context, {
          state: each,
          secrets: [],
          isEject,
          leaving,
          ...(each === state && { purged }),
        }, { harms, viewer }),
    );
  if (!confirm && (!dryRun || isProposed)) return await assess("refuse");
  const allowed = await assess("allow");
  // Scripts use a dry run to find out whether other services connect to this service.
  const hasClients = allowed.flatMap(({ entries }) => entries)
    .some(({ kind }) => kind === "account" || kind === "server");
  return hasClients && !confirm ? await assess("refuse") : allowed;
}
