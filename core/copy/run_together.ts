/** Aborts the running work with a reason. */
export type Stop = (why: unknown) => void;

/**
 * Awaits two concurrent tasks. If one fails, stops the other and waits for it too, so that no writes happen after the
 * rejection.
 */
export async function runTogether<A, B>(
  stop: Stop,
  one: Promise<A>,
  other: Promise<B>,
): Promise<[A, B]> {
  const failures: unknown[] = [];
  const watch = (error: unknown) => {
    if (failures.push(error) === 1) stop(error);
  };
  one.catch(watch);
  other.catch(watch);
  const [first, second] = await Promise.allSettled([one, other]);
  if (first.status === "fulfilled" && second.status === "fulfilled") {
    return [first.value, second.value];
  }
  throw failures[0];
}
