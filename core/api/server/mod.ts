/**
 * The serving side of the API. It loads hono and zod: only an agent should.
 */
export { ApiServer, type ApiServerOptions, bodyBytesMax } from "./app.ts";
export { type Caller, callerOnHost, formatCaller, localCaller } from "./caller.ts";
export type { Attach } from "./log_lines.ts";
export { MeshApp } from "./mesh_app.ts";
export { openApi } from "./openapi.ts";
export type { ReadPage } from "./pages.ts";
