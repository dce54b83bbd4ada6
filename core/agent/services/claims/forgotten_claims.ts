import { formatServiceRef, type ServiceRef, stableJson, toProblem } from "../../../base/mod.ts";
import { type Claims, isDamaged } from "../../../store/mod.ts";
import type { AgentContext } from "../../runtime/context/agent_context.ts";
import {
  instancesOf,
  isRemoved,
  readServiceState,
  type ServiceState,
} from "../state/service_state.ts";

/** Tells whether a service is being changed by this agent: its claims are not yet in a graph then. */
interface Deploying {
  isUnderway(ref: ServiceRef): boolean;
}

/**
 * A claim that no graph has is left alone for so long: its deploy may be under way on another host. Counted from when it was
 * first seen so, for wall clocks jump and differ.
 */
const claimGraceMs = 60_000;

/**
 * Claims that all were those of graphs are looked at again when there are others or graphs have changed, and every so many
 * looks in any case: another host's change may have been told to nobody.
 */
const looksPerReview = 60;

/** Since when (monotonic) each claim has been seen without a graph that has it. */
type ForgottenClaims = Map<string, number>;

/** What is kept between looks at the claims. */
export interface ClaimReview {
  readonly forgotten: ForgottenClaims;
  /** The claims when all of them were those of graphs. */
  placed?: string;
  looks: number;
}

/** Looks at the claims where there are others than those that were looked at before. */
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

/** Frees those of this host's claims that their holders' graphs have not had for a while; `forgotten` is kept between calls. */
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

/** Reads a service; nothing where its documents are damaged: what it claims stays, and what others claim is looked at all the same. */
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

/** Whether the graph has the claim on this host: it is its holder's as long as that is so. */
function isPlaced(state: ServiceState, host: string, claim: string): boolean {
  return state.instances.some((each) =>
    each.host === host && !(each.want === "absent" && isRemoved(state, each)) &&
    each.claims.some(({ kind, key }) => `${kind}/${key}` === claim)
  );
}

/**
 * Whether this host has not acted on the newest graph yet: what it has made for the service may use what the graph before
 * gave it.
 */
function isBehind(state: ServiceState, host: string): boolean {
  const acted = state.observed.get(host)?.acted ?? 0;
  return acted < (state.graph?.generation ?? Infinity);
}
