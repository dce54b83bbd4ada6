/**
 * The language server: exposes the editor features of `tosca/` over the Language Server Protocol 3.17.
 *
 * `serveEditor` tracks open documents, handles requests and publishes diagnostics. Whole files are validated in a
 * worker thread, so requests never wait for validation. All I/O goes through `LspEnvironment`.
 */
export { createCheckHandler } from "./check_thread.ts";
export { encodeMessage, FramingError, readMessages } from "./framing.ts";
export { serveEditor } from "./server.ts";
export type { LspEnvironment, ProfileFiles, StartThread } from "./environment.ts";
