/**
 * Wiring for TLS: the API server for peers and remote users, the clients for peer agents, and the client for joining a
 * cluster. It is loaded on demand.
 */
import type { Agent, HostTrust, JoinClient, Peers } from "../agent/mod.ts";
import {
  attachThrough,
  callerHeader,
  Client,
  type Connection,
  copyThrough,
  ProblemsError,
} from "../api/mod.ts";
import type { ApiServer, Caller } from "../api/server/mod.ts";
import { fail, message, parseEndpoint, ProblemError, suggest } from "../base/mod.ts";
import {
  connectByTls,
  readServerAuthority,
  serveByTls,
  type TlsPeer,
  type TlsServer,
} from "../platform/tls/mod.ts";
import type { Clock, Endpoint, Logger } from "../ports/mod.ts";
import { clusterServerName, hostServerName, identityOf } from "../trust/mod.ts";

/** Timeouts for requests between agents. Planning a large service can take a while. */
const peerTimeouts = {
  connectTimeoutMs: 3_000,
  answerTimeoutMs: 60_000,
  retriesSlowHandshake: false,
};
const joinTimeoutMs = 10_000;

/** How long connections with a revoked certificate stay open. Their new requests are refused in the meantime. */
const revokedGraceMs = 5_000;

export interface TlsApiOptions {
  readonly agent: Agent;
  readonly api: ApiServer;
  readonly trust: HostTrust;
  readonly at: Endpoint;
  readonly clock: Clock;
  readonly logger: Logger;
}

/** Serves the API over mutual TLS, and announces the endpoint to the cluster. */
export async function serveTlsApi(
  { agent, api, trust, at, clock, logger }: TlsApiOptions,
): Promise<{ close(): Promise<void> }> {
  const server = await listenOnPreviousPort(agent, at, (at) =>
    serveByTls({
      at,
      credentials: trust.credentials,
      handle: (request, peer) => api.fetch(request, callerOf(peer, trust, clock.nowMs())),
      onRefused: ({ host }, why) => {
        agent.handlers.trust.audit({
          who: "nobody",
          from: host,
          what: "handshake",
          subject: why.slice(0, 200),
          outcome: "refused",
        });
      },
      logger,
    }));
  const stop = followTrust(trust, server, clock);
  await agent.announce({ api: server.local });
  logger.log("info", "The agent answers by TLS", { ...server.local });
  return {
    async close() {
      stop();
      await server.close();
    },
  };
}

/** If any free port will do, prefers the port that the agent used before it restarted. */
async function listenOnPreviousPort(
  { apiBefore }: Agent,
  at: Endpoint,
  listen: (at: Endpoint) => Promise<TlsServer>,
): Promise<TlsServer> {
  if (at.port !== 0 || apiBefore === undefined) return await listen(at);
  return await listen({ ...at, port: apiBefore.port }).catch(() => listen(at));
}

/**
 * Applies trust changes to the TLS server: installs the newest certificate, and closes revoked connections, whose open
 * streams would otherwise continue. A grace period lets a client that revokes itself receive the response.
 */
function followTrust(trust: HostTrust, server: TlsServer, clock: Clock): () => void {
  let timer: ReturnType<typeof setTimeout> | undefined;
  let accepted = trust.authorities.length;
  // If a CA is removed, all connections are closed, because the server does not record which CA verified each.
  let isOneDropped = false;
  const recheck = () => {
    server.recheck((peer) => !isOneDropped && callerOf(peer, trust, clock.nowMs()).role !== "none");
    isOneDropped = false;
  };
  const stopFollowing = trust.onChange(() => {
    isOneDropped ||= trust.authorities.length < accepted;
    accepted = trust.authorities.length;
    server.renew(trust.credentials);
    clearTimeout(timer);
    timer = setTimeout(recheck, revokedGraceMs);
  });
  return () => {
    stopFollowing();
    clearTimeout(timer);
  };
}

function callerOf({ from, certificate }: TlsPeer, { ring }: HostTrust, nowMs: number): Caller {
  const identity = identityOf(certificate, nowMs, ring.revoked);
  return { ...identity, notBeforeMs: certificate?.notBeforeMs, from: from.host };
}

/** Returns clients for the agents of other hosts. Each peer is authenticated by the name in its certificate. */
export function tlsPeers(trust: HostTrust, cluster: string): Peers {
  return {
    of({ id, api }) {
      const client = (by?: string) =>
        new Client(connectByTls({
          endpoints: [api],
          serverName: hostServerName(cluster, id),
          credentials: trust.credentials,
          socketHeaders: by === undefined ? {} : { [callerHeader]: by },
          ...peerTimeouts,
        }));
      return {
        hostPlan: (request) => firstProblemOnly(client().call("hostPlan", { body: request })),
        attach: (request, terminal) => attachThrough(client(request.by), request, terminal),
        moveStep: async (body) => await firstProblemOnly(client().call("moveStep", { body })),
        purgeData: async (copies) =>
          (await firstProblemOnly(client().call("purgeCopies", { body: { copies: [...copies] } })))
            .purged,
        takeBackup: async (body) => await firstProblemOnly(client().call("takeBackup", { body })),
        copyData: (id, request) => Promise.resolve(copyThrough(client(), id, request)),
        localUsage: (query) => firstProblemOnly(client().call("localUsage", { query })),
        owned: (query) => firstProblemOnly(client().call("owned", { query })),
        unmetRequirements: (requirements) =>
          firstProblemOnly(client().call("unmetRequirements", { body: { requirements } })),
        memoryUsed: () => firstProblemOnly(client().call("memoryUsed", {})),
        upkeep: (body) => firstProblemOnly(client().call("upkeep", { body })),
        ring: async () => (await firstProblemOnly(client().call("ring", {}))).ring,
        offerRing: async (ring) =>
          (await firstProblemOnly(client().call("offerRing", { body: { ring } }))).ring,
      };
    },
  };
}

/** Awaits a peer request and rethrows only its first problem, because each peer request does one thing. */
async function firstProblemOnly<T>(call: Promise<T>): Promise<T> {
  try {
    return await call;
  } catch (error) {
    throw error instanceof ProblemsError ? new ProblemError(error.problems[0]) : error;
  }
}

/**
 * The client for joining a cluster. It first fetches the CA certificate unauthenticated, then connects with the CA that
 * the token pins.
 */
export const joinClient: JoinClient = {
  authorityOf: (at, serverName) =>
    readServerAuthority(at, { serverName, timeoutMs: joinTimeoutMs }),

  ask(at, serverName, authority, request) {
    const client = new Client(connectByTls({
      endpoints: [at],
      serverName,
      credentials: { authority: pemOf(authority) },
      connectTimeoutMs: joinTimeoutMs,
      answerTimeoutMs: 60_000,
    }));
    return client.call("join", { body: request });
  },
};

function pemOf(der: Uint8Array): string {
  const lines = der.toBase64().match(/.{1,64}/g)!;
  return `-----BEGIN CERTIFICATE-----\n${lines.join("\n")}\n-----END CERTIFICATE-----\n`;
}

/** The fields of a context file that a connection needs; see `Context` in `cli/`. */
interface ContextParts {
  readonly cluster: { readonly id: string };
  readonly endpoints: readonly string[];
  readonly certificate: string;
  readonly privateKey: string;
  readonly authority: string;
}

/** Connects to a remote cluster with a context's endpoints and credentials. */
export function connectContext(context: ContextParts): Connection {
  const { cluster, endpoints, certificate, privateKey, authority } = context;
  const places = endpoints.flatMap((text) => parseEndpoint(text) ?? []);
  if (places.length === 0) {
    fail("API_UNREACHABLE", {
      what: "Cannot use the context: it names no address",
      fix: message(
        "Create a new one on a host of the cluster: ",
        suggest("context create NAME", "host"),
      ),
    });
  }
  return connectByTls({
    endpoints: places,
    serverName: clusterServerName(cluster.id),
    credentials: { certificate, privateKey, authority },
  });
}
