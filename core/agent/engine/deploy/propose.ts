import { formatServiceRef, sameJson, type ServiceRef, visibleLine } from "../../../base/mod.ts";
import type { Clout } from "../../../clout/mod.ts";
import { decide, type Proposal } from "../../../mesh/mod.ts";
import { readControls } from "../../../plan/mod.ts";
import type { ServiceState } from "../../services/state/service_state.ts";
import { pinnedRequest } from "../../services/state/package_pins.ts";
import { valueToJson } from "../../services/state/values.ts";
import type { EngineContext } from "../engine_context.ts";
import type { ChangeAges } from "./change_ages.ts";
import type { Deployer } from "./deployer.ts";
import type { ServiceChange } from "./draft.ts";
import { inputChangesOf } from "./proposed_inputs.ts";
import { ProposalRefused, templateOfProposer } from "./proposal_refused.ts";

import type { DeployAnswer } from "./requests.ts";

/**
 * Applies the input changes that an instance proposes for its own service. The proposal is validated against the newest request,
 * and again after a write conflict. Throws `ProposalRefused`.
 */
export async function propose(
  { deployer, host, store }: EngineContext & { readonly deployer: Deployer },
  ages: ChangeAges,
  { instance, ...ref }: ServiceRef & { readonly instance: string },
  proposal: Proposal,
  dryRun?: boolean,
): Promise<DeployAnswer> {
  const by = `${formatServiceRef(ref)}/${instance}`;
  const why = visibleLine(proposal.why);
  const names = Object.keys(proposal.inputs);
  const change = async (state: ServiceState): Promise<ServiceChange | undefined> => {
    const { generation, spec: { clout } } = state.graph!;
    const proposer = { by, template: templateOfProposer(state, instance, host) };
    const changes = await inputChangesOf(store, state);
    const decision = decide({ ...proposal, why }, proposer, {
      generation,
      inputs: Object.fromEntries(
        [...clout.service.inputs.keys()].map((name) => [name, inputOf(clout, name)]),
      ),
      controls: readControls(clout),
      changes: ages.of(state.ref, changes),
    });
    if ("problem" in decision) throw new ProposalRefused(decision);
    if (Object.keys(decision.change).length === 0) return undefined;
    const { update: _, rolledBack: __, ...spec } = pinnedRequest(state)!;
    return { spec: { ...spec, inputs: { ...spec.inputs, ...decision.change } } };
  };
  // Compare compiled values, because different texts such as "60 s" and "1 m" can be equal.
  const isEquivalent = (before: Clout, after: Clout): boolean =>
    names.every((name) => sameJson(inputOf(before, name), inputOf(after, name)));
  const cause = { action: "propose", by, inputs: names, why } as const;
  const options = { dryRun, by, why, isProposed: true, isEquivalent };
  return await deployer.change(ref, cause, change, options);
}

function inputOf({ service }: Clout, name: string) {
  return valueToJson(service.inputs.get(name) ?? null);
}
