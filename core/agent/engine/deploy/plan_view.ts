import {
  fail,
  formatServiceRef,
  hasErrors,
  isCompose,
  type Problem,
  problemInComposeTerms,
  Redactor,
} from "../../../base/mod.ts";
import { secretInputNames } from "../../../clout/mod.ts";
import { exposesReplicas } from "../../../mesh/mod.ts";
import {
  type HostPlan,
  type ImpactEntry,
  type InstanceChange,
  markDowntime,
  markInterruptions,
  planDigest,
  readUpdateRules,
  restartingInPlace,
  type Rollout,
  withCertificateChanges,
  withImpliedChanges,
} from "../../../plan/mod.ts";
import { whyNotDrained } from "../../services/items/replica_clients.ts";
import { phaseOf, type ServiceState } from "../../services/state/service_state.ts";
import { type Draft, emptyPlan } from "./draft.ts";
import type {
  DeployAnswer,
  DeployRequest,
  PlannedChange,
  PlanView,
  SavedPlan,
  ShownHostPlan,
} from "./requests.ts";
import { withUpdateOrder } from "./start_first.ts";
import { balancerRestarts, directoryRestarts, withRestarts } from "./unplanned_restarts.ts";

type Shown =
  & Pick<Draft, "service" | "hosts" | "problems" | "clout" | "redactor">
  & Partial<Pick<Draft, "state" | "settings" | "secrets" | "restarting" | "template">>;

interface Reviewed extends Shown {
  readonly changes: readonly InstanceChange[];
  readonly impact?: readonly ImpactEntry[];
}

/**
 * Converts a draft to the plan that clients see, with secret inputs redacted. The `SavedPlan` for applying it later
 * repeats the client's own request, and contains no stored input.
 */
export function toPlanView(request: DeployRequest, draft: Reviewed): PlanView {
  const { changes, hosts, impact, service } = draft;
  const reworded = (problems: readonly Problem[]): readonly Problem[] =>
    isCompose(draft.template) ? problems.map(problemInComposeTerms) : problems;
  const { ref } = request;
  const digest = planDigest({ service, hosts });
  const saved = { ref, baseGeneration: service.baseGeneration, request, digest };
  const shown = hosts.map((each) => withFiles({ ...each, problems: reworded(each.problems) }));
  const hasSecretInputs = secretInputNames(draft.clout).length > 0;
  const view = {
    ...(impact && { impact }),
    service: { ...service, changes, problems: reworded(service.problems) },
    hosts: shown,
    problems: reworded(draft.problems),
  };
  const secrets = draft.secrets?.changes.map(({ name, change }) => ({ name, change })) ?? [];
  return {
    ...draft.redactor.view(view),
    ...(hasSecretInputs && { hasSecretInputs }),
    ...(secrets.length > 0 && { secrets }),
    saved,
  };
}

/** Attaches each file's current text to the step that writes the file. */
function withFiles({ files = {}, ...host }: HostPlan): ShownHostPlan {
  const steps = host.steps.map((step) => {
    const path = "write" in step.do ? step.do.write.path : "";
    return Object.hasOwn(files, path) ? { ...step, before: files[path] } : step;
  });
  return { ...host, steps };
}

/** Completes the changes of a draft with the restarts and the downtime that its steps imply. */
export function rolloutOf(
  { service, hosts, clout, problems, state, settings, restarting }: Shown,
): Rollout {
  const changes = withImpliedChanges(service, hosts, clout);
  // A refused plan has instances of the current graph, whose nodes `clout` may lack.
  if (clout === undefined || state === undefined || hasErrors(service.problems)) {
    return { changes, problems, restarting: new Set() };
  }
  const serving = state.instances.filter((each) =>
    each.want === "running" && ["ready", "degraded"].includes(phaseOf(state, each))
  );
  const graphs = { before: state.graph?.spec.clout, clout };
  const known = {
    clout,
    serving,
    instances: service.instances,
    hosts,
    whyNotDrained,
    carriesRequests: exposesReplicas,
    ...withCertificateChanges({ ...service, changes }, graphs),
  };
  const later = known.restarting.union(restarting ?? new Set<string>());
  const interrupted = markInterruptions({ ...known, restarting: later });
  const together = directoryRestarts(graphs.before, clout);
  const reasons = new Map([...balancerRestarts(interrupted, service.instances), ...together]);
  const unplanned = withRestarts(known.changes, reasons, service.instances);
  const rules = [...readUpdateRules(clout, settings?.update)].map(([node, rule]) =>
    [node, together.has(node) ? { ...rule, parallel: Infinity, min: 0 } : rule] as const
  );
  const marked = markDowntime({
    ...known,
    changes: unplanned.changes,
    restarting: known.restarting.union(unplanned.restarting),
    rules: new Map(rules),
  });
  const ordered = {
    ...known,
    changes: withUpdateOrder(marked, { service, restarting }),
    restarting: later.union(unplanned.restarting),
  };
  return { changes: markInterruptions(ordered), problems, restarting: restartingInPlace(ordered) };
}

/** Returns the answer to a request that changes nothing. Throws if a saved plan expects changes. */
export function unchangedAnswer(state: ServiceState, request: PlannedChange): DeployAnswer {
  const draft = { service: emptyPlan(state), hosts: [], problems: [], clout: undefined };
  const plan = toPlanView({ ref: state.ref }, {
    ...draft,
    changes: [],
    impact: [],
    redactor: Redactor.none,
  });
  if (request.plan) checkSavedPlan(request.plan, plan);
  const generation = state.graph?.generation ?? 0;
  return { generation, changed: false, ...(request.dryRun && { plan }), problems: [] };
}

/** Adds problems to an answer and its plan, and removes the problems that match `isWrong`. */
export function withProblems(
  answer: DeployAnswer,
  found: readonly Problem[],
  isWrong: (problem: Problem) => boolean = () => false,
): DeployAnswer {
  const { plan } = answer;
  const right = (problems: readonly Problem[]) => problems.filter((each) => !isWrong(each));
  const problems = [...right(answer.problems), ...found];
  if (plan === undefined) return { ...answer, problems };
  const service = { ...plan.service, problems: right(plan.service.problems) };
  const wrong = new Set(plan.problems.filter(isWrong).map(({ what }) => what));
  const impact = plan.impact && { impact: plan.impact.filter((it) => !wrong.has(it.message)) };
  const corrected = { ...plan, ...impact, service, problems: [...right(plan.problems), ...found] };
  return { ...answer, ...(answer.impact && impact), problems, plan: corrected };
}

/** Throws if the same request now produces a plan that differs from the saved plan. */
export function checkSavedPlan(saved: SavedPlan, now: PlanView): void {
  if (saved.digest !== now.saved.digest) failStale(saved, now.saved.baseGeneration);
}

/** Throws `AGENT_STALE_PLAN`. `generation` is the service's current generation. */
export function failStale(saved: SavedPlan, generation: number): never {
  fail("AGENT_STALE_PLAN", {
    what: `Cannot apply the saved plan for service "${formatServiceRef(saved.ref)}"`,
    why: saved.baseGeneration !== generation
      ? `The plan was made for generation ${saved.baseGeneration}, but the service is at generation ${generation}`
      : "The same request now produces different instances, claims or steps",
    fix: "Create a new plan, review it, and apply the new plan",
  });
}
