import { formatServiceRef, type ServiceRef } from "../../../base/mod.ts";
import { type Claim, type Instance, slotOf } from "../../../plan/mod.ts";
import type { ClaimHolder } from "../../../store/mod.ts";
import type { AgentContext } from "../../runtime/context/agent_context.ts";
import { instancesOf, type ServiceState } from "../state/service_state.ts";

/**
 * Frees the ports, paths and other resources that instances have claimed. `claim_controllers.ts` frees stale claims.
 */

export interface TakenClaim extends Pick<Claim, "kind" | "key"> {
  readonly host: string;
  readonly holder: ClaimHolder;
  /** Another instance of the service held the claim, and may still use it. */
  readonly isHandedOver?: boolean;
}

/** A claim, with the instance that has or had the claim. */
export interface InstanceClaim {
  readonly claim: Claim;
  readonly holder: { readonly slot: string; readonly epoch: number };
}

/** Returns the claims of the instances on a host, including the claims of tombstones. */
export function claimsOn(instances: readonly Instance[], host: string): InstanceClaim[] {
  return instances.filter((each) => each.host === host).flatMap((each) =>
    each.claims.map((claim) => ({ claim, holder: { slot: slotOf(each), epoch: each.epoch } }))
  );
}

/**
 * Frees the claims in `before` that no instance has any more. Call it when all local instances match the newest graph.
 *
 * Returns false if a newer graph exists or is being deployed, because that graph may need the claims. The claims are
 * listed before the graph is read, so a claim that a concurrent deploy takes over is not freed.
 */
export async function freeReplacedClaims(
  { host, store }: AgentContext,
  { ref, graph, instances }: Pick<ServiceState, "ref" | "graph" | "instances">,
  before: readonly InstanceClaim[],
  isDeploying: (ref: ServiceRef) => boolean,
): Promise<boolean> {
  const kept = claimNames(instances);
  const old = before.filter(({ claim }) => !kept.has(nameOf(host, claim)));
  if (old.length === 0) return true;
  const held = await store.claims(host).list();
  const isNewest = (await store.graph(ref).newest())?.generation === graph?.generation;
  if (!isNewest || isDeploying(ref)) return false;
  for (const { claim: { kind, key }, holder: { slot, epoch } } of old) {
    const attempt = held.find((each) => each.kind === kind && each.key === key)?.holder.attempt;
    if (attempt === undefined) continue;
    await store.claims(host).free(kind, key, { ...ref, instance: slot, epoch, attempt });
  }
  return true;
}

/**
 * Frees the new claims of a failed deploy, unless another attempt has taken them over. A claim that the current graph has goes to its
 * instance in that graph instead, so that the removal of that instance frees the claim.
 */
export async function freeTakenClaims(
  { store }: AgentContext,
  ref: ServiceRef,
  taken: readonly TakenClaim[],
): Promise<void> {
  const instances = instancesOf(await store.graph(ref).newest());
  for (const { host, kind, key, holder, isHandedOver } of taken) {
    const users = instances.filter((each) => claimNames([each]).has(nameOf(host, { kind, key })));
    const user = users.find(({ want }) => want !== "absent") ?? users.at(0);
    if (user === undefined) {
      if (!isHandedOver) await store.claims(host).free(kind, key, holder);
    } else if (slotOf(user) !== holder.instance) {
      const owner = { ...ref, instance: slotOf(user), epoch: user.epoch, at: holder.at };
      await store.claims(host).take(kind, key, owner, { allowsHandover: true });
    }
  }
}

/** Frees the claims of removed instances, unless a graph that was written during the removal needs them again. */
export async function freeRemovedClaims(
  { host, store }: AgentContext,
  ref: ServiceRef,
  removed: readonly Instance[],
): Promise<void> {
  if (removed.every(({ claims }) => claims.length === 0)) return;
  const wanted = instancesOf(await store.graph(ref).newest()).filter(({ want }) =>
    want !== "absent"
  );
  const held = claimNames(wanted);
  for (const { id, slot = id, epoch, claims } of removed) {
    for (const { kind, key } of claims) {
      if (held.has(nameOf(host, { kind, key }))) continue;
      await store.claims(host).free(kind, key, { ...ref, instance: slot, epoch });
    }
  }
}

/** Frees this host's claims for instances that are no longer in any graph. */
export async function freeOrphanedClaims(
  { host, store }: AgentContext,
  { namespace, service }: ServiceRef,
  slots: ReadonlySet<string>,
): Promise<void> {
  if (slots.size === 0) return;
  const claims = store.claims(host);
  for (const { kind, key, holder } of await claims.list()) {
    const isOurs = holder.namespace === namespace && holder.service === service;
    if (isOurs && slots.has(holder.instance)) await claims.free(kind, key, holder);
  }
}

/**
 * Frees the claims on a lost host. Instances that are still placed there keep their claims, in case the host returns.
 */
export async function freeLostClaims(
  { store }: AgentContext,
  host: string,
  services: readonly Pick<ServiceState, "ref" | "instances">[],
): Promise<void> {
  const nameIn = (ref: ServiceRef, { kind, key }: Pick<Claim, "kind" | "key">) =>
    `${formatServiceRef(ref)} ${kind}/${key}`;
  const kept = new Set(
    services.flatMap(({ ref, instances }) =>
      claimsOn(instances.filter(({ want }) => want !== "absent"), host)
        .map(({ claim }) => nameIn(ref, claim))
    ),
  );
  const claims = store.claims(host);
  for (const { kind, key, holder } of await claims.list()) {
    if (!kept.has(nameIn(holder, { kind, key }))) await claims.free(kind, key, holder);
  }
}

export function claimNames(instances: readonly Instance[]): Set<string> {
  return new Set(
    instances.flatMap(({ host, claims }) => claims.map((claim) => nameOf(host, claim))),
  );
}

export function nameOf(host: string, { kind, key }: Pick<Claim, "kind" | "key">): string {
  return `${host} ${kind}/${key}`;
}
