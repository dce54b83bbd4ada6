import { type Edge, hasType } from "../../clout/mod.ts";

const trustedTypes = ["org.khutulun:1.0::Trusted", "org.khutulun:1.0::TrustedWatch"];

/** Whether a relationship uses mutual TLS. */
export function isTrusted(edge: Pick<Edge, "types">): boolean {
  return trustedTypes.some((type) => hasType(edge, type));
}
