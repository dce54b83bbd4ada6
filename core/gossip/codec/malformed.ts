import { fail, type Problem, problem } from "../../base/mod.ts";

/** Throws `GOSSIP_MALFORMED` for bytes that are not a valid protocol message. */
export function malformed(why: string): never {
  fail("GOSSIP_MALFORMED", { what: "Cannot read a gossip message", why });
}

/** Throws `GOSSIP_REFUSED` for a well-formed message that fails decryption or its checksum. */
export function refused(why: string, fix?: string): never {
  fail("GOSSIP_REFUSED", { what: "Cannot accept a gossip message", why, fix });
}

/** Throws `GOSSIP_OTHER_CLUSTER` for a message with the wrong cluster label. */
export function otherCluster(why: string): never {
  fail("GOSSIP_OTHER_CLUSTER", {
    what: "Cannot accept a gossip message",
    why,
    fix: "Give all members of one cluster the same gossip label",
  });
}

/** Throws `GOSSIP_LIMIT` if a size or count from a peer exceeds its limit. */
export function checkBound(value: number, max: number, what: string): void {
  if (value > max) fail("GOSSIP_LIMIT", limit(value, max, what));
}

/** Returns the `GOSSIP_LIMIT` problem without throwing it. */
export function limitProblem(value: number, max: number, what: string): Problem {
  return problem("GOSSIP_LIMIT", limit(value, max, what));
}

function limit(value: number, max: number, what: string): { what: string; why: string } {
  return {
    what: "Cannot accept a gossip message",
    why: `${what} is ${value}, the limit is ${max}`,
  };
}
