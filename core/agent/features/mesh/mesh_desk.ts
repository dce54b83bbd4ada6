import {
  formatServiceRef,
  type JsonObject,
  mapConcurrently,
  problem,
  ProblemError,
  type ServiceRef,
} from "../../../base/mod.ts";
import type { ChildRequest, Proposal, View } from "../../../mesh/mod.ts";
import type { InstanceChange } from "../../../plan/mod.ts";
import type { AuditEntry } from "../../../store/mod.ts";
import { ChildProposals } from "../../engine/deploy/child_proposals.ts";
import type { Deployer } from "../../engine/deploy/deployer.ts";
import { ProposalRefused } from "../../engine/deploy/proposal_refused.ts";
import { Proposals } from "../../engine/deploy/propose.ts";
import type { DeployAnswer } from "../../engine/deploy/requests.ts";
import type { EngineContext } from "../../engine/engine_context.ts";
import type { Isolation } from "../../runtime/fencing/isolation.ts";
import type {
  ChildView,
  InstanceRef,
  MeshUseCases,
  ProposalAnswer,
  ProposalOptions,
} from "./mesh_api.ts";
import type { Reports } from "./reports.ts";
import { Views } from "./views.ts";

const readsMax = 16;
/** The retry delay for a proposal that collides with another proposal of the same service. */
const busyMs = 1_000;

export type Audit = (entry: Omit<AuditEntry, "at" | "host">) => Promise<void>;

/** Handles mesh API requests from local instances. */
export class MeshDesk implements MeshUseCases {
  readonly #isolation: Isolation;
  readonly #audit: Audit;
  readonly #context: EngineContext;
  readonly #proposals: Proposals;
  readonly #children: ChildProposals;
  readonly #reports: Reports;
  readonly #views: Views;
  /** Services with a proposal in progress. Each service may have only one at a time. */
  readonly #busy = new Set<string>();

  constructor(
    context: EngineContext,
    { deployer, isolation, audit, reports }: {
      readonly deployer: Deployer;
      readonly isolation: Isolation;
      readonly audit: Audit;
      readonly reports: Reports;
    },
  ) {
    this.#audit = audit;
    this.#isolation = isolation;
    this.#context = context;
    this.#proposals = new Proposals(context, deployer);
    this.#children = new ChildProposals(context, deployer);
    this.#reports = reports;
    this.#views = new Views(context, isolation, this.#reports);
  }

  self(who: InstanceRef): Promise<View> {
    return this.#views.of(who);
  }

  watch(who: InstanceRef, signal: AbortSignal): AsyncIterable<View> {
    return this.#views.watch(who, signal);
  }

  report(who: InstanceRef, attributes: JsonObject): Promise<void> {
    return this.#isolation.guard(() => this.#reports.take(who, attributes));
  }

  propose(
    who: InstanceRef,
    proposal: Proposal,
    { dryRun = false }: ProposalOptions = {},
  ): Promise<ProposalAnswer> {
    const { instance, ...ref } = who;
    return this.#change(
      who,
      { what: "propose", service: who.service },
      () => this.#proposals.propose(ref, instance, proposal, { dryRun }),
    );
  }

  services({ instance: _, ...ref }: InstanceRef): Promise<readonly ChildView[]> {
    return this.#isolation.guard(() => viewChildren(this.#context, ref));
  }

  deployService(
    who: InstanceRef,
    service: string,
    request: ChildRequest,
    options: ProposalOptions = {},
  ): Promise<ProposalAnswer> {
    const asked = askedBy(who, service);
    return this.#change(
      who,
      { what: "deploy", service },
      () => this.#children.deploy(asked, request, options),
    );
  }

  deleteService(
    who: InstanceRef,
    service: string,
    reason: { readonly why?: string } = {},
    options: ProposalOptions = {},
  ): Promise<ProposalAnswer> {
    const asked = askedBy(who, service);
    return this.#change(
      who,
      { what: "delete", service },
      () => this.#children.delete(asked, reason, options),
    );
  }

  /** Applies an instance's change, and records it in the audit log. */
  async #change(
    { instance, ...ref }: InstanceRef,
    { what, service }: { readonly what: string; readonly service: string },
    change: () => Promise<DeployAnswer>,
  ): Promise<ProposalAnswer> {
    const entry = {
      who: `instance:${formatServiceRef(ref)}/${instance}`,
      from: "socket",
      what,
      subject: `service/${ref.namespace}/${service}`,
    };
    try {
      const { generation, changed, plan, problems } = await this.#alone(
        formatServiceRef(ref),
        () => this.#isolation.guard(change),
      );
      const error = problems.find(({ severity }) => severity === "error");
      if (error) throw new ProblemError(error);
      if (changed) await this.#audit({ ...entry, outcome: "done" });
      const changes = plan?.service.changes ?? [];
      return {
        generation,
        changes: changes.filter(({ change }) => change !== "unchanged").map(sentenceOf),
      };
    } catch (error) {
      // Do not audit other rejections, because rate-limited programs retry every few seconds.
      if (error instanceof ProblemError && error.problem.code === "MESH_NOT_ALLOWED") {
        await this.#audit({ ...entry, outcome: "refused", code: error.problem.code });
      }
      throw error;
    }
  }

  async #alone<T>(service: string, work: () => Promise<T>): Promise<T> {
    if (this.#busy.has(service)) {
      throw new ProposalRefused({
        problem: problem("MESH_TOO_SOON", {
          what: `Cannot change service "${service}" yet: another proposal is being carried out`,
          fix: "Try again in a second",
        }),
        retryAfterMs: busyMs,
      });
    }
    this.#busy.add(service);
    try {
      return await work();
    } finally {
      this.#busy.delete(service);
    }
  }
}

function askedBy({ instance, ...parent }: InstanceRef, service: string) {
  return { parent, instance, service };
}

function sentenceOf({ id, change, host, reasons }: InstanceChange): string {
  switch (change) {
    case "create":
      return `${id} is new on host "${host}"`;
    case "move":
      return `${id} moves to host "${host}"`;
    case "remove":
      return `${id} is removed from host "${host}"`;
    default:
      return [`${id} changes`, ...reasons.slice(0, 1)].join(": ");
  }
}

async function viewChildren(
  { store, summaries }: Pick<EngineContext, "store" | "summaries">,
  parent: ServiceRef,
): Promise<readonly ChildView[]> {
  const children = (await summaries.all(parent.namespace)).flatMap(({ view }) =>
    view.parent?.service === parent.service ? [{ ...view, parent: view.parent }] : []
  );
  return await mapConcurrently(children, readsMax, async (view): Promise<ChildView> => {
    const { ref, template, parent: { by }, generation, phase, why } = view;
    const { inputs = {} } = (await store.asked(ref).listed())?.spec ?? {};
    const facts = { service: ref.service, template, inputs, by, generation, phase };
    return { ...facts, ...(why !== undefined && { why }) };
  });
}
