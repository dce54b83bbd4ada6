import type { IncomingMessage, ServerResponse } from "node:http";
import https from "node:https";
import type { AddressInfo, Socket } from "node:net";
import { type Duplex, Readable } from "node:stream";
import type { TLSSocket } from "node:tls";
import { fail, problem, slotToEvict } from "../../base/mod.ts";
import type { Endpoint, Logger } from "../../ports/mod.ts";
import { keepAlive } from "./keepalive.ts";
import { peerOf, type TlsPeer } from "./peer.ts";
import { isUpgraded, registerUpgradable } from "./upgrade.ts";

export type { TlsPeer } from "./peer.ts";

/** A certificate, its private key and the trusted CA, all in PEM. */
export interface TlsCredentials {
  readonly certificate: string;
  readonly privateKey: string;
  readonly authority: string;
  /** Additional trusted CA certificates. */
  readonly others?: readonly string[];
}

export interface TlsServerOptions {
  readonly at: Endpoint;
  readonly credentials: TlsCredentials;
  /** Handles a request. Must not reject. */
  readonly handle: (request: Request, peer: TlsPeer) => Promise<Response>;
  /** Called for failed handshakes, at most `reportsMax` times per `reportWindowMs`. */
  readonly onRefused?: (from: Endpoint, why: string) => void;
  readonly logger: Logger;
}

export interface TlsServer {
  /** The bound address, with the actual port even if port 0 was requested. */
  readonly local: Endpoint;
  /** Uses new credentials for future connections. Open connections are not affected. */
  renew(credentials: TlsCredentials): void;
  /** Closes each authenticated connection whose peer no longer passes the check. */
  recheck(isGood: (peer: TlsPeer) => boolean): void;
  /** Stops listening and closes all connections. */
  close(): Promise<void>;
}

/** The maximum number of concurrent connections. Further connections are closed immediately. */
const connectionsMax = 512;
/**
 * The maximum number of unauthenticated connections, including those still in the handshake. At the limit, the peer
 * with the most connections loses one. A joining host needs one or two.
 */
const unauthenticatedMax = 64;
/** The timeout for a handshake, and the maximum lifetime of an unauthenticated connection. */
const unauthenticatedMsMax = 20_000;
/** The intervals at which an open connection is checked for the expiry of its certificate. */
const expiryCheckMs = { min: 1_000, max: 60_000 };
/** At most this many failed handshakes are reported per `reportWindowMs`. The rest are only counted. */
const reportsMax = 20;
const reportWindowMs = 10_000;
/** The maximum length of an invalid URL in an error message. */
const addressCharactersShown = 200;

/**
 * Serves HTTPS, and requests a certificate from every client. Throws `API_ADDRESS_TAKEN` if the address cannot be
 * bound.
 */
export async function serveByTls(options: TlsServerOptions): Promise<TlsServer> {
  const { at, credentials, handle } = options;
  const server = https.createServer({
    ...contextOf(credentials),
    requestCert: true,
    rejectUnauthorized: false,
    maxHeaderSize: 16 * 1024,
    headersTimeout: unauthenticatedMsMax,
  }, (message, response) => answer(message, response, handle));
  const guard = new ConnectionGuard(options);
  server.on("connection", (socket: Socket) => guard.opened(socket));
  server.on("secureConnection", (socket: TLSSocket) => guard.secured(socket));
  server.on("tlsClientError", (error: Error, socket: TLSSocket) => guard.refused(error, socket));
  server.on("clientError", (_: Error, socket: Duplex) => socket.destroy());
  server.on("upgrade", (message, socket, head) => upgrade(message, socket, head, handle));
  await listen(server, at);
  const { port } = server.address() as AddressInfo;
  return {
    local: { host: at.host, port },
    renew: (next) => server.setSecureContext(contextOf(next)),
    recheck: (isGood) => guard.recheck(isGood),
    async close() {
      const closed = new Promise<void>((resolve) => server.close(() => resolve()));
      guard.close();
      await closed;
    },
  };
}

function contextOf({ certificate, privateKey, authority, others = [] }: TlsCredentials) {
  return {
    // Include the CA certificate in the chain, so that a joining host can check it against the token's fingerprint.
    cert: `${certificate.trim()}\n${authority}`,
    key: privateKey,
    ca: [authority, ...others],
    minVersion: "TLSv1.3" as const,
  };
}

function listen(server: https.Server, { host, port }: Endpoint): Promise<void> {
  const listening = new Promise<void>((resolve, reject) => {
    server.once("error", reject);
    server.listen(port, host, () => {
      server.off("error", reject);
      server.on("error", () => {}); // ignore a failed accept: the peer will retry
      resolve();
    });
  });
  return listening.catch((error: Error) => {
    fail("API_ADDRESS_TAKEN", {
      what: `Cannot serve the API at ${host}:${port}`,
      why: error.message,
      fix:
        "Check which program uses the port (ss -ltnp), or start the agent with another --address",
    });
  });
}

/** Limits the number of connections, and the number and lifetime of unauthenticated connections. */
class ConnectionGuard {
  readonly #options: TlsServerOptions;
  readonly #open = new Set<Socket | TLSSocket>();
  readonly #unauthenticated = new Map<Socket | TLSSocket, number>();
  /** The open connections that presented a trusted certificate. */
  readonly #authenticated = new Set<TLSSocket>();
  #reports = { sinceMs: 0, told: 0, dropped: 0 };

  constructor(options: TlsServerOptions) {
    this.#options = options;
  }

  /** Registers a new connection before its handshake. */
  opened(socket: Socket): void {
    if (this.#open.size >= connectionsMax || !this.#makeRoom(socket)) {
      socket.destroy();
      return;
    }
    keepAlive(socket);
    this.#add(socket);
    this.#limit(socket);
  }

  /**
   * Returns whether another unauthenticated connection can be accepted. At the limit, may close another one to free a
   * slot.
   */
  #makeRoom({ remoteAddress = "" }: Socket): boolean {
    if (this.#unauthenticated.size < unauthenticatedMax) return true;
    const held = [...this.#unauthenticated.keys()].map((it) =>
      [it, it.remoteAddress ?? ""] as const
    );
    const evicted = slotToEvict(held, remoteAddress);
    if (!evicted) return false;
    clearTimeout(this.#unauthenticated.get(evicted));
    this.#unauthenticated.delete(evicted);
    this.#open.delete(evicted);
    evicted.destroy();
    return true;
  }

  secured(socket: TLSSocket): void {
    // Node passes a different socket object after the handshake, so find the original by its remote address.
    for (const [other, timer] of this.#unauthenticated) {
      if (other.remotePort === socket.remotePort && other.remoteAddress === socket.remoteAddress) {
        clearTimeout(timer);
        this.#unauthenticated.delete(other);
      }
    }
    this.#add(socket);
    if (!socket.authorized) return this.#limit(socket);
    this.#authenticated.add(socket);
    // The clock may jump, and a timer cannot span the life of every certificate.
    const { notAfterMs = Infinity } = peerOf(socket).certificate ?? {};
    let timer: ReturnType<typeof setTimeout>;
    const closeAtExpiry = (): void => {
      const delayMs = Math.min(
        Math.max(notAfterMs - Date.now(), expiryCheckMs.min),
        expiryCheckMs.max,
      );
      timer = setTimeout(
        () => Date.now() > notAfterMs ? socket.destroy() : closeAtExpiry(),
        delayMs,
      );
    };
    closeAtExpiry();
    socket.once("close", () => {
      this.#authenticated.delete(socket);
      clearTimeout(timer);
    });
  }

  refused(error: Error, socket: TLSSocket): void {
    const { onRefused, logger } = this.#options;
    const nowMs = performance.now();
    if (nowMs - this.#reports.sinceMs >= reportWindowMs) {
      const { dropped } = this.#reports;
      if (dropped > 0) logger.log("warning", "More TLS handshakes failed", { count: dropped });
      this.#reports = { sinceMs: nowMs, told: 0, dropped: 0 };
    }
    if (this.#reports.told++ >= reportsMax) this.#reports.dropped++;
    else {
      const from = { host: socket.remoteAddress ?? "", port: socket.remotePort ?? 0 };
      logger.log("warning", "A TLS handshake failed", { peer: from.host, why: error.message });
      onRefused?.(from, error.message);
    }
    socket.destroy();
  }

  recheck(isGood: (peer: TlsPeer) => boolean): void {
    for (const socket of [...this.#authenticated]) if (!isGood(peerOf(socket))) socket.destroy();
  }

  close(): void {
    for (const socket of this.#open) socket.destroy();
    for (const timer of this.#unauthenticated.values()) clearTimeout(timer);
  }

  #add(socket: Socket | TLSSocket): void {
    this.#open.add(socket);
    socket.on("error", () => {}); // a disconnecting peer is not an error
    socket.once("close", () => {
      this.#open.delete(socket);
      clearTimeout(this.#unauthenticated.get(socket));
      this.#unauthenticated.delete(socket);
    });
  }

  #limit(socket: Socket | TLSSocket): void {
    const timer = setTimeout(() => socket.destroy(), unauthenticatedMsMax);
    this.#unauthenticated.set(socket, timer as unknown as number);
  }
}

type Handle = TlsServerOptions["handle"];

async function answer(
  message: IncomingMessage,
  response: ServerResponse,
  handle: Handle,
): Promise<void> {
  const request = requestOf(message, { withBody: true });
  const answered = request
    ? await handle(request, peerOf(message.socket as TLSSocket))
    : unreadable(message);
  response.writeHead(answered.status, Object.fromEntries(answered.headers));
  const reader = answered.body?.getReader();
  // Cancel the body if the client disconnects, so that its producer stops.
  response.on("close", () => reader?.cancel().catch(() => {}));
  try {
    for (;;) {
      const chunk = await reader?.read();
      if (!chunk || chunk.done || response.destroyed) break;
      if (!response.write(chunk.value)) {
        await drained(response);
      }
    }
    response.end();
  } catch {
    response.destroy(); // the client detects the truncated response
  }
}

/** Resolves when the response can accept more data or is closed, and removes its event listeners. */
function drained(response: ServerResponse): Promise<void> {
  return new Promise((resolve) => {
    const done = () => {
      response.off("drain", done).off("close", done);
      resolve();
    };
    response.on("drain", done).on("close", done);
  });
}

async function upgrade(
  message: IncomingMessage,
  socket: Duplex,
  head: Uint8Array,
  handle: Handle,
): Promise<void> {
  const request = requestOf(message, { withBody: false });
  if (request) registerUpgradable(request, { message, socket, head });
  const answered = request
    ? await handle(request, peerOf(socket as TLSSocket))
    : unreadable(message);
  if (request && isUpgraded(request)) return;
  const body = new Uint8Array(await answered.arrayBuffer());
  const lines = [
    `HTTP/1.1 ${answered.status} Refused`,
    "content-type: application/json",
    `content-length: ${body.length}`,
    "connection: close",
  ];
  socket.write(`${lines.join("\r\n")}\r\n\r\n`);
  socket.end(body);
}

/**
 * Converts a Node request to a standard `Request`. Returns `undefined` if that is impossible, as for the path `//` or
 * the method TRACE. Unauthenticated clients can send such requests, so this must not throw.
 */
function requestOf(
  message: IncomingMessage,
  { withBody }: { readonly withBody: boolean },
): Request | undefined {
  const headers = new Headers();
  const method = message.method ?? "GET";
  const hasBody = withBody && method !== "GET" && method !== "HEAD";
  try {
    for (const [name, value] of Object.entries(message.headers)) {
      for (const each of Array.isArray(value) ? value : [value]) {
        if (each !== undefined) headers.append(name, each);
      }
    }
    // Ignore the host name: the API routes only by path.
    const { pathname, search } = new URL(message.url ?? "/", "https://agent");
    const body = hasBody ? Readable.toWeb(message) as unknown as ReadableStream : undefined;
    const init = { method, headers, body, duplex: "half" };
    return new Request(`https://agent${pathname}${search}`, init);
  } catch (error) {
    if (error instanceof TypeError) return undefined;
    throw error;
  }
}

function unreadable({ method, url }: IncomingMessage): Response {
  const found = problem("API_BAD_REQUEST", {
    what: `Cannot ${method} "${url?.slice(0, addressCharactersShown)}": invalid request`,
    fix: "See /v1/openapi.json for all addresses",
  });
  return Response.json({ problems: [found] }, { status: 400 });
}
