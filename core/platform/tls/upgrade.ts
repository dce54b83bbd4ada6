import type { IncomingMessage } from "node:http";
import type { Duplex } from "node:stream";
import { WebSocketServer } from "ws";

/** The method that the `ws` library adds to the standard WebSocket. The library ships no types. */
interface NodeWebSocket extends WebSocket {
  emit(event: "open"): void;
}

/** The maximum size of a WebSocket message. `exec` sends one message for each read from a pipe. */
const messageBytesMax = 16 * 1024 * 1024;

const server = new WebSocketServer({
  noServer: true,
  maxPayload: messageBytesMax,
  perMessageDeflate: false,
});

interface Upgradable {
  readonly message: IncomingMessage;
  readonly socket: Duplex;
  readonly head: Uint8Array;
}

const upgradable = new WeakMap<Request, Upgradable>();

/** Stores the Node request and socket behind a `Request`, so that it can be upgraded to a WebSocket. */
export function registerUpgradable(request: Request, parts: Upgradable): void {
  upgradable.set(request, parts);
}

/** Whether the request was upgraded to a WebSocket, in which case no HTTP response must be written. */
export function isUpgraded(request: Request): boolean {
  return !upgradable.has(request);
}

/** Upgrades a request from the TLS server to a WebSocket. Returns `undefined` for a request from another server. */
export function upgradeTlsRequest(
  request: Request,
): { readonly socket: WebSocket; readonly response: Response } | undefined {
  const parts = upgradable.get(request);
  if (!parts) return undefined;
  upgradable.delete(request);
  let socket: NodeWebSocket | undefined;
  server.handleUpgrade(parts.message, parts.socket, parts.head, (created: NodeWebSocket) => {
    socket = created;
  });
  // If the WebSocket handshake is invalid, the library rejects it and creates no socket.
  if (!socket) throw new Error("The request is not a WebSocket handshake");
  const opened = socket;
  queueMicrotask(() => opened.emit("open")); // the library emits no open event for a server-side socket
  return { socket, response: new Response(null) };
}
