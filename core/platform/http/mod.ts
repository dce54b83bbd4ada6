/**
 * The Deno-specific HTTP layer for `api/`: client and server for the agent's Unix socket, per-instance sockets, and the
 * server for browsers. It also selects the certificate authorities that HTTPS clients trust.
 */
export { connectToSocket, type SocketConnection, type SocketHelp } from "./connect.ts";
export { InstanceSockets } from "./instance_sockets.ts";
export { trustMachineAuthorities } from "./machine_authorities.ts";
export { serveOnSocket, type SocketServer, upgradeToWebSocket } from "./serve.ts";
export { type BrowserServer, serveBrowsers } from "./serve_browsers.ts";
