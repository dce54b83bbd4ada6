import { fail } from "../../../base/mod.ts";
import type { StateMove } from "../../../store/mod.ts";
import type { AgentContext } from "../../runtime/context/agent_context.ts";
import type { AgentPorts } from "../../runtime/context/agent_ports.ts";

export interface MoveContext extends AgentContext {
  readonly moves: StateMove;
  /** The ports without the write gate. */
  readonly ungated: AgentPorts;
}

export function refuseMove(to: string, why: string, fix?: string): never {
  fail("STATE_MOVE_FAILED", { what: `Cannot move the state to "${to}"`, why, fix });
}
