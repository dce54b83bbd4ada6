import type { Store } from "../../../store/mod.ts";
import type { HostLoads } from "./host_loads.ts";
import type { Membership } from "./membership.ts";
import type { Peers } from "./peers.ts";

/** The dependencies for finding and calling other hosts. */
export interface MembersContext {
  /** The host's own id. */
  readonly host: string;
  readonly store: Store;
  readonly membership: Membership;
  readonly peers: Peers;
  readonly loads: HostLoads;
}
