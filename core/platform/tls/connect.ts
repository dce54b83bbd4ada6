import https from "node:https";
import type { IncomingMessage } from "node:http";
import { Readable } from "node:stream";
import { WebSocket as NodeWebSocket } from "ws";
import { fail, type Problem, problem, ProblemError } from "../../base/mod.ts";
import type { Endpoint } from "../../ports/mod.ts";
import { closeWhenUnresponsive, keepAlive, type PingedSocket } from "./keepalive.ts";
import type { TlsCredentials } from "./serve.ts";

/** A TLS client connection to an agent; see `Connection` in `api/`. */
export interface TlsConnection {
  fetch(address: string, init: RequestInit): Promise<Response>;
  openSocket(
    address: string,
    handlers: { readonly message: (data: unknown) => void; readonly close: () => void },
  ): Promise<WebSocket>;
  close(): void;
}

export interface TlsClientOptions {
  /** Endpoints are tried in order. The first reachable endpoint is tried first for later requests. */
  readonly endpoints: readonly Endpoint[];
  /** The name that the server's certificate must have. */
  readonly serverName: string;
  /** The client's credentials. A joining host has only the CA certificate. */
  readonly credentials: Pick<TlsCredentials, "authority"> & Partial<TlsCredentials>;
  /** The timeouts for connecting, and for receiving the response headers. */
  readonly connectTimeoutMs?: number;
  readonly answerTimeoutMs?: number;
  /** True by default. */
  readonly retriesSlowHandshake?: boolean;
  /** Further headers of each WebSocket handshake. */
  readonly socketHeaders?: Readonly<Record<string, string>>;
  /** The interval between WebSocket pings; 15 s by default. */
  readonly pingEveryMs?: number;
}

const connectTimeoutMsDefault = 5_000;

/** If no endpoint answers, those whose port is open are tried again with this multiple of the timeout. */
const slowHandshakeFactor = 6;
const slowHandshake = "SLOW_HANDSHAKE";

/**
 * Returns a TLS client for an agent, which connects on the first request. A request fails with `API_UNREACHABLE`, with
 * `TRUST_WRONG_AUTHORITY` if the server's certificate is not trusted, or with `API_CONNECTION_LOST` if it was already
 * sent.
 */
export function connectByTls(given: TlsClientOptions): TlsConnection {
  const endpoints = [...given.endpoints];
  const options = { ...given, endpoints };
  const sockets = new Set<WebSocket>();
  return {
    fetch: (address, init) => firstOf(options, (at, timed) => request(timed, at, address, init)),
    openSocket: (address, handlers) =>
      firstOf(options, async (at, timed) => {
        const socket = await openSocket(timed, at, address, handlers);
        sockets.add(socket);
        socket.addEventListener("close", () => sockets.delete(socket));
        return socket;
      }),
    close: () => sockets.forEach((socket) => socket.close()),
  };
}

/** A failure before the request was sent, so it is safe to try another endpoint. */
class NotSent extends Error {
  constructor(readonly code: string, message: string) {
    super(message);
  }
}

async function firstOf<T>(
  options: TlsClientOptions & { readonly endpoints: Endpoint[] },
  attempt: (at: Endpoint, options: TlsClientOptions) => Promise<T>,
): Promise<T> {
  const {
    connectTimeoutMs = connectTimeoutMsDefault,
    endpoints,
    retriesSlowHandshake = true,
    serverName,
  } = options;
  const patient = { ...options, connectTimeoutMs: connectTimeoutMs * slowHandshakeFactor };
  const attempts = endpoints.map((at) => ({ at, timed: options }));
  let last: NotSent | undefined;
  for (const { at, timed } of attempts) {
    try {
      const answer = await attempt(at, timed);
      // Move the working endpoint to the front, so that later requests do not wait for hosts that are down.
      if (at !== endpoints[0]) endpoints.unshift(...endpoints.splice(endpoints.indexOf(at), 1));
      return answer;
    } catch (error) {
      if (!(error instanceof NotSent)) throw error;
      if (isOtherAuthority(error.code)) refuseServer(at, serverName, error);
      last = error;
      if (error.code === slowHandshake && retriesSlowHandshake && timed === options) {
        attempts.push({ at, timed: patient });
      }
    }
  }
  const places = endpoints.map(({ host, port }) => `${host}:${port}`).join(", ");
  return fail("API_UNREACHABLE", {
    what: `Cannot reach an agent at ${places || "any address"}`,
    why: last?.message ?? "No address is known",
    fix: last?.code === slowHandshake
      ? "Check the load of this machine and of that host, then try again"
      : "Check that its agent runs, and that no firewall blocks TCP port 7947 (default)",
  });
}

function isOtherAuthority(code: string): boolean {
  return /CERT|VERIFY|ALTNAME|SELF_SIGNED|ISSUER/.test(code);
}

function refuseServer({ host, port }: Endpoint, serverName: string, error: NotSent): never {
  if (/EXPIRED|NOT_YET/.test(error.code)) {
    fail("TRUST_CERTIFICATE_EXPIRED", {
      what: `Cannot trust the agent at ${host}:${port}: its certificate is not valid now`,
      why: error.message,
      fix: "Correct the clocks, then restart that agent: it renews its certificate",
    });
  }
  fail("TRUST_WRONG_AUTHORITY", {
    what: `Cannot trust the agent at ${host}:${port}: it is not "${serverName}"`,
    why: error.message,
    fix: "Check the address. For a context: create a new one on a host of the cluster",
  });
}

function tlsOptions({ serverName, credentials, connectTimeoutMs }: TlsClientOptions, at: Endpoint) {
  const { authority, others = [], certificate, privateKey } = credentials;
  return {
    host: at.host,
    port: at.port,
    servername: serverName,
    ca: [authority, ...others],
    ...(certificate !== undefined && { cert: certificate, key: privateKey }),
    minVersion: "TLSv1.3" as const,
    timeoutMs: connectTimeoutMs ?? connectTimeoutMsDefault,
  };
}

function request(
  options: TlsClientOptions,
  at: Endpoint,
  address: string,
  init: RequestInit,
): Promise<Response> {
  const { timeoutMs, ...tls } = tlsOptions(options, at);
  const { promise, resolve, reject } = Promise.withResolvers<Response>();
  const body = init.body as string | undefined;
  const headers = Object.fromEntries(new Headers(init.headers));
  if (body !== undefined) {
    headers["content-length"] = String(new TextEncoder().encode(body).length);
  }
  const sent = https.request({
    ...tls,
    path: address,
    method: init.method ?? "GET",
    headers,
    agent: false,
  });
  let isConnected = false;
  const startMs = performance.now();
  const timer = setTimeout(() => {
    reject(
      // A late timer means that this process did not run, and could not notice the connection.
      sent.socket?.connecting === false || performance.now() - startMs > 1.2 * timeoutMs
        ? new NotSent(
          slowHandshake,
          `The TLS handshake with ${at.host}:${at.port} did not finish within ${timeoutMs} ms`,
        )
        : new NotSent("ETIMEDOUT", `No connection to ${at.host}:${at.port} within ${timeoutMs} ms`),
    );
    sent.destroy();
  }, timeoutMs);
  sent.on("socket", (socket) =>
    socket.once("secureConnect", () => {
      isConnected = true;
      keepAlive(socket);
      clearTimeout(timer);
    }));
  const { answerTimeoutMs } = options;
  const late = answerTimeoutMs === undefined ? undefined : setTimeout(() => {
    reject(connectionLost(at, `No answer within ${answerTimeoutMs} ms`));
    sent.destroy();
  }, answerTimeoutMs);
  const settled = () => {
    clearTimeout(timer);
    clearTimeout(late);
  };
  const forgetSignal = () => init.signal?.removeEventListener("abort", abort);
  const abort = () => {
    reject(init.signal!.reason);
    sent.destroy();
  };
  init.signal?.addEventListener("abort", abort, { once: true });
  sent.on("response", (message) => {
    settled();
    const response = responseOf(message);
    message.on("close", forgetSignal);
    resolve(response);
  });
  sent.on("error", (error: NodeJS.ErrnoException) => {
    settled();
    forgetSignal();
    reject(
      isConnected ? connectionLost(at, error.message) : new NotSent(
        error.code ?? "",
        error.message || `No agent answers at ${at.host}:${at.port}`,
      ),
    );
  });
  if (init.signal?.aborted) abort();
  else sent.end(body);
  return promise;
}

/** The connection broke after the request was sent, so the server may or may not have executed it. */
function connectionLost({ host, port }: Endpoint, why: string): ProblemError {
  return new ProblemError(problem("API_CONNECTION_LOST", {
    what: `The request was interrupted: lost the connection to the agent at ${host}:${port}`,
    why,
    fix: "Check the log of the agent, then try again: every command can be repeated",
  }));
}

function responseOf(message: IncomingMessage): Response {
  const headers = new Headers();
  for (const [name, value] of Object.entries(message.headers)) {
    headers.set(name, Array.isArray(value) ? value.join(", ") : value ?? "");
  }
  const status = message.statusCode ?? 500;
  const hasBody = status !== 204 && status !== 304;
  const body = hasBody ? Readable.toWeb(message) as unknown as ReadableStream : null;
  return new Response(body, { status, headers });
}

function openSocket(
  options: TlsClientOptions,
  at: Endpoint,
  address: string,
  handlers: { readonly message: (data: unknown) => void; readonly close: () => void },
): Promise<WebSocket> {
  const { timeoutMs, host, port, ...tls } = tlsOptions(options, at);
  const authority = host.includes(":") ? `[${host}]` : host;
  const socket = new NodeWebSocket(`wss://${authority}:${port}${address}`, {
    ...tls,
    headers: options.socketHeaders,
    handshakeTimeout: timeoutMs,
    perMessageDeflate: false,
  }) as unknown as WebSocket & PingedSocket & {
    on(event: "unexpected-response", then: (_: unknown, message: IncomingMessage) => void): void;
    on(event: "error", then: (error: NodeJS.ErrnoException) => void): void;
  };
  const { promise, resolve, reject } = Promise.withResolvers<WebSocket>();
  socket.binaryType = "arraybuffer";
  socket.onmessage = ({ data }) => handlers.message(data);
  socket.onclose = () => handlers.close();
  socket.onopen = () => {
    closeWhenUnresponsive(socket, options.pingEveryMs);
    resolve(socket);
  };
  socket.on("error", ({ code, message }) =>
    // The library's timeout has no code.
    reject(new NotSent(code ?? (message.includes("timed out") ? slowHandshake : ""), message)));
  socket.on("unexpected-response", async (_, message) => {
    const text = await responseOf(message).text();
    reject(errorFromResponse(text, message.statusCode ?? 500));
  });
  return promise;
}

/** Returns the first problem in an error response. */
function errorFromResponse(text: string, status: number): Error {
  try {
    const { problems } = JSON.parse(text) as { problems: readonly Problem[] };
    return new ProblemError(problems[0]);
  } catch {
    return new NotSent("", `The server responded with status ${status}`);
  }
}
