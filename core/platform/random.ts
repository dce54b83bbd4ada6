import type { Random } from "../ports/mod.ts";

/** `bytes` is cryptographically secure, and `next` is not. */
export const systemRandom: Random = {
  next: () => Math.random(),
  bytes: (count) => crypto.getRandomValues(new Uint8Array(count)),
};
