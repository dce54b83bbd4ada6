/**
 * Throws if an invariant is violated. A violated invariant is a bug, never bad input. The message states the invariant.
 */
export function assert(condition: unknown, invariant: string): asserts condition {
  if (!condition) throw new InvariantError(invariant);
}

export class InvariantError extends Error {
  override readonly name = "InvariantError";
}

/** Exhaustiveness check: throws in a branch that the types rule out. */
export function unreachable(value: never, what: string): never {
  throw new InvariantError(`${what} is one of the cases handled, found ${JSON.stringify(value)}`);
}
