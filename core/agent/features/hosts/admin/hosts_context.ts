import type { DeployContext } from "../../../engine/deploy/deploy_context.ts";
import type { FencingContext } from "../../../runtime/fencing/fencing_context.ts";

/** An agent's parts, with those that placing services elsewhere needs. */
export interface HostsContext extends DeployContext, FencingContext {}
