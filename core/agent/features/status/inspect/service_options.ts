import type { JsonObject, ServiceRef } from "../../../../base/mod.ts";
import { scalableNodes } from "../../../../plan/mod.ts";
import type { ServicesContext } from "../../../services/services_context.ts";
import { pinnedRequest } from "../../../services/state/package_pins.ts";
import {
  hideSecretInputs,
  maskInputs,
  secretInputsOf,
} from "../../../services/state/secret_inputs.ts";
import { requireService, type ServiceState } from "../../../services/state/service_state.ts";
import { valueToJson } from "../../../services/state/values.ts";
import type { ServiceInput, ServiceOptions } from "./views.ts";

type Context = Pick<ServicesContext, "store" | "membership" | "profiles" | "language">;

/** Returns the inputs and scalable nodes of a service. The values of secret inputs are hidden. */
export async function readOptions(context: Context, ref: ServiceRef): Promise<ServiceOptions> {
  const state = await requireService(context.store, ref, context.membership);
  const secret = secretInputsOf(state);
  const inputs = (await readInputs(context, state)).map((each): ServiceInput => {
    if (!secret.includes(each.name)) return each;
    const { allowed: _, ...input } = each;
    return {
      ...maskInputs(input as JsonObject, ["value", "default"]) as ServiceInput,
      isSecret: true,
    };
  });
  return {
    inputs: await hideSecretInputs(context.store, state, inputs),
    scalable: scalableIn(state),
  };
}

async function readInputs(
  { store, profiles, language }: Context,
  { ref, asked, graph }: ServiceState,
): Promise<ServiceInput[]> {
  if (asked === undefined) return [];
  const { entry, ...template } = asked.spec.template;
  const kept = { pins: pinnedRequest({ asked, graph })?.profiles, builtIn: graph?.spec.profiles };
  const definitions = await language.describeInputs({
    files: await store.packages.files(template),
    entry,
    profiles: await profiles.of(ref.namespace, kept),
  });
  const values = graph?.spec.clout.service.inputs;
  return definitions.map((each) => {
    const value = valueToJson(values?.get(each.name) ?? null);
    return { ...each, ...(value !== null && { value }) };
  });
}

function scalableIn({ asked, graph, instances }: ServiceState): ServiceOptions["scalable"] {
  if (graph === undefined) return [];
  const { clout } = graph.spec;
  const wanted = instances.filter(({ surge, want }) => want !== "absent" && !surge);
  const counts = Map.groupBy(wanted, ({ vertex }) => clout.vertexes.get(vertex)?.name);
  return scalableNodes(clout, {
    scale: asked?.spec.scale,
    countOf: (node) => counts.get(node)?.length ?? 0,
  });
}
