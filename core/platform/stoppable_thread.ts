/** The part of the Web Locks API that this file uses. Deno's type definitions lack it. */
interface LockManagerLike {
  request(name: string, callback: () => Promise<unknown>): Promise<unknown>;
}

/**
 * Lets `terminate()` interrupt a busy loop in this `node:worker_threads` worker. Deno does this only if the worker
 * holds a Web Lock. A busy loop in a web worker cannot be interrupted at all.
 */
export function makeStoppable(): void {
  const { locks } = navigator as unknown as { locks: LockManagerLike };
  void locks.request(crypto.randomUUID(), () => new Promise(() => {}));
}
