/**
 * The source of randomness for all modules. Generate keys only with `bytes`, whose real implementation is
 * cryptographically secure.
 */
export interface Random {
  /** Returns a number in [0, 1). */
  next(): number;
  /** Returns `count` random bytes. */
  bytes(count: number): Uint8Array;
}
