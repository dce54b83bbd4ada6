import type { Socket } from "node:net";

/**
 * The idle time before TCP keepalive probes start. The kernel then sends nine probes, 75 s apart (tcp(7)), which Deno
 * cannot configure. Keepalives also keep NAT mappings open.
 */
const keepAliveMs = 30_000;

/** A WebSocket is pinged at this interval, and closed after `silentPingsMax` consecutive unanswered pings. */
const pingEveryMsDefault = 15_000;
const silentPingsMax = 4;

/** Enables TCP keepalive, so that the kernel closes a connection whose peer has lost power or its network. */
export function keepAlive(socket: Pick<Socket, "setKeepAlive">): void {
  socket.setKeepAlive(true, keepAliveMs);
}

/** The methods that the `ws` library adds to the standard WebSocket. The library ships no types. */
export interface PingedSocket {
  on(event: "message" | "pong" | "close", then: () => void): void;
  ping(): void;
  terminate(): void;
}

/**
 * Closes a WebSocket whose server has not responded for a minute.
 *
 * Only clients do this. On the server, it would kill the command of a user who has suspended `service exec`.
 */
export function closeWhenUnresponsive(
  socket: PingedSocket,
  pingEveryMs = pingEveryMsDefault,
): void {
  // Count pings instead of elapsed time, so that a client that was suspended pings again before it gives up.
  let silentPings = 0;
  const timer = setInterval(() => {
    if (silentPings++ < silentPingsMax) socket.ping();
    else socket.terminate();
  }, pingEveryMs);
  socket.on("message", () => void (silentPings = 0));
  socket.on("pong", () => void (silentPings = 0));
  socket.on("close", () => clearInterval(timer));
}
