import type { CopyParts } from "../../../../copy/mod.ts";
import type { EngineContext } from "../../../engine/engine_context.ts";
import type { Copies } from "./copies.ts";
import type { DataDisks } from "./data_disks.ts";
import type { OutgoingMoves } from "./outgoing_moves.ts";

/** The engine's context, extended with the parts that manage the data of services. */
export interface DataContext extends EngineContext {
  readonly copies: Copies;
  readonly disks: DataDisks;
  readonly outgoing: OutgoingMoves;
  readonly copying: CopyParts;
}
