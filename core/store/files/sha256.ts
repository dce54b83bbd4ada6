import { createHash } from "node:crypto";

/** Returns the `sha256:…` digest of bytes or UTF-8 text. It is synchronous, so that simulations stay deterministic. */
export function sha256(content: Uint8Array | string): string {
  return `sha256:${createHash("sha256").update(content).digest("hex")}`;
}
