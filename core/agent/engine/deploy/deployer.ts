/**
 * The deploy pipeline, which turns requests into new generations of a service's desired graph. `Deployer` is the entry
 * point. `Drafter` plans a request as a `Draft`, which `writeDraft` stores. `requests.ts` has the API schemas.
 */

import {
  fail,
  formatServiceRef,
  hasErrors,
  type Problem,
  ProblemError,
  sameJson,
  type ServiceRef,
  toProblem,
} from "../../../base/mod.ts";
import type { Clout } from "../../../clout/mod.ts";
import { type Instance, isPlacementFailure, siteUrlsIn } from "../../../plan/mod.ts";
import type { GenerationCause } from "../../runtime/context/events.ts";
import type { RequestedBy } from "../../runtime/context/progress.ts";
import { Backoff } from "../../runtime/controllers/backoff.ts";
import { isBeingDeleted } from "../../services/state/being_deleted.ts";
import {
  readServiceState,
  requireService,
  type ServiceState,
} from "../../services/state/service_state.ts";
import { pinnedRequest } from "../../services/state/package_pins.ts";
import type { EngineContext } from "../engine_context.ts";
import type { HarmPolicy, Viewed } from "../impact/assessment.ts";

import { restartChange, startChange, stopChange } from "./change_programs.ts";
import {
  childDeletionWarnings,
  childrenOf,
  deleteChildren,
  mayHaveChildren,
} from "./child_services.ts";
import { deleteOnce, type Deletion } from "./delete_once.ts";
import { type Draft, type DraftBasis, Drafter, type ServiceChange } from "./draft.ts";
import { placeGraph } from "./place_graph.ts";
import { settingsOf } from "./request_settings.ts";
import { checkSavedPlan, unchangedAnswer, withProblems } from "./plan_view.ts";
import type {
  Confirmation,
  DeployAnswer,
  DeployRequest,
  PlannedChange,
  PlanView,
  StopOptions,
} from "./requests.ts";
import { answerFieldsOf, type Review, reviewDraft } from "./review.ts";
import { rootNotice } from "./root_notice.ts";
import { changesGraph, isDeployed, isSamePlacement, isUpToDate } from "./same_request.ts";
import { announceGeneration, askedNow, type RequestOrigin, writeDraft } from "./write_draft.ts";

/** The maximum number of attempts if concurrent writes conflict. */
const attemptsMax = 5;

/**
 * Concurrent deploys choose the same free port, and only one of them gets the claim. Without a random delay, the other deploys
 * would collide again on the next port.
 */
const claimBackoff = new Backoff(100, 5_000);
const claimAttemptsMax = 12;

interface ChangeOptions extends RequestOrigin, PlannedChange, Confirmation, Viewed {
  /** Decides whether the new graph is equivalent to the deployed graph, in which case nothing is written. */
  readonly isEquivalent?: (before: Clout, after: Clout) => boolean;
}

/** A change to a service, with the fields that it sets in the request record. */
type DecidedChange = ServiceChange & Pick<RequestOrigin, "parent" | "rollbackTo">;

interface ChildDeploy extends DraftBasis, Required<Pick<RequestOrigin, "parent">> {
  readonly request: DeployRequest;
}

/** Errors that cause a retry. `STATE_MISSING` means that the service was removed between two writes. */
const conflictCodes = new Set(["STATE_CONFLICT", "STATE_MISSING", "AGENT_CLAIM_HELD"]);

/**
 * Turns a request into a new generation of a service's desired graph.
 *
 * 1. `Drafter` compiles the template, places the instances and collects the host plans, without writing anything.
 * 2. `writeDraft` writes the package, `service.<gen>`, the claims and finally `clout.<gen>`.
 *
 * Hosts act only on `clout.<gen>`, so an interrupted deploy changes no instance, and the next deploy reuses its writes.
 */
export class Deployer {
  readonly #context: EngineContext;
  readonly #drafter: Drafter;
  /** Counts the deploys in progress by service. The claims of these services may be ahead of their graphs. */
  readonly #inProgress = new Map<string, number>();

  constructor(context: EngineContext) {
    this.#context = context;
    this.#drafter = new Drafter(context);
  }

  isUnderway(ref: ServiceRef): boolean {
    return this.#inProgress.has(formatServiceRef(ref));
  }

  async plan({ viewer, ...request }: DeployRequest & Viewed): Promise<PlanView> {
    const draft = await this.#drafter.draft(request);
    const options = { harms: "allow", viewer, isRequested: true } as const;
    return {
      ...(await reviewDraft(this.#context, request, draft, options)).plan,
      ...rootNotice(this.#context, draft.clout),
      ...(isUpToDate(draft) && { isUpToDate: true }),
      ...(changesGraph(draft) && { changesGraph: true }),
    };
  }

  /** Plans as if the hosts had no resources of the service yet. The service keeps its claims. */
  async planFresh(request: DeployRequest): Promise<PlanView> {
    const drafter = new Drafter(this.#context, { isFresh: true });
    const draft = await drafter.draft(request);
    return (await reviewDraft(this.#context, request, draft, { harms: "allow" })).plan;
  }

  deploy(
    request:
      & DeployRequest
      & Pick<PlannedChange, "plan">
      & Confirmation
      & Viewed
      & Pick<RequestOrigin, "by" | "note">,
  ): Promise<DeployAnswer> {
    const { plan, by, confirm, note, viewer, ...asked } = request;
    const { turns } = asked;
    const wanted = plan ? { ...plan.request, ...(turns && { turns }) } : asked;
    const options = { plan, by, confirm, note, viewer };
    return this.#transact(request.ref, () => this.#deployOnce(wanted, options));
  }

  /** Restarts instances by incrementing their revisions. A stopped instance is started only if it is named. */
  restart(
    ref: ServiceRef,
    instances: readonly string[],
    origin: PlannedChange & RequestedBy & Viewed = {},
  ): Promise<DeployAnswer> {
    const restart = (state: ServiceState) => restartChange(state, instances);
    return this.change(ref, { action: "restart" }, restart, origin);
  }

  /** Ends the hold of an update, so that the remaining replicas are updated. */
  continueUpdate(
    ref: ServiceRef,
    origin: PlannedChange & RequestedBy & Viewed = {},
  ): Promise<DeployAnswer> {
    const release = ({ instances }: ServiceState) =>
      instances.some(({ onHold }) => onHold) ? { updateAction: "release" } as const : undefined;
    return this.change(ref, { action: "continue-update" }, release, origin);
  }

  /** Stops the named programs, or all programs. They keep their placement until a user starts them. */
  stop(
    ref: ServiceRef,
    { instances = [], ...origin }: StopOptions & RequestedBy & Viewed,
  ): Promise<DeployAnswer> {
    const stop = (state: ServiceState) =>
      stopChange(state, instances, askedNow(this.#context, origin.by));
    return this.change(ref, { action: "stop" }, stop, origin);
  }

  /** Starts the named stopped programs, or all stopped programs. */
  start(
    ref: ServiceRef,
    { instances = [], ...origin }: StopOptions & RequestedBy & Viewed,
  ): Promise<DeployAnswer> {
    return this.change(ref, { action: "start" }, (state) => startChange(state, instances), origin);
  }

  /**
   * Repeats the placement of a service. An instance stays if it fits on its host or on no host. A deletion stops
   * waiting for the hosts in `forget`.
   */
  async replan(
    ref: ServiceRef,
    forget: readonly string[] = [],
    viewed: Viewed = {},
  ): Promise<DeployAnswer> {
    const state = await this.#newest(ref);
    if (state.asked?.spec.deleting) return await this.delete(ref, { forget });
    return await this.change(ref, { action: "place-again" }, () => ({ forget }), viewed);
  }

  /** Fails over the instances of hosts that are down or have left. Instances that fit nowhere else stay assigned. */
  async failOver(ref: ServiceRef, hosts: readonly string[]): Promise<DeployAnswer> {
    const { host: self, membership } = this.#context;
    const { asked } = await this.#newest(ref);
    if (asked?.spec.deleting) return await this.delete(ref, {});
    const lost = hosts.map((host) => ({ host, hasLeft: membership.liveness(host) === "left" }));
    return await this.change(ref, { action: "fail-over", by: self, lost }, (state) => {
      // Another host may have completed the failover already.
      const isLost = state.instances.some((each) =>
        each.want !== "absent" && state.away.has(each.host)
      );
      return isLost ? { isFailover: true } : undefined;
    });
  }

  /** Plans the failover from hosts that are not dead yet, and discards the plan. Changes nothing. */
  async prepareFailover(ref: ServiceRef, hosts: ReadonlySet<string>): Promise<void> {
    const state = await readServiceState(this.#context.store, ref, this.#context.membership);
    if (!state.graph || !state.asked || state.asked.spec.deleting) return;
    await this.#drafter.draftChange(state, {
      isFailover: true,
      suppose: (all) =>
        all.map((each) => hosts.has(each.id) ? { ...each, liveness: "dead" } : each),
    });
  }

  /** Returns the reasons why instances cannot be placed on other hosts. Changes nothing. */
  async placementFailures(ref: ServiceRef): Promise<readonly Problem[]> {
    const state = await readServiceState(this.#context.store, ref, this.#context.membership);
    if (!state.graph || !state.asked || state.asked.spec.deleting) return [];
    const { graph } = await this.#drafter.prepareChange(state);
    return graph
      ? (await placeGraph(this.#context, graph)).problems.filter(isPlacementFailure)
      : [];
  }

  /** Returns the instances that a change would result in. Changes nothing. */
  async predictInstances(state: ServiceState, change: ServiceChange): Promise<readonly Instance[]> {
    const { graph } = await this.#drafter.prepareChange(state, change);
    return graph ? (await placeGraph(this.#context, graph)).instances : state.instances;
  }

  /** Deletes a service and its children. If deleting a child fails, the service's hosts retry (`ParentWatch`). */
  async delete(ref: ServiceRef, options: Deletion): Promise<DeployAnswer> {
    let before: ServiceState | undefined;
    let answer = await this.#transact(ref, async () => {
      before = await this.#newest(ref);
      return await deleteOnce(this.#context, before, options);
    });
    if (!before || hasErrors(answer.problems)) return answer;
    if (options.volumes) {
      const warnings = await this.#context.deployHooks.run("purgeUnusedData", ref, options);
      answer = withProblems(answer, warnings.flat());
    }
    if (options.dryRun) {
      const children = mayHaveChildren(before) ? await childrenOf(this.#context, ref) : [];
      return withProblems(answer, childDeletionWarnings(children));
    }
    const purge = options.purge || options.volumes ? answer.plan?.hosts ?? [] : undefined;
    const result = { outcome: "deleted", state: before, purge } as const;
    answer = withProblems(
      answer,
      (await this.#context.deployHooks.run("afterCommit", result)).flat(),
    );
    try {
      const children = await this.deleteChildren(before, options.forget);
      return { ...answer, problems: [...answer.problems, ...childDeletionWarnings(children)] };
    } catch (error) {
      // The service's hosts delete the children before they finish the deletion.
      const { what, why } = toProblem(error, "delete a child service");
      this.#context.logger.log("warning", what, { ...ref, why });
      return answer;
    }
  }

  deleteChildren(
    parent: Pick<ServiceState, "ref" | "asked" | "graph">,
    forget: readonly string[] = [],
  ): Promise<readonly ServiceRef[]> {
    const remove = (child: ServiceRef, why: string) =>
      this.delete(child, { why, forget, confirm: true });
    return deleteChildren(this.#context, parent, remove, forget);
  }

  /** Deploys the request that `decide` returns, if any. The service need not exist yet. */
  deployChild(
    ref: ServiceRef,
    decide: (state: ServiceState) => Promise<ChildDeploy | undefined>,
    options: ChangeOptions,
  ): Promise<DeployAnswer> {
    const { membership, store } = this.#context;
    return this.#transact(ref, async () => {
      const state = await readServiceState(store, ref, membership, "newest");
      const wanted = await decide(state);
      if (wanted) return await this.#deployOnce(wanted.request, { ...options, ...wanted, state });
      return { generation: state.graph?.generation ?? 0, changed: false, problems: [] };
    });
  }

  async #deployOnce(
    request: DeployRequest,
    { plan: saved, state, source, keepsVersions, viewer, ...options }: ChangeOptions & DraftBasis,
  ): Promise<DeployAnswer> {
    const { confirm: _, dryRun, ...origin } = options;
    const draft = await this.#drafter.draft(request, { state, source, keepsVersions });
    const reviewing = { harms: harmPolicyOf(options), viewer, isRequested: true };
    const { assessment, plan } = await reviewDraft(this.#context, request, draft, reviewing);
    const generation = draft.state.graph?.generation ?? 0;
    const unchanged = { generation, changed: false, ...answerFieldsOf(plan) };
    if (assessment === undefined) return unchanged;
    if (saved) checkSavedPlan(saved, plan);
    const urls = draft.redactor.view(siteUrlsIn(draft.clout));
    const sites = urls.length > 0 && { urls };
    if (isUpToDate(draft) || dryRun) return { ...unchanged, ...sites };
    // A deploy during a deletion creates a new service, so the old service's children must still be deleted.
    if (await isBeingDeleted(this.#context.store, draft.state)) {
      await this.deleteChildren(draft.state);
    }

    const { by, why, isProposed } = origin;
    const cause = { action: "deploy", ...(isProposed && { by, why }) } as const;
    return { ...await this.#commit(draft, { assessment, plan }, cause, origin), ...sites };
  }

  async #commit(
    draft: Draft,
    { assessment, plan }: Required<Review>,
    cause: GenerationCause,
    origin: RequestOrigin,
  ): Promise<DeployAnswer> {
    const { changes } = plan.service;
    const { generation, warnings } = await writeDraft(
      this.#context,
      draft,
      changes,
      assessment,
      origin,
    );
    const by = origin.isProposed ? undefined : origin.by; // the cause names the proposing instance
    const harms = draft.redactor.view(assessment.describeHarms());
    await announceGeneration(this.#context, draft.state, { generation, cause, changes, by, harms });
    return { generation, changed: true, ...answerFieldsOf(plan, warnings) };
  }

  /** Writes a new generation of a service with the result of `change`, unless the result is `undefined`. */
  change(
    ref: ServiceRef,
    cause: GenerationCause,
    change: (state: ServiceState) => DecidedChange | undefined | Promise<DecidedChange | undefined>,
    { plan: saved, isEquivalent, viewer, ...options }: ChangeOptions = {},
  ): Promise<DeployAnswer> {
    const { confirm: _, dryRun = false, ...origin } = options;
    return this.#transact(ref, async () => {
      const state = await this.#newest(ref);
      const generation = state.graph?.generation ?? 0;
      if (state.graph === undefined || state.asked === undefined || state.asked.spec.deleting) {
        fail("AGENT_SERVICE_UNKNOWN", {
          what: `Cannot change service "${formatServiceRef(ref)}"`,
          why: state.graph
            ? "It is being deleted"
            : "Its deploy was interrupted before anything started",
          fix: "Deploy it again",
        });
      }
      const wanted = await change(state);
      if (wanted === undefined) return unchangedAnswer(state, { plan: saved, dryRun });
      const { parent, rollbackTo, ...redraft } = wanted;
      const draft = await this.#drafter.draftChange(state, redraft);
      // Only a new request needs confirmation. A failover must not be refused because of a request that is already stored.
      const harms = wanted.spec && !origin.isRolledBack ? harmPolicyOf(options) : "warn";
      const review = await reviewDraft(this.#context, { ref }, draft, { harms, viewer });
      const { assessment, plan } = review;
      const unchanged = { generation, changed: false, ...answerFieldsOf(plan) };
      if (assessment === undefined) return unchanged;
      if (saved) checkSavedPlan(saved, plan);
      const isSame = isEquivalent
        ? isEquivalent(state.graph.spec.clout, draft.clout!)
        : isSamePlacement(draft.service.instances, state.instances) &&
          sameJson(draft.settings, settingsOf(pinnedRequest(state)!)) &&
          (wanted.spec === undefined ||
            isDeployed(state, { ...wanted.spec, inputs: draft.inputs }));
      if (isSame && !draft.secrets?.changes.length || dryRun) return unchanged;
      return await this.#commit(draft, { assessment, plan }, cause, {
        parent,
        rollbackTo,
        ...origin,
      });
    });
  }

  #newest(ref: ServiceRef): Promise<ServiceState> {
    return requireService(this.#context.store, ref, this.#context.membership, "newest");
  }

  /** Runs a read-decide-write cycle, and repeats the cycle if it conflicts with a concurrent write. */
  async #transact(ref: ServiceRef, decide: () => Promise<DeployAnswer>): Promise<DeployAnswer> {
    const { clock, random, shutdown } = this.#context;
    const key = formatServiceRef(ref);
    this.#inProgress.set(key, (this.#inProgress.get(key) ?? 0) + 1);
    try {
      for (const failures = { claim: 0, state: 0 };;) {
        try {
          return await decide();
        } catch (error) {
          const isConflict = error instanceof ProblemError && conflictCodes.has(error.problem.code);
          if (!isConflict) throw error;
          const isClaim = error.problem.code === "AGENT_CLAIM_HELD";
          const attempt = ++failures[isClaim ? "claim" : "state"];
          if (attempt >= (isClaim ? claimAttemptsMax : attemptsMax)) throw error;
          if (isClaim) await clock.sleep(claimBackoff.jitteredMs(attempt, random), shutdown.signal);
        }
      }
    } finally {
      const left = this.#inProgress.get(key)! - 1;
      if (left === 0) this.#inProgress.delete(key);
      else this.#inProgress.set(key, left);
    }
  }
}

/** A program cannot confirm a harm, so even its dry run is refused. */
function harmPolicyOf({ confirm, dryRun, isProposed }: ChangeOptions): HarmPolicy {
  return !isProposed && (confirm || dryRun) ? "allow" : "refuse";
}
