import type { CopyParts } from "../../../../copy/mod.ts";
import type { EngineContext } from "../../../engine/engine_context.ts";
import type { Copies } from "./copies.ts";
import type { DataDisks } from "./data_disks.ts";
import type { OutgoingMoves } from "./outgoing_moves.ts";

/** An agent's parts, with those that have to do with what services have written. */
export interface DataContext extends EngineContext {
  /** What this host has set aside. */
  readonly copies: Copies;
  readonly disks: DataDisks;
  /** What is stopped here while another host copies the last of its data. */
  readonly outgoing: OutgoingMoves;
  /** What copies of directories between hosts are made with. */
  readonly copying: CopyParts;
}
