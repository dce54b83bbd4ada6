import { type Libc, libc } from "../libc.ts";

// Constants of pidfd_open(2), eventfd(2) and poll(2). They are the same on x86_64 and aarch64.
const pidfdOpen = 434n;
const eventFlags = 0o4000 | 0o2000000; // EFD_NONBLOCK, EFD_CLOEXEC
const pollIn = 0x1;

/**
 * Waits for non-child processes to exit, without periodic checks. A separate thread blocks in poll(2) on their pidfds
 * until all have exited or `close()` is called.
 */
export class ProcessExitWatcher {
  readonly #libc: Libc = libc();
  /** The exit callback of each process, by pidfd. */
  readonly #waiting = new Map<number, () => void>();
  readonly #closed = this.#libc.eventfd(0, eventFlags);
  #isClosed = false;

  /** Registers an exit callback. Returns `false` if no pidfd can be opened, for example on Linux before 5.3. */
  add(pid: number, onEnd: () => void): boolean {
    if (this.#closed < 0) return false; // eventfd failed: too many open files
    const descriptor = Number(this.#libc.syscall(pidfdOpen, BigInt(pid), 0n));
    if (descriptor < 0) return false;
    this.#waiting.set(descriptor, onEnd);
    return true;
  }

  /** Resolves when all registered processes have exited, or after `close()`. */
  async run(): Promise<void> {
    while (this.#waiting.size > 0 && !this.#isClosed) {
      const descriptors = [this.#closed, ...this.#waiting.keys()];
      // Each struct pollfd has a 32-bit fd, 16-bit events and 16-bit revents.
      const polled = new Int16Array(descriptors.length * 4);
      const numbers = new Int32Array(polled.buffer);
      descriptors.forEach((each, index) => {
        numbers[index * 2] = each;
        polled[index * 4 + 2] = pollIn;
      });
      await this.#libc.poll(polled, BigInt(descriptors.length), -1);
      if (this.#isClosed) break;
      const ended = descriptors.filter((_, index) => polled[index * 4 + 3] !== 0);
      for (const each of ended) {
        const onEnd = this.#waiting.get(each);
        this.#waiting.delete(each);
        this.#libc.close(each);
        onEnd?.();
      }
    }
    this.#isClosed = true;
    for (const each of [this.#closed, ...this.#waiting.keys()]) this.#libc.close(each);
    this.#waiting.clear();
  }

  /** Interrupts `run()`. */
  close(): void {
    if (this.#isClosed) return;
    this.#isClosed = true;
    this.#libc.write(this.#closed, new BigUint64Array([1n]), 8n);
  }
}
