import { parseEndpoint } from "../../../../base/mod.ts";
import type { CopyParts } from "../../../../copy/mod.ts";
import type { Kernel } from "../../../engine/mod.ts";
import type { PeerHandlers } from "../../../runtime/members/peers.ts";
import type { SetAsideStore } from "./set_aside_store.ts";
import type { DataDisks } from "./data_disks.ts";
import type { OutgoingMoves } from "./outgoing_moves.ts";
import type { KeptStore } from "./kept_store.ts";

/** The kernel, extended with the parts that manage the data of services. */
export interface DataContext extends Kernel {
  readonly setAsideStore: SetAsideStore;
  readonly keptStore: KeptStore;
  readonly disks: DataDisks;
  readonly outgoing: OutgoingMoves;
  readonly copying: CopyParts;
}

export function isHostDown({ membership }: DataContext, host: string): boolean {
  return ["dead", "left"].includes(membership.liveness(host));
}

/** Returns the client for another host's agent, or `undefined` if the host is down or has no API address. */
export async function livePeer(
  context: DataContext,
  id: string,
): Promise<PeerHandlers | undefined> {
  const api = parseEndpoint((await context.store.host(id).read())?.api ?? "");
  return api === undefined || isHostDown(context, id) ? undefined : context.peers.of({ id, api });
}
