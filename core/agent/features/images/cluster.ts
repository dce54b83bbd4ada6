import type { Kernel } from "../../engine/mod.ts";
import { isAway } from "../../runtime/members/liveness.ts";

export function hasPeers({ host, membership }: Kernel): boolean {
  return membership.list().some(({ id, liveness }) => id !== host && liveness !== "left");
}

/** Returns a function that tests whether another host is dead or has left. */
export function awayTest({ host, membership }: Kernel): (other: string) => boolean {
  return (other) => other !== host && isAway(membership.liveness(other));
}

export function architectureOf({ options }: Kernel): string {
  return String(options.facts.architecture ?? "");
}
