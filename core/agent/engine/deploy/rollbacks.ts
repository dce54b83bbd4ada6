/** Automatic and manual rollbacks. Each writes an earlier request of a service as a new generation. */
import {
  fail,
  formatServiceRef,
  message,
  type Problem,
  ProblemError,
  type ServiceRef,
  suggest,
} from "../../../base/mod.ts";
import type { Clout } from "../../../clout/mod.ts";
import type { ServiceSpec } from "../../../store/mod.ts";
import type { RequestedBy } from "../../runtime/context/progress.ts";
import { notRestarted, rollingBackProblem } from "../../services/state/rolled_back.ts";
import { requireService, type ServiceState } from "../../services/state/service_state.ts";
import { pinnedRequest } from "../../services/state/package_pins.ts";
import type { EngineContext } from "../engine_context.ts";
import { requireOfferedAccounts } from "./accounts.ts";
import { parentRolledBack } from "./child_requests.ts";
import type { Deployer } from "./deployer.ts";
import { Drafter, type ServiceChange } from "./draft.ts";
import { earlierSpec, hasUserRequestAfter } from "./history.ts";
import { failStale, withProblems } from "./plan_view.ts";
import type { DeployAnswer, RollbackOptions } from "./requests.ts";
import { readRequest } from "./retained_requests.ts";
import { unfinishedMoves } from "./spreading.ts";
import { askedNow } from "./write_draft.ts";
import {
  keptSecretProblems,
  secretsBeforeUpdate,
  secretsOfRequest,
  withCurrentPasswords,
} from "./rollback_secrets.ts";

const removedPackageCodes = new Set(["STATE_PACKAGE_MISSING", "AGENT_PACKAGE_UNKNOWN"]);

/** How long an automatic rollback waits for the graph of a newer request. After that, the request counts as interrupted. */
const newerRequestWaitMs = 10_000;
const newerRequestPollMs = 1_000;

/**
 * Restores the request and the secrets from before a failed update, or cancels the rest of a failed restart. Returns the problem that reports the
 * rollback. Does nothing if `generation` is not the newest, or if there is no earlier request.
 */
export async function rollBackFailedUpdate(
  context: EngineContext,
  deployer: Pick<Deployer, "change">,
  ref: ServiceRef,
  generation: number,
  failed: { readonly item: string; readonly problem: Problem },
): Promise<Problem | undefined> {
  const { store } = context;

  const { item, problem: cause } = failed;
  const why = cause.why ? `${cause.what}: ${cause.why}` : cause.what;
  let rolledBack: NonNullable<ServiceSpec["rolledBack"]> = { from: generation, item, why };
  const { changed } = await deployer.change(ref, { action: "roll-back" }, async (state) => {
    const { asked, graph } = state;
    if (graph?.generation !== generation || !asked || asked.spec.deleting) return undefined;
    const hasNewerRequest = asked.generation > graph.spec.serviceGeneration &&
      !asked.spec.rolledBack;
    if (hasNewerRequest && await waitForNewerGraph(context, ref, generation)) return undefined;
    const { previous } = graph.spec;
    if (previous !== undefined) {
      const before = await readRequest(store, state, previous);
      if (before === undefined) return undefined;
      // If no user has made a request since then, a proposed input value caused the failure and must be rolled back
      // too.
      const keepsProposedInputs = await hasUserRequestAfter(store, ref, previous);
      const parent = parentRolledBack(
        asked.spec.asked.parent,
        before.asked.parent,
        askedNow(context),
      );
      const target = await compileTarget(context, state, { spec: before, keepsProposedInputs });
      const { change, unavailable: keptSecrets } = await secretsBeforeUpdate(
        context,
        state,
        previous,
        target,
      );
      const secrets = change.secrets.changes.map(({ name }) => name);
      if (secrets.length > 0) rolledBack = { ...rolledBack, secrets };
      if (keptSecrets.length > 0) rolledBack = { ...rolledBack, keptSecrets };
      return {
        ...await withCurrentPasswords(context, state, target, change),
        spec: { ...before, rolledBack },
        keepsProposedInputs,
        parent,
        rollbackTo: previous,
        returning: unfinishedMoves(state),
        updateAction: "release",
      };
    }
    const revisions = notRestarted(state);
    if (revisions.size === 0) return undefined;
    rolledBack = { ...rolledBack, isRestart: true };
    // The failed instance gets the current passwords at its next start. The other instances keep running.
    const { secrets } = await withCurrentPasswords(context, state, graph.spec.clout, {});
    return {
      spec: { ...pinnedRequest(state)!, rolledBack },
      revisions,
      secrets: secrets && { ...secrets, restarts: new Map() },
      updateAction: "release",
    };
  }, { isRolledBack: true });
  if (!changed) return undefined;

  const found = rollingBackProblem(ref, rolledBack, cause);
  const data = { generation, why: `${found.what}: ${cause.what}` };
  await context.recorder.record({ ref, item, type: "rolled-back", data });
  return found;
}

/** Compiles the request that a rollback restores, to find its accounts. The deployer reports any errors. */
async function compileTarget(
  context: EngineContext,
  state: ServiceState,
  request: ServiceChange,
): Promise<Clout | undefined> {
  return (await new Drafter(context).prepareChange(state, request)).graph?.clout;
}

/** Returns whether a graph has followed `generation` in time. A deploy that is being written may correct the failure. */
async function waitForNewerGraph(
  { clock, shutdown, store }: EngineContext,
  ref: ServiceRef,
  generation: number,
): Promise<boolean> {
  for (let waitedMs = 0; waitedMs < newerRequestWaitMs; waitedMs += newerRequestPollMs) {
    await clock.sleep(newerRequestPollMs, shutdown.signal);
    if ((await store.graph(ref).newest())?.generation !== generation) return true;
  }
  return false;
}

/** Restores the request of an earlier generation. */
export async function rollBackTo(
  context: EngineContext,
  deployer: Pick<Deployer, "change">,
  ref: ServiceRef,
  { to, restoreSecrets = false, ...options }: RollbackOptions & RequestedBy,
): Promise<DeployAnswer> {
  const { store } = context;
  const current = await requireService(store, ref);
  // A stale plan is the cause to report, even if no earlier request is left to roll back to.
  const base = current.graph?.generation ?? 0;
  if (options.plan && options.plan.baseGeneration < base) failStale(options.plan, base);
  // The replicas on hold run the rollback target, even if further requests have followed the held request.
  const held = current.instances.some(({ onHold }) => onHold)
    ? current.graph?.spec.previous
    : undefined;
  const { generation } = await earlierSpec(store, current, to ?? held);
  let warnings: readonly Problem[] = [];
  const change = async (state: ServiceState) => {
    const { spec } = await earlierSpec(store, state, generation);
    const request = {
      spec,
      keepsProposedInputs: true,
      rollbackTo: generation,
      returning: unfinishedMoves(state),
      updateAction: "release",
    } as const;
    const target = await compileTarget(context, state, request);
    if (target) await requireOfferedAccounts(store, state, target);
    const secrets = await secretsOfRequest(context, state, generation, spec, target);
    warnings = keptSecretProblems(state, generation, secrets, restoreSecrets);
    if (restoreSecrets && warnings.length > 0) throw new ProblemError(warnings[0]);
    // The replicas on hold must not restart for a secret that only the canary has tried.
    const unreached = generation === held && !restoreSecrets && { revisions: notRestarted(state) };
    const restored = { ...unreached, ...(restoreSecrets && secrets.change) };
    return { ...request, ...await withCurrentPasswords(context, state, target, restored) };
  };
  try {
    const cause = { action: "roll-back", to: generation } as const;
    const answer = await deployer.change(ref, cause, change, options);
    return { ...withProblems(answer, warnings), request: generation };
  } catch (error) {
    if (!(error instanceof ProblemError) || !removedPackageCodes.has(error.problem.code)) {
      throw error;
    }
    const service = formatServiceRef(ref);
    fail("AGENT_GENERATION_INCOMPLETE", {
      what: `Cannot roll service "${service}" back to request ${generation}`,
      why: "A template, profile or plugin that the request uses has been removed",
      fix: message(
        "Register the same version of the package again, or choose another request: ",
        suggest(`service history ${service}`),
      ),
      cause: error.problem,
    });
  }
}
