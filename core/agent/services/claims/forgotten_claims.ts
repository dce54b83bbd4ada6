import { formatServiceRef, type ServiceRef, stableJson, toProblem } from "../../../base/mod.ts";
import { type Claims, isDamaged } from "../../../store/mod.ts";
import type { AgentContext } from "../../runtime/context/agent_context.ts";
import {
  instancesOf,
  isRemoved,
  readServiceState,
  type ServiceState,
} from "../state/service_state.ts";

interface Deploying {
  isUnderway(ref: ServiceRef): boolean;
}

/**
 * Grace period for a claim that is in no graph, because another host may still be deploying its service. It is measured
 * on the local monotonic clock, because wall clocks jump and differ.
 */
const claimGraceMs = 60_000;

/**
 * Unchanged claims are also checked on every 60th review, because a change notification from another host can be lost.
 */
const looksPerReview = 60;

type ForgottenClaims = Map<string, number>;

export interface ClaimReview {
  readonly forgotten: ForgottenClaims;
  /** The claims as JSON, if the last review found every claim in a graph. */
  placed?: string;
  looks: number;
}

/** Frees this host's stale claims. Skips the check if neither the claims nor the graphs have changed. */
export async function reviewClaims(
  context: AgentContext,
  deployer: Deploying,
  review: ClaimReview,
): Promise<void> {
  const claims = await context.store.claims(context.host).list();
  const text = stableJson(claims);
  if (review.placed === text && ++review.looks % looksPerReview !== 0) return;
  const { areAllPlaced } = await freeForgottenClaims(context, deployer, claims, review.forgotten);
  review.placed = areAllPlaced ? text : undefined;
}

/**
 * Frees the claims that have been in no graph for the grace period. `forgotten` holds the time when each was first
 * seen.
 */
async function freeForgottenClaims(
  context: AgentContext,
  deployer: Deploying,
  claims: Awaited<ReturnType<Claims["list"]>>,
  forgotten: ForgottenClaims,
): Promise<{ readonly areAllPlaced: boolean }> {
  const { store, own, host, clock } = context;
  let areAllPlaced = true;
  const states = new Map<string, ServiceState | undefined>();
  const before = new Map(forgotten);
  forgotten.clear();
  for (const { kind, key, holder } of claims) {
    const ref: ServiceRef = { namespace: holder.namespace, service: holder.service };
    const claim = `${kind}/${key}`;
    if (deployer.isUnderway(ref)) {
      areAllPlaced = false;
      continue;
    }
    const name = formatServiceRef(ref);
    if (!states.has(name)) states.set(name, await readWhereWhole(context, ref));
    const state = states.get(name);
    if (state && isPlaced(state, host, claim)) continue;
    areAllPlaced = false;
    if (state === undefined) continue;
    const isUsed = [...(await own.ledger.of(ref)).values()].some((owned) => owned.length > 0);
    if (isUsed && isBehind(state, host)) continue;
    const id = `${claim} ${name} ${holder.instance} ${holder.epoch} ${holder.attempt}`;
    const since = before.get(id) ?? clock.monotonicMs();
    forgotten.set(id, since);
    if (clock.monotonicMs() - since < claimGraceMs) continue;
    const graph = await store.graph(ref).newest();
    const sure = { ...state, graph, instances: instancesOf(graph) };
    if (isPlaced(sure, host, claim) || (isUsed && isBehind(sure, host))) continue;
    await store.claims(host).free(kind, key, holder);
    forgotten.delete(id);
  }
  return { areAllPlaced };
}

/**
 * Returns `undefined` for a service with damaged documents, so that its claims stay and other services are still
 * checked.
 */
async function readWhereWhole(
  { store, membership, logger }: AgentContext,
  ref: ServiceRef,
): Promise<ServiceState | undefined> {
  try {
    return await readServiceState(store, ref, membership);
  } catch (error) {
    if (!isDamaged(error)) throw error;
    const { what, why } = toProblem(error, "read a service");
    logger.log("warning", what, { ...ref, why });
    return undefined;
  }
}

/** Whether an instance on this host has the claim in the graph, and has not been removed. */
function isPlaced(state: ServiceState, host: string, claim: string): boolean {
  return state.instances.some((each) =>
    each.host === host && !(each.want === "absent" && isRemoved(state, each)) &&
    each.claims.some(({ kind, key }) => `${kind}/${key}` === claim)
  );
}

/**
 * Whether this host has yet to apply the newest graph. Its resources may then still use the previous graph's claims.
 */
function isBehind(state: ServiceState, host: string): boolean {
  const acted = state.observed.get(host)?.acted ?? 0;
  return acted < (state.graph?.generation ?? Infinity);
}
