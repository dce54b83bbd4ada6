/**
 * The Deno-specific HTTP layer for `api/`: client and server for the agent's Unix socket, per-instance sockets, and the
 * server for browsers.
 */
export { connectToSocket, type SocketConnection, type SocketHelp } from "./connect.ts";
export { InstanceSockets } from "./instance_sockets.ts";
export { serveOnSocket, type SocketServer, upgradeToWebSocket } from "./serve.ts";
export { type BrowserServer, serveBrowsers } from "./serve_browsers.ts";
