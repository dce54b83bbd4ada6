/**
 * Detects hosts that have missed a rotation of the CA, as after a return to a snapshot. Such a host is suspect, because
 * it writes heartbeats but cannot connect. The encryption certificate that each host publishes shows its CA.
 */
import { message, suggest } from "../../../../base/mod.ts";
import type { Store } from "../../../../store/mod.ts";
import type { Authority } from "../../../../trust/mod.ts";
import type { AgentContext } from "../../../runtime/context/agent_context.ts";
import { failed } from "../../../services/overview/finding.ts";
import type { DoctorFinding } from "../../../services/overview/views.ts";
import type { HostTrust } from "./host_trust.ts";

/** Whether a host has taken part in the last rotation. Returns `undefined` if shared storage records no rotation. */
export async function followsLastRotation(
  store: Pick<Store, "maintenance">,
  { authorities }: HostTrust,
): Promise<boolean | undefined> {
  const rotation = (await store.maintenance.rotation().newest())?.spec;
  if (rotation === undefined) return undefined;
  // Every host must answer before a rotation starts, so only a finished rotation can have been missed.
  return rotation.stage !== "done" || authorities[0].facts.fingerprint === rotation.fingerprint;
}

/** Whether a host has published a certificate that none of the CAs has signed. */
export async function usesOtherAuthority(
  { clock, store }: Pick<AgentContext, "clock" | "store">,
  authorities: readonly Authority[],
  host: string,
): Promise<boolean> {
  const seal = await store.sealOf(host).read();
  if (seal === undefined) return false;
  const checks = authorities.map((each) => each.verify(seal.certificate, clock.nowMs()));
  return await Promise.any(checks).then(() => false, () => true);
}

/** Returns the hosts with outdated keys: either this host, or suspect hosts. */
export async function findOutdatedHosts(
  context: AgentContext,
  trust: HostTrust | undefined,
): Promise<string[]> {
  const { host, membership, store } = context;
  const suspects = membership.list().filter(({ liveness }) => liveness === "suspect");
  if (trust === undefined || suspects.length === 0) return [];
  // The record alone proves nothing, because a restored state may be older than the last rotation.
  const isBehind = await followsLastRotation(store, trust) === false;
  const differing: string[] = [];
  for (const { id } of suspects) {
    const authorities = isBehind ? [trust.authority] : trust.authorities;
    if (await usesOtherAuthority(context, authorities, id)) differing.push(id);
  }
  return isBehind && differing.length > 0 ? [host] : differing;
}

export function outdatedKeysFinding(host: string): DoctorFinding {
  return failed(
    "authority",
    `Host "${host}" has outdated keys: the cluster has replaced its certificate authority, and rejects the host`,
    message(
      "Create a token on another host (",
      suggest("cluster token create", "host"),
      `), then run on "${host}": `,
      suggest("join TOKEN", "host"),
    ),
  );
}
