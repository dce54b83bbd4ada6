import { formatServiceRef, type ServiceRef } from "../../../base/mod.ts";
import type { Claim, Instance } from "../../../plan/mod.ts";
import type { ClaimHolder } from "../../../store/mod.ts";
import type { AgentContext } from "../../runtime/context/agent_context.ts";
import { instancesOf, type ServiceState } from "../state/service_state.ts";

/**
 * All that frees ports, paths and whatever else instances have claimed on a host, a function for each reason. A claim whose
 * holder no graph knows is freed by `forgotten_claims.ts`.
 */

/** A new claim: before this deploy, no instance had it. */
export interface TakenClaim extends Pick<Claim, "kind" | "key"> {
  readonly host: string;
  readonly holder: ClaimHolder;
}

/** A claim that an instance of a service had on this host. */
export interface OldClaim {
  readonly claim: Claim;
  readonly holder: Pick<Instance, "id" | "epoch">;
}

/** Returns the claims of a service's instances on a host, those of its tombstones among them. */
export function claimsOn(instances: readonly Instance[], host: string): OldClaim[] {
  return instances.filter((each) => each.host === host).flatMap(({ id, epoch, claims }) =>
    claims.map((claim) => ({ claim, holder: { id, epoch } }))
  );
}

/**
 * Frees what the service's instances on this host had claimed (`before`) and no longer have, once all of them are as its
 * newest graph wants them: an instance that got another port has let go of the one before. Returns whether that was done;
 * where a newer graph is there or on its way it is not, for that may want them again. One that is made on another host
 * meanwhile takes over what it wants again, and what is freed is what was there before the newest graph was read.
 */
export async function freeReplacedClaims(
  { host, store }: AgentContext,
  { ref, graph, instances }: Pick<ServiceState, "ref" | "graph" | "instances">,
  before: readonly OldClaim[],
  isDeploying: (ref: ServiceRef) => boolean,
): Promise<boolean> {
  const kept = claimNames(instances);
  const old = before.filter(({ claim }) => !kept.has(nameOf(host, claim)));
  if (old.length === 0) return true;
  const held = await store.claims(host).list();
  const isNewest = (await store.graph(ref).newest())?.generation === graph?.generation;
  if (!isNewest || isDeploying(ref)) return false;
  for (const { claim: { kind, key }, holder: { id, epoch } } of old) {
    const attempt = held.find((each) => each.kind === kind && each.key === key)?.holder.attempt;
    if (attempt === undefined) continue;
    await store.claims(host).free(kind, key, { ...ref, instance: id, epoch, attempt });
  }
  return true;
}

/** Frees claims that the current graph does not have, and no other attempt has taken over. */
export async function freeTakenClaims(
  { store }: AgentContext,
  ref: ServiceRef,
  taken: readonly TakenClaim[],
): Promise<void> {
  const placed = claimNames(instancesOf(await store.graph(ref).newest()));
  for (const { host, kind, key, holder } of taken) {
    if (placed.has(nameOf(host, { kind, key }))) continue;
    await store.claims(host).free(kind, key, holder);
  }
}

/**
 * Frees what removed instances had on this host, but for what a graph wants here again that was written while they were being
 * removed.
 */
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
  for (const { id, epoch, claims } of removed) {
    for (const { kind, key } of claims) {
      if (held.has(nameOf(host, { kind, key }))) continue;
      await store.claims(host).free(kind, key, { ...ref, instance: id, epoch });
    }
  }
}

/** Frees what instances of a service had on this host that no graph knows any more. */
export async function freeOrphanedClaims(
  { host, store }: AgentContext,
  { namespace, service }: ServiceRef,
  instances: ReadonlySet<string>,
): Promise<void> {
  if (instances.size === 0) return;
  const claims = store.claims(host);
  for (const { kind, key, holder } of await claims.list()) {
    const isOurs = holder.namespace === namespace && holder.service === service;
    if (isOurs && instances.has(holder.instance)) await claims.free(kind, key, holder);
  }
}

/**
 * Frees the claims on a host that is given up: nothing there holds anything any more. What no other host takes keeps its
 * own: should the host return after all, it is started there again.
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

/** Returns the claims of instances, each with its host. */
export function claimNames(instances: readonly Instance[]): Set<string> {
  return new Set(
    instances.flatMap(({ host, claims }) => claims.map((claim) => nameOf(host, claim))),
  );
}

/** Names a claim among those of all hosts. */
export function nameOf(host: string, { kind, key }: Pick<Claim, "kind" | "key">): string {
  return `${host} ${kind}/${key}`;
}
