import {
  fail,
  formatServiceRef,
  type JsonObject,
  mapConcurrently,
  type Problem,
  requireCapability,
  sameJson,
  type ServiceRef,
} from "../../../base/mod.ts";
import { externalNodesIn, planService, relativeName } from "../../../plan/mod.ts";
import { skipDamaged, type Store } from "../../../store/mod.ts";
import { heldData } from "../../services/data/held_data.ts";
import { inputRedactor } from "../../services/state/secret_inputs.ts";
import type { ServiceState } from "../../services/state/service_state.ts";
import type { EngineContext } from "../engine_context.ts";

import { ancestorsOf, formatServiceList } from "./child_services.ts";
import type { Drafter } from "./draft.ts";
import { takeInventory } from "./inventory.ts";
import { removals } from "./placement.ts";
import { checkSavedPlan, toPlanView, unchangedAnswer } from "./plan_view.ts";
import type { DeleteOptions, DeployAnswer } from "./requests.ts";
import { announceGeneration, askedNow, type RequestOrigin, writeRequest } from "./write_draft.ts";
import { possibleConsumers } from "../../services/items/find_callers.ts";

const readsMax = 16;

export interface Deletion extends DeleteOptions, RequestOrigin {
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
  drafter: Drafter,
  state: ServiceState,
  deletion: Deletion,
): Promise<DeployAnswer> {
  const { forget = [], plan: saved, purge, confirm, dryRun, ejects, by, why, isProposed } =
    deletion;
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
  if (!confirm && !state.asked.spec.deleting) await refuseIfUsedByOthers(state, store);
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
  const hosts = isEjected ? [] : await drafter.removalPlans(state, instances);
  const redactor = await inputRedactor(store, state);
  // An error would mean a refusal. A host that cannot plan its removal must not block the deletion, and retries.
  const problems = redactor.view([...service.problems, ...hosts.flatMap((each) => each.problems)])
    .map((each): Problem => ({ ...each, severity: "warning" }));
  const { clout } = state.graph.spec;
  const plan = toPlanView({ ref }, { service, hosts, problems, clout, redactor });
  if (saved) checkSavedPlan(saved, plan);
  if (dryRun) return { generation, changed: false, plan, problems };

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
  const written = await store.graph(ref).write(graph, generation, { read: state.graph });
  const { changes } = plan.service;
  const cause = { action: "delete", ...(why !== undefined && { why }) } as const;
  await announceGeneration(context, state, { generation: written.generation, cause, changes, by });
  return { generation: written.generation, changed: true, plan, problems };
}

/**
 * Refuses to delete a service that other services connect to, except its descendants. Reads other services only if this
 * service has an external capability.
 */
async function refuseIfUsedByOthers(
  { ref, graph }: ServiceState,
  store: Pick<Store, "services" | "graph" | "asked">,
): Promise<void> {
  const nodes = [...graph?.spec.clout.vertexes.values() ?? []];
  if (!nodes.some((each) => [...each.capabilities.values()].some(({ isExternal }) => isExternal))) {
    return;
  }
  const others = await possibleConsumers(ref, graph!.spec.clout, store);
  const used = await mapConcurrently(others, readsMax, async (other): Promise<ServiceRef[]> => {
    // A damaged service must not block the deletion of other services.
    const clout = (await store.graph(other).listed().catch(skipDamaged))?.spec.clout;
    const named = clout ? [...externalNodesIn(clout).values()] : [];
    const name = relativeName(ref, other);
    const isUser = named.some(({ service }) => service === name);
    return isUser && !(await ancestorsOf({ store }, other)).includes(name) ? [other] : [];
  });
  const users = used.flat();
  if (users.length === 0) return;
  const name = formatServiceRef(ref);
  fail("AGENT_SERVICE_USED", {
    what: `Cannot delete service "${name}"`,
    why: `Other services connect to it: ${formatServiceList(users)}`,
    fix:
      `Delete those services first, or force the deletion: khutulun service delete ${name} --confirm`,
  });
}
