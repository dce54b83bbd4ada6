import type { PackagesContext } from "../packages/packages_context.ts";
import type { SnapshotMaker } from "./snapshots.ts";

/** An agent's parts, with what makes a snapshot of a service. */
export interface ItemsContext extends PackagesContext {
  readonly snapshots: SnapshotMaker;
}
