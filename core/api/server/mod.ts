/** The API server. It loads hono and zod, so only the agent should import it. */
export { ApiServer, type ApiServerOptions } from "./app.ts";
export { type Caller, callerOnHost, localCaller } from "./caller.ts";
export { MeshApp } from "./mesh_app.ts";
export type { ReadPage } from "./pages.ts";
export { refuseRequests } from "./refuse_requests.ts";
export { openApi } from "./openapi.ts";
