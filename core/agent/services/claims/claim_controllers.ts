/** A claim reserves a port, path or other host resource for one instance. These controllers maintain the claims. */

import { formatServiceRef, type ServiceRef, stableJson, toProblem } from "../../../base/mod.ts";
import { type Claims, isDamaged } from "../../../store/mod.ts";
import type { AgentContext } from "../../runtime/context/agent_context.ts";
import {
  type Controller,
  type ControllerTrigger,
  onHeartbeat,
  onStart,
} from "../../runtime/controllers/controller.ts";
import type { ServicesContext } from "../services_context.ts";
import {
  allAlive,
  instancesOf,
  isRemoved,
  readDesiredState,
  type ServiceState,
  withStatuses,
} from "../state/service_state.ts";
import type { Listener } from "./listeners.ts";
import { takeMissingClaims } from "./take_claims.ts";
import { readShares } from "../data/host_shares.ts";

/** Claims and listeners are reviewed every 30 heartbeats, which is one minute. */
const beatsPerReview = 30;
/** The grace period before an unused claim is freed, because another host may still be deploying the claim's service. */
const claimGraceMs = 60_000;
/** Unchanged claims are also checked periodically, because a change notification from another host can be lost. */
const reviewsPerFullCheck = 60;

interface Deployer {
  isUnderway(ref: ServiceRef): boolean;
}

/** Returns the state of a service, or `undefined` if the state is damaged. */
type StateReader = (ref: ServiceRef) => Promise<ServiceState | undefined>;

/**
 * Frees the claims of interrupted deploys, and takes the missing claims of this host's instances. Skips the check if
 * neither the claims nor the graphs have changed.
 */
export function claimReviewController(context: ServicesContext, deployer: Deployer): Controller {
  const staleSinceMs = new Map<string, number>();
  /** The claims as JSON, if the last review found every claim in a graph. */
  let placed: string | undefined;
  let reviews = 0;
  const invalidatePlacements: ControllerTrigger = () =>
    context.bus.listen(({ kind }) => {
      if (kind === "graph" || kind === "observed") placed = undefined;
    });
  return {
    name: "claims",
    action: "review the claims",
    triggers: [onHeartbeat(context.heartbeat, beatsPerReview), invalidatePlacements],
    retryDelay: { beats: beatsPerReview },
    async reconcile() {
      const claims = await context.store.claims(context.host).list();
      const text = stableJson(claims);
      if (placed === text && ++reviews % reviewsPerFullCheck !== 0) return;
      const stateOf = cachedStateReader(context);
      const areAllPlaced = await freeStaleClaims(context, deployer, {
        claims,
        stateOf,
        staleSinceMs,
      });
      for (const ref of await context.own.ledger.services()) {
        const state = await stateOf(ref);
        if (state) await takeMissingClaims(context, state, claims);
      }
      placed = areAllPlaced ? text : undefined;
    },
  };
}

/** Returns this host's listening sockets that have no claim. */
export async function unclaimedListeners(
  { host, listeners, store }: Pick<ServicesContext, "host" | "listeners" | "store">,
): Promise<Listener[]> {
  const claims = await store.claims(host).list();
  return await listeners.find(new Set(claims.map(({ kind, key }) => `${kind}/${key}`)));
}

/** Publishes the sockets that other programs listen on, so that placement avoids their ports, and the host's shares. */
export function listenersController(
  context: ServicesContext,
): Controller {
  const { files, heartbeat, host, store } = context;
  const keys = (all: readonly { readonly key: string }[]) => all.map(({ key }) => key).join();
  return {
    name: "listeners",
    action: "publish the listening sockets",
    triggers: [onStart, onHeartbeat(heartbeat, beatsPerReview)],
    retryDelay: { beats: beatsPerReview },
    async reconcile() {
      const listeners = await unclaimedListeners(context);
      const shares = await readShares(files);
      const before = await store.listeners(host).read();
      if (
        keys(before?.listeners ?? []) === keys(listeners) &&
        stableJson(before?.shares ?? []) === stableJson(shares)
      ) return;
      await store.listeners(host).write({ listeners, ...(shares.length > 0 && { shares }) });
    },
  };
}

/** Frees the claims that have been in no graph for the grace period. Returns true if all claims are in graphs. */
async function freeStaleClaims(
  context: AgentContext,
  deployer: Deployer,
  { claims, stateOf, staleSinceMs }: {
    readonly claims: Awaited<ReturnType<Claims["list"]>>;
    readonly stateOf: StateReader;
    readonly staleSinceMs: Map<string, number>;
  },
): Promise<boolean> {
  const { store, own, host, clock } = context;
  let areAllPlaced = true;
  const before = new Map(staleSinceMs);
  staleSinceMs.clear();
  for (const { kind, key, holder } of claims) {
    const ref: ServiceRef = { namespace: holder.namespace, service: holder.service };
    const claim = `${kind}/${key}`;
    if (deployer.isUnderway(ref)) {
      areAllPlaced = false;
      continue;
    }
    const name = formatServiceRef(ref);
    const state = await stateOf(ref);
    if (state && isPlaced(state, host, claim)) continue;
    areAllPlaced = false;
    if (state === undefined) continue;
    const isUsed = [...(await own.ledger.of(ref)).values()].some((owned) => owned.length > 0);
    if (isUsed && isBehind(state, host)) continue;
    const id = `${claim} ${name} ${holder.instance} ${holder.epoch} ${holder.attempt}`;
    const since = before.get(id) ?? clock.monotonicMs();
    staleSinceMs.set(id, since);
    if (clock.monotonicMs() - since < claimGraceMs) continue;
    const graph = await store.graph(ref).newest();
    const latest = { ...state, graph, instances: instancesOf(graph) };
    if (isPlaced(latest, host, claim) || (isUsed && isBehind(latest, host))) continue;
    await store.claims(host).free(kind, key, holder);
    staleSinceMs.delete(id);
  }
  return areAllPlaced;
}

/** Reads each service once per review. */
function cachedStateReader(context: AgentContext): StateReader {
  const states = new Map<string, ServiceState | undefined>();
  return async (ref) => {
    const name = formatServiceRef(ref);
    if (!states.has(name)) states.set(name, await readUnlessDamaged(context, ref));
    return states.get(name);
  };
}

/** Reads only this host's status. Returns `undefined` for a damaged service, so that its claims stay and other services are still checked. */
async function readUnlessDamaged(
  context: AgentContext,
  ref: ServiceRef,
): Promise<ServiceState | undefined> {
  try {
    const { host, store } = context;
    return await withStatuses(store, await readDesiredState(store, ref, allAlive), [host]);
  } catch (error) {
    if (!isDamaged(error)) throw error;
    const { what, why } = toProblem(error, "read a service");
    context.logger.log("warning", what, { ...ref, why });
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
