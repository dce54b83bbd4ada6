import type { AgentContext } from "../context/agent_context.ts";
import type { Fence } from "./fence.ts";
import type { Heartbeat } from "./heartbeat.ts";

/** An agent's parts, with those that know whether its host may go on. */
export interface FencingContext extends AgentContext {
  readonly fence: Fence;
  readonly heartbeat: Heartbeat;
}
