import { formatServiceRef, sameJson, type ServiceRef, visibleLine } from "../../../base/mod.ts";
import type { Clout } from "../../../clout/mod.ts";
import { decide, type Proposal } from "../../../mesh/mod.ts";
import { readControls } from "../../../plan/mod.ts";
import type { ServiceSpec } from "../../../store/mod.ts";
import type { ServiceState } from "../../services/state/service_state.ts";
import { valueToJson } from "../../services/state/values.ts";
import type { EngineContext } from "../engine_context.ts";
import { ChangeAges } from "./change_ages.ts";
import type { Deployer } from "./deployer.ts";
import { inputChangesOf } from "./input_changes.ts";
import { ProposalRefused } from "./proposal_refused.ts";
import { templateOfProposer } from "./proposer.ts";
import type { DeployAnswer } from "./requests.ts";

/** Applies input changes that instances propose for their own service. */
export class Proposals {
  readonly #context: EngineContext;
  readonly #deployer: Deployer;
  readonly #ages: ChangeAges;

  constructor(context: EngineContext, deployer: Deployer) {
    this.#context = context;
    this.#deployer = deployer;
    this.#ages = new ChangeAges(context.clock);
  }

  /**
   * Validates the proposal against the newest request and applies it, retrying after a write conflict. Throws
   * `ProposalRefused`.
   */
  async propose(
    ref: ServiceRef,
    instance: string,
    proposal: Proposal,
    { dryRun }: { readonly dryRun?: boolean } = {},
  ): Promise<DeployAnswer> {
    const by = `${formatServiceRef(ref)}/${instance}`;
    const why = visibleLine(proposal.why);
    const names = Object.keys(proposal.inputs);
    const cause = { action: "propose", by, inputs: names, why } as const;
    return await this.#deployer.change(ref, cause, async (state) => {
      const change = await this.#decide(state, instance, { ...proposal, why }, by);
      if (Object.keys(change).length === 0) return undefined;
      const { template, inputs, plugins, scale, asked } = state.asked!.spec;
      const spec = { template, inputs: { ...inputs, ...change }, plugins, asked };
      return { spec: { ...spec, ...(scale && { scale }) } };
    }, {
      dryRun,
      by,
      why,
      isProposed: true,
      // Compare compiled values, because different texts such as "60 s" and "1 m" can be equal.
      isNothing: (before, after) =>
        names.every((name) => sameJson(inputOf(before, name), inputOf(after, name))),
    });
  }

  async #decide(
    state: ServiceState,
    instance: string,
    proposal: Proposal,
    by: string,
  ): Promise<ServiceSpec["inputs"]> {
    const { generation, spec: { clout } } = state.graph!;
    const template = templateOfProposer(state, instance, this.#context.host);
    const changes = await inputChangesOf(this.#context.store, state);
    const decision = decide(proposal, { by, template }, {
      generation,
      inputs: Object.fromEntries(
        [...clout.service.inputs.keys()].map((name) => [name, inputOf(clout, name)]),
      ),
      controls: readControls(clout),
      changes: this.#ages.of(state.ref, changes),
    });
    if ("problem" in decision) throw new ProposalRefused(decision);
    return decision.change;
  }
}

function inputOf({ service }: Clout, name: string) {
  return valueToJson(service.inputs.get(name) ?? null);
}
