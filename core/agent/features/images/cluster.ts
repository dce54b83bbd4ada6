import type { JsonObject } from "../../../base/mod.ts";
import type { Kernel } from "../../engine/mod.ts";
import { isAway } from "../../runtime/members/liveness.ts";

export function hasPeers({ host, membership }: Kernel): boolean {
  return membership.list().some(({ id, liveness }) => id !== host && liveness !== "left");
}

/** Returns a function that tests whether another host is dead or has left. */
export function awayTest({ host, membership }: Kernel): (other: string) => boolean {
  return (other) => other !== host && isAway(membership.liveness(other));
}

/** Returns the facts of this host's record. */
export function factsOf({ options: { facts, paths } }: Kernel): JsonObject {
  return { ...facts, dataDirectory: paths.data };
}
