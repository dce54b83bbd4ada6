import {
  formatServiceRef,
  type JsonObject,
  message,
  type Problem,
  problem,
  restrictionsOf,
  type ServiceRef,
  siteUrl,
  theTemplate,
} from "../../../../base/mod.ts";
import { sitesIn } from "../../../../plan/mod.ts";
import type { EngineContext } from "../../../engine/engine_context.ts";
import { readServiceStatus, viewService } from "../../../engine/status/service_status.ts";
import { askOwned } from "../../../runtime/members/owned_resources.ts";
import type { OwnedWanted } from "../../../runtime/members/peers.ts";
import { currentSnapshot } from "../../../services/items/current_snapshot.ts";
import { checkFilters } from "../../../services/items/run_time_filters.ts";
import { viewInstances } from "../../../services/state/make_views.ts";
import {
  hideSecretInputs,
  inputRedactor,
  maskInputs,
  secretInputsOf,
} from "../../../services/state/secret_inputs.ts";
import { requireService, type ServiceState } from "../../../services/state/service_state.ts";
import { evaluateAll } from "../../../services/state/values.ts";
import type { InstanceView } from "../../../services/state/views.ts";
import { wire } from "../../../services/state/wiring.ts";
import { readConnections } from "./external_connections.ts";
import type { ServiceDetail } from "./views.ts";

export async function showService(context: EngineContext, ref: ServiceRef): Promise<ServiceDetail> {
  const { store, membership } = context;
  const state = await requireService(store, ref, membership);
  const history: { generation: number; at: string; by: string }[] = [];
  for (const generation of await store.asked(ref).history()) {
    const document = await store.asked(ref).at(generation);
    if (!document) continue;
    const { at, by } = document.spec.asked;
    history.push({ generation, at, by });
  }
  const { outputs, waiting, problems } = await outputsOf(context, state);
  const restricted = sitesIn(state.graph?.spec.clout)
    .map((site) => ({ url: siteUrl(site), by: restrictionsOf(site) }))
    .filter(({ by }) => by.length > 0);
  return await hideSecretInputs(store, state, {
    ...viewService(await readServiceStatus(context, state)),
    ...(restricted.length > 0 && { restricted }),
    inputs: maskInputs(state.asked?.spec.inputs ?? {}, secretInputsOf(state)),
    outputs,
    ...(Object.keys(waiting).length > 0 ? { waitingOutputs: waiting } : {}),
    instances: await showInstances(context, [state], ref),
    connections: await readConnections(context, state),
    history,
    problems,
  });
}

/** Returns the outputs of a service that already have a value. */
export async function readOutputs(context: EngineContext, ref: ServiceRef): Promise<JsonObject> {
  const state = await requireService(context.store, ref, context.membership);
  return (await inputRedactor(context.store, state)).json(
    (await outputsOf(context, state)).outputs,
  );
}

/** Returns the instances of services, each with the resources that it has created on its host. */
export async function showInstances(
  context: EngineContext,
  states: readonly ServiceState[],
  wanted: OwnedWanted,
): Promise<InstanceView[]> {
  const hosts = states.flatMap(({ instances }) => instances.map(({ host }) => host));
  const owned = await askOwned(context, hosts, wanted);
  const views = states.map((state) => {
    const ownedBy = (host: string, item: string) => owned(host, formatServiceRef(state.ref), item);
    return hideSecretInputs(context.store, state, viewInstances(state, ownedBy));
  });
  return (await Promise.all(views)).flat();
}

/** Evaluates a service's outputs. `waiting` has a reason for each pending output; an invalid output yields a problem. */
async function outputsOf(
  context: EngineContext,
  state: ServiceState,
): Promise<{ outputs: JsonObject; waiting: Record<string, string>; problems: Problem[] }> {
  if (state.graph === undefined) return { outputs: {}, waiting: {}, problems: [] };
  const snapshot = await currentSnapshot(context, state);
  const { clout, instances, attributes, elsewhere } = snapshot;
  const wiring = wire(clout, instances);
  const place = { clout, wiring, instances, attributes, elsewhere, artifactPath: () => undefined };
  const known = evaluateAll(clout.service.outputs, (value) => snapshot.evaluate(value, place));
  const problems = [...known.problems].map(([name, why]) =>
    problem("AGENT_VALUE_WRONG", {
      severity: "warning",
      what: `Cannot evaluate output "${name}"`,
      where: { subject: state.ref.service },
      why,
      fix: message("Correct ", theTemplate, ", then deploy again"),
    })
  );
  const waiting = Object.fromEntries(known.waits);
  return {
    outputs: known.json,
    waiting,
    problems: [...problems, ...checkFilters(snapshot, state)],
  };
}
