import type { CopyParts } from "../../../../copy/mod.ts";
import type { AgentContext } from "../../../runtime/context/agent_context.ts";
import type { Copies } from "./copies.ts";
import type { DataDisks } from "./data_disks.ts";
import type { StaleScriptFolders } from "./stale_script_folders.ts";
import type { OutgoingMoves } from "./outgoing_moves.ts";

/** An agent's parts, with those that have to do with what services have written. */
export interface DataContext extends AgentContext {
  /** What this host has set aside. */
  readonly copies: Copies;
  readonly disks: DataDisks;
  readonly staleFolders: StaleScriptFolders;
  /** What is stopped here while another host copies the last of its data. */
  readonly outgoing: OutgoingMoves;
  /** What copies of directories between hosts are made with. */
  readonly copying: CopyParts;
}
