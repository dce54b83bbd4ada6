/** The API server. It loads hono and zod, so only the agent should import it. */
export { ApiServer, type ApiServerOptions, bodyBytesMax } from "./app.ts";
export { type Caller, callerOnHost, formatCaller, localCaller } from "./caller.ts";
export type { Attach } from "./log_lines.ts";
export { MeshApp } from "./mesh_app.ts";
export { openApi } from "./openapi.ts";
export type { ReadPage } from "./pages.ts";
