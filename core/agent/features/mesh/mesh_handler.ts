import {
  formatServiceRef,
  mapConcurrently,
  problem,
  ProblemError,
  type ServiceRef,
} from "../../../base/mod.ts";
import type { InstanceChange } from "../../../plan/mod.ts";
import type { AuditEntry } from "../../../store/mod.ts";
import { ChangeAges } from "../../engine/deploy/change_ages.ts";
import { ChildProposals } from "../../engine/deploy/child_proposals.ts";
import { ProposalRefused } from "../../engine/deploy/proposal_refused.ts";
import { propose } from "../../engine/deploy/propose.ts";
import type { DeployAnswer } from "../../engine/deploy/requests.ts";
import { type StatusContext, viewServices } from "../../engine/status/service_status.ts";
import { HarmfulProposals } from "./harmful_proposals.ts";
import type { ChildView, InstanceRef, MeshOperations, ProposalAnswer } from "./mesh_api.ts";
import type { Reports } from "./reports.ts";
import { Views } from "./views.ts";
import type { Kernel } from "../../engine/mod.ts";

const readsMax = 16;
/** The retry delay for a proposal that collides with another proposal of the same service. */
const busyRetryMs = 1_000;

export type Audit = (entry: Omit<AuditEntry, "at" | "host">) => Promise<void>;

/** Handles mesh API requests from local instances. */
export function createMeshHandler(kernel: Kernel, reports: Reports, audit: Audit): MeshOperations {
  const { clock, deployer, isolation } = kernel;
  const inputAges = new ChangeAges(clock);
  const children = new ChildProposals(kernel, deployer);
  const refusals = new HarmfulProposals(kernel);
  const views = new Views(kernel, reports);
  /** Services with a proposal in progress. Each service may have only one at a time. */
  const busy = new Set<string>();

  async function exclusively<T>(service: string, work: () => Promise<T>): Promise<T> {
    if (busy.has(service)) {
      const what = `Cannot change service "${service}" yet: another proposal is being applied`;
      const found = problem("MESH_TOO_SOON", { what, fix: "Try again in a second" });
      throw new ProposalRefused({ problem: found, retryAfterMs: busyRetryMs });
    }
    busy.add(service);
    try {
      return await isolation.guard(work);
    } finally {
      busy.delete(service);
    }
  }

  /** Applies an instance's change, and records it in the audit log. */
  async function apply(
    { instance, ...ref }: InstanceRef,
    what: string,
    service: string,
    change: () => Promise<DeployAnswer>,
  ): Promise<ProposalAnswer> {
    const name = formatServiceRef(ref);
    const subject = `service/${ref.namespace}/${service}`;
    const entry = { who: `instance:${name}/${instance}`, from: "socket", what, subject };
    try {
      const { generation, changed, plan, problems } = await exclusively(name, change);
      await refusals.check(ref, `${name}/${instance}`, problems);
      const error = problems.find(({ severity }) => severity === "error");
      if (error) throw new ProblemError(error);
      if (changed) await audit({ ...entry, outcome: "done" });
      const changes = plan?.service.changes.filter(({ change }) => change !== "unchanged") ?? [];
      return { generation, changes: changes.map(describeChange) };
    } catch (error) {
      // Do not audit other rejections, because rate-limited programs retry every few seconds.
      if (error instanceof ProblemError && error.problem.code === "MESH_NOT_ALLOWED") {
        await audit({ ...entry, outcome: "refused", code: error.problem.code });
      }
      throw error;
    }
  }

  return {
    self: (who) => views.of(who),
    watch: (who, signal) => views.watch(who, signal),
    report: (who, attributes) => isolation.guard(() => reports.submit(who, attributes)),
    propose: (who, proposal, { dryRun } = {}) =>
      apply(who, "propose", who.service, () => propose(kernel, inputAges, who, proposal, dryRun)),
    services: (who) => isolation.guard(() => viewChildren(kernel, who)),
    deployService: (who, service, request, { dryRun } = {}) =>
      apply(
        who,
        "deploy",
        service,
        () => children.deploy(childRequester(who, service), request, dryRun),
      ),
    deleteService: (who, service, { why } = {}, { dryRun } = {}) =>
      apply(
        who,
        "delete",
        service,
        () => children.delete(childRequester(who, service), why, dryRun),
      ),
  };
}

function childRequester({ instance, ...parent }: InstanceRef, service: string) {
  return { parent, instance, service };
}

function describeChange({ id, change, host, reasons }: InstanceChange): string {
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
  context: StatusContext,
  parent: ServiceRef,
): Promise<readonly ChildView[]> {
  const { store, summaries } = context;
  const all = await summaries.all(parent.namespace);
  const children = await viewServices(
    context,
    all.filter(({ view }) => view.parent?.service === parent.service),
  );
  return await mapConcurrently(children, readsMax, async (view): Promise<ChildView> => {
    const { ref, template, generation, phase, why } = view;
    const { by } = view.parent!;
    const { inputs = {} } = (await store.asked(ref).listed())?.spec ?? {};
    const facts = { service: ref.service, template, inputs, by, generation, phase };
    return { ...facts, ...(why !== undefined && { why }) };
  });
}
