import {
  formatServiceRef,
  problem,
  ProblemError,
  type ServiceRef,
  visibleLine,
} from "../../../base/mod.ts";
import {
  checkRateLimit,
  type ChildRequest,
  mergeInputs,
  type Parent,
  type Proposer,
  refuseChild,
  refuseDeletion,
  rulesFor,
} from "../../../mesh/mod.ts";
import { readControls } from "../../../plan/mod.ts";
import type { ChildRequestSpec, InputChange } from "../../../store/mod.ts";
import { readServiceState, type ServiceState } from "../../services/state/service_state.ts";
import type { EngineContext } from "../engine_context.ts";
import { ChangeAges } from "./change_ages.ts";
import { ancestorsOf, childrenOf, parentDeletedReason } from "./child_services.ts";
import { appendChange, changeValues, isSameChildRequest } from "./child_requests.ts";
import type { Deployer } from "./deployer.ts";
import { findTemplate, readTemplate } from "./find_template.ts";
import { ProposalRefused, templateOfProposer } from "./proposal_refused.ts";
import type { DeployAnswer } from "./requests.ts";
import { askedNow } from "./write_draft.ts";

interface ChildTarget {
  readonly parent: ServiceRef;
  readonly instance: string;
  readonly service: string;
}

type ParentProposer = Proposer & { readonly parent: Pick<Parent, "service" | "controls"> };

/** Deploys and deletes child services at the request of instances of the parent service. */
export class ChildProposals {
  readonly #context: EngineContext;
  readonly #deployer: Deployer;
  readonly #ages: ChangeAges;

  constructor(context: EngineContext, deployer: Deployer) {
    this.#context = context;
    this.#deployer = deployer;
    this.#ages = new ChangeAges(context.clock);
  }

  /**
   * Deploys a child service. Repeating a request has no effect, even if a user has since changed the child. Throws
   * `ProposalRefused`.
   */
  async deploy(asked: ChildTarget, request: ChildRequest, dryRun?: boolean): Promise<DeployAnswer> {
    const why = request.why && visibleLine(request.why);
    const by = nameOf(asked);
    const ref = refOf(asked);
    const answer = await this.#deployer.deployChild(
      ref,
      (state) => this.#decideDeploy(asked, { ...request, why }, state),
      { by, why, isProposed: true, dryRun },
    );
    if (answer.changed) await this.#checkParent(asked.parent, ref);
    return answer;
  }

  /** Deletes a child service. A missing child is not an error, because callers retry if a response is lost. */
  async delete(asked: ChildTarget, reason?: string, dryRun?: boolean): Promise<DeployAnswer> {
    const why = reason && visibleLine(reason);
    const by = nameOf(asked);
    const check = (state: ServiceState) => this.#checkDeletion(asked, why, state);
    try {
      const deletion = { by, why, isProposed: true, dryRun, check };
      return await this.#deployer.delete(refOf(asked), deletion);
    } catch (error) {
      const code = error instanceof ProblemError ? error.problem.code : undefined;
      if (code !== "AGENT_SERVICE_UNKNOWN") throw error;
      await this.#proposer(asked);
      return { generation: 0, changed: false, problems: [] };
    }
  }

  /** Returns the deploy to run, or `undefined` if the request equals the last request and was completed. */
  async #decideDeploy(asked: ChildTarget, request: ChildRequest, state: ServiceState) {
    const { ref } = state;
    const proposer = await this.#proposer(asked);
    const exists = state.asked !== undefined && !state.asked.spec.deleting;
    const recorded = state.asked?.spec.asked.parent;
    const namesake = state.asked && { parent: recorded?.service };
    const parent: Parent = {
      ...proposer.parent,
      depth: namesake ? 0 : (await ancestorsOf(this.#context, asked.parent)).length,
      children: namesake ? 0 : (await childrenOf(this.#context, asked.parent)).length,
    };
    const refusal = refuseChild(asked.service, request, proposer, { parent, namesake });
    if (refusal) throw new ProposalRefused(refusal);
    const { packages } = this.#context.store;
    const found = await findTemplate(packages, ref.namespace, request.template);
    const { template, inputs } = request;
    const spec: ChildRequestSpec = { template, digest: found.digest, inputs };
    const last = exists ? recorded!.wish : undefined;
    const isSame = last !== undefined && isSameChildRequest(last, spec);
    if (isSame && state.graph?.spec.serviceGeneration === state.asked?.generation) return undefined;
    const change = this.#change(proposer, recorded?.wish, spec);
    // A repeated request resumes an interrupted deploy, so it is not rate-limited.
    if (!isSame) this.#checkRateLimit(state, change, template, proposer);
    const now = last && state.asked!.spec;
    const isSameTemplate = last?.template === template && last.digest === spec.digest;
    return {
      request: {
        ref,
        template: { name: template },
        inputs: now ? mergeInputs(now.inputs, last.inputs, inputs) : inputs,
        ...(isSameTemplate && now?.scale && { scale: now.scale }),
      },
      // Keep the child's current template, which a user may have replaced.
      source: isSameTemplate ? now!.template : (await readTemplate(packages, found)).ref,
      keepsVersions: isSameTemplate,
      state,
      parent: {
        service: asked.parent.service,
        by: last ? recorded!.by : proposer.by,
        wish: spec,
        changes: isSame ? recorded!.changes : appendChange(recorded, change),
      },
    };
  }

  async #checkDeletion(
    asked: ChildTarget,
    why: string | undefined,
    state: ServiceState,
  ): Promise<void> {
    const proposer = await this.#proposer(asked);
    const recorded = state.asked?.spec.asked.parent;
    const template = recorded?.wish.template ?? "";
    const refusal = refuseDeletion(asked.service, { template, why }, proposer, {
      parent: proposer.parent,
      namesake: { parent: recorded?.service },
    });
    if (refusal) throw new ProposalRefused(refusal);
    if (state.asked?.spec.deleting) return;
    const change = this.#change(proposer, recorded?.wish, undefined);
    this.#checkRateLimit(state, change, template, proposer);
  }

  async #proposer(asked: ChildTarget): Promise<ParentProposer> {
    const { parent: ref, instance } = asked;
    const { host, membership, store } = this.#context;
    const state = await readServiceState(store, ref, membership, "newest");
    const template = templateOfProposer(state, instance, host);
    const controls = readControls(state.graph!.spec.clout);
    return { by: nameOf(asked), template, parent: { service: ref.service, controls } };
  }

  #change({ by }: Proposer, from?: ChildRequestSpec, to?: ChildRequestSpec): InputChange {
    return { ...askedNow(this.#context, by), ...changeValues(from, to), isProposed: true };
  }

  #checkRateLimit(
    { ref, asked }: ServiceState,
    change: InputChange,
    template: string,
    proposer: ParentProposer,
  ): void {
    const recorded = asked?.spec.asked.parent;
    const before = this.#ages.of(ref, { wish: recorded?.changes ?? [] }).get("wish")!;
    const rules = rulesFor(template, proposer.template, proposer.parent.controls);
    const everyMs = Math.max(...rules.map((each) => each.everyMs));
    const what = `child service "${ref.service}"`;
    const rateLimited = checkRateLimit(what, { ...change, ageMs: 0 }, { before, everyMs });
    if (rateLimited) throw new ProposalRefused(rateLimited);
  }

  /** Deletes the new child if its parent was deleted during the deploy. */
  async #checkParent(parent: ServiceRef, child: ServiceRef): Promise<void> {
    const { membership, store } = this.#context;
    const { asked } = await readServiceState(store, parent, membership, "newest");
    if (asked && !asked.spec.deleting) return;
    const why = parentDeletedReason(parent);
    await this.#deployer.delete(child, { why, confirm: true });
    const what = `Cannot deploy child service "${child.service}"`;
    const fix = `Deploy "${formatServiceRef(parent)}" again`;
    throw new ProposalRefused({ problem: problem("MESH_CONFLICT", { what, why, fix }) });
  }
}

function refOf({ parent, service }: ChildTarget): ServiceRef {
  return { namespace: parent.namespace, service };
}

function nameOf({ parent, instance }: ChildTarget): string {
  return `${formatServiceRef(parent)}/${instance}`;
}
