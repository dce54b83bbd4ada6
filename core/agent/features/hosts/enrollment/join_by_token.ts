import {
  fail,
  formatEndpoint,
  message,
  parseEndpoint,
  ProblemError,
  suggest,
} from "../../../../base/mod.ts";
import type { Endpoint } from "../../../../ports/mod.ts";
import {
  clusterServerName,
  fingerprintOf,
  type JoinToken,
  parseRing,
  parseToken,
} from "../../../../trust/mod.ts";
import type { AgentOptions, AgentPorts } from "../../../runtime/context/agent_ports.ts";
import { forgetClusterCommand } from "../../../runtime/context/forget.ts";
import { HostTrust } from "../../security/trust/host_trust.ts";
import { followsLastRotation } from "../../security/trust/outdated_keys.ts";
import { proofPath, proofText } from "../../security/trust/proof.ts";
import type { TrustOwner } from "../../security/trust/credential_files.ts";
import type { JoinAnswer, JoinRequest } from "../../security/trust/views.ts";
import { discardIdentity } from "../identity/discard_identity.ts";
import { checkJoin, type JoinOptions } from "./join.ts";
import { type JoinPorts, openHostStores, type Seeded } from "./seed.ts";

/** The HTTPS client with which a joining host contacts a host of the cluster. */
export interface JoinClient {
  /** Fetches the CA certificate (DER) that a server presents, without verifying it. */
  authorityOf(at: Endpoint, serverName: string): Promise<Uint8Array>;
  /** Sends the join request over TLS, trusting only the given CA. Throws if the request is rejected. */
  ask(
    at: Endpoint,
    serverName: string,
    authority: Uint8Array,
    request: JoinRequest,
  ): Promise<JoinAnswer>;
}

export interface TokenJoin extends Pick<JoinOptions, "address" | "isAddressGiven" | "report"> {
  readonly token: string;
  /** Succeed if the host has already joined. */
  readonly mayBeMember?: boolean;
}

export interface TokenJoined extends Seeded {
  /** The host that accepted the join. Absent if this host was already a member. */
  readonly by?: string;
}

/**
 * Joins a cluster with a token: checks shared storage, authenticates a host of the cluster, and stores the keys that
 * the host returns. A rejected join leaves no files, and an interrupted join can be repeated.
 *
 * A member with outdated keys gets new keys, and keeps its name, instances and data. A quarantined copy of another host
 * becomes a new host.
 */
export async function joinByToken(
  ports: JoinPorts & Pick<AgentPorts, "processes">,
  options: AgentOptions,
  { token: tokenText, address, isAddressGiven, mayBeMember = false, report }: TokenJoin,
  client: JoinClient,
): Promise<TokenJoined> {
  const token = parseToken(tokenText, ports.clock.nowMs());
  const peer = parseEndpoint(token.endpoints[0] ?? "")?.host;
  const join = { address, isAddressGiven, cluster: token.cluster, peer, report };
  const checked = await checkJoin(ports, options, join);
  const { commit, cluster, copyOf, isHalfSeeded, member, store } = checked;
  const identity = { own: options.own, cluster: cluster.id, host: checked.host, address };
  // A member keeps the name with which it joined, even if the machine was renamed.
  const memberIdentity = { ...identity, host: member?.host ?? checked.host };
  const before = isHalfSeeded || copyOf
    ? undefined
    : await openTrustIfIntact(ports, memberIdentity);
  const owner = before ? memberIdentity : identity;
  const { host } = owner;
  const isMember = before?.authority.facts.name === cluster.id;
  const isOutdated = isMember && before.authority.facts.fingerprint !== token.authority &&
    !await followsLastRotation(store, before);
  if (isMember && !isOutdated && mayBeMember) return { host, cluster };
  if (before && !isOutdated) refuseMember(before, options, owner);
  const answer = await withProof(
    ports,
    options.state,
    (proof) =>
      requestJoin(token, client, report, {
        token: token.id,
        secret: token.secret,
        host,
        cluster: cluster.id,
        proof,
        nowMs: ports.clock.nowMs(),
      }),
  );
  if (isHalfSeeded) await HostTrust.remove(ports.files, options);
  const { own } = openHostStores(ports, options);
  if (copyOf) {
    const folders = await discardIdentity({ ports, options, own }, copyOf);
    report?.(`moved the records and data of host "${copyOf.host}" to ${folders.join(" and ")}`);
  }
  if (isOutdated) report?.("replace the outdated keys");
  if (!isOutdated || member === undefined) await commit();
  // The keys are written last, because their presence marks the host as a member.
  await HostTrust.accept(ports, owner, {
    authorityCertificate: answer.authorityCertificate,
    authorityKey: answer.authorityKey,
    ring: parseRing(answer.ring),
  }, before?.sealKey);
  if (copyOf) await own.duplicate.remove();
  return { host, cluster, by: answer.by };
}

/** Returns `undefined` if the CA certificate is lost or damaged. The keys are useless then, so the host may rejoin. */
async function openTrustIfIntact(
  ports: JoinPorts,
  owner: TrustOwner,
): Promise<HostTrust | undefined> {
  try {
    return await HostTrust.open(ports, owner);
  } catch (error) {
    const { code } = error instanceof ProblemError ? error.problem : {};
    if (code !== "TRUST_CERTIFICATE_INVALID") throw error;
  }
}

function refuseMember(
  { authority }: HostTrust,
  { own, config }: AgentOptions,
  { host, cluster }: TrustOwner,
): never {
  const currentCluster = authority.facts.name;
  if (currentCluster === cluster) {
    fail("TRUST_HOST_BELONGS", {
      what: `Cannot join: host "${host}" belongs to this cluster already`,
      why: "It has joined before",
      fix: message("Run its agent: ", suggest("seed")),
    });
  }
  fail("TRUST_HOST_BELONGS", {
    what: `Cannot join: host "${host}" has the keys of another cluster`,
    why:
      `The keys in "${own}/trust" belong to cluster ${currentCluster}; the token belongs to ${cluster}`,
    fix: `To remove this host's membership of that cluster: ${
      forgetClusterCommand({ own, config })
    }`,
  });
}

/** Runs `action` while a temporary file proves that this host can write to the cluster's shared storage. */
async function withProof<T>(
  { random, stateFiles }: Pick<JoinPorts, "random" | "stateFiles">,
  state: string,
  action: (proof: string) => Promise<T>,
): Promise<T> {
  const nonce = random.bytes(16).toHex();
  const path = proofPath(state, nonce)!;
  await stateFiles.writeNew(path, proofText, { mode: 0o644 });
  try {
    return await action(nonce);
  } finally {
    await stateFiles.remove(path).catch(() => {}); // a later cleanup removes a leftover file
  }
}

/** Tries the token's hosts until one responds. Fails at once if a host presents the wrong CA. */
async function requestJoin(
  token: JoinToken,
  client: JoinClient,
  report: TokenJoin["report"],
  request: JoinRequest,
): Promise<JoinAnswer> {
  const serverName = clusterServerName(token.cluster);
  const unreachable: string[] = [];
  for (const text of token.endpoints) {
    const at = parseEndpoint(text);
    if (!at) continue;
    report?.(`request to join at ${formatEndpoint(at)}`);
    let authority: Uint8Array;
    try {
      authority = await client.authorityOf(at, serverName);
    } catch (error) {
      unreachable.push(`${text}: ${(error as Error).message}`);
      continue;
    }
    if (await fingerprintOf(authority) !== token.authority) refuseAuthority(text);
    try {
      return await client.ask(at, serverName, authority, request);
    } catch (error) {
      const isUnreachable = error instanceof ProblemError &&
        error.problem.code === "API_UNREACHABLE";
      if (!isUnreachable) throw error;
      unreachable.push(`${text}: ${error.problem.why ?? error.problem.what}`);
    }
  }
  return fail("API_UNREACHABLE", {
    what: "Cannot join: no host of the cluster responds",
    why: unreachable.join("; ") || "The token lists no hosts",
    fix:
      "Check that its agents run and that no firewall blocks the connection (TCP, by default port 7947); " +
      "if the hosts have new addresses, create a new token",
  });
}

function refuseAuthority(endpoint: string): never {
  fail("TRUST_WRONG_AUTHORITY", {
    what: `Cannot join: the host at ${endpoint} does not belong to the token's cluster`,
    why: "The fingerprint of its certificate authority differs from the one in the token",
    fix:
      "Check that no other machine uses that address; create a new token on a host of the cluster",
  });
}
