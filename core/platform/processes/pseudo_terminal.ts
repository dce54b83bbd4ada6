import { fail } from "../../base/mod.ts";
import type { TerminalSize } from "../../ports/mod.ts";
import { type Libc, libc } from "../libc.ts";

const chunkBytes = 32 * 1024;

// Constants of open(2), poll(2) and ioctl_tty(2). They are the same on x86_64 and aarch64.
const openFlags = 0o2 | 0o400 | 0o4000 | 0o2000000; // O_RDWR, O_NOCTTY, O_NONBLOCK, O_CLOEXEC
const eventFlags = 0o4000 | 0o2000000; // EFD_NONBLOCK, EFD_CLOEXEC
const [pollIn, pollOut, pollGone] = [0x1, 0x4, 0x8 | 0x10]; // POLLIN, POLLOUT, POLLERR or POLLHUP
const setLock = 0x40045431n; // TIOCSPTLCK
const getNumber = 0x80045430n; // TIOCGPTN
const setSize = 0x5414n; // TIOCSWINSZ

/** Ctrl-D, the only way to signal end of file on a terminal. */
const endOfInput = 0x04;
const lineEnd = 0x0a;

/**
 * The master side of a new pseudo-terminal (pty(7)). A process opens the slave side at `path`.
 *
 * Uses libc, because Deno has no pty API. Reads and writes wait in poll(2) on a separate thread, together with an
 * eventfd that `hangUp()` signals, because a blocking read(2) could not be cancelled.
 */
export class PseudoTerminal {
  readonly path: string;
  readonly output: ReadableStream<Uint8Array>;
  readonly input: WritableStream<Uint8Array>;
  readonly #libc: Libc;
  readonly #terminal: number;
  readonly #hungUp: number;
  #reading: Promise<void> = Promise.resolve();
  #writing: Promise<void> = Promise.resolve();
  #isHungUp = false;
  #isOpen = true;
  #lastTyped = lineEnd;

  constructor(size: TerminalSize) {
    this.#libc = libc();
    this.#terminal = this.#libc.open(new TextEncoder().encode("/dev/ptmx\0"), openFlags);
    this.#hungUp = this.#libc.eventfd(0, eventFlags);
    const number = new Int32Array(1);
    const isMade = this.#terminal >= 0 && this.#hungUp >= 0 &&
      this.#libc.ioctl(this.#terminal, setLock, new Int32Array(1)) === 0 &&
      this.#libc.ioctl(this.#terminal, getNumber, number) === 0;
    if (!isMade) {
      this.#close();
      fail("PLATFORM_NO_TERMINAL", {
        what: "Cannot open a terminal for the command",
        why: "/dev/ptmx is missing, or all terminals are in use",
        fix: "Mount devpts at /dev/pts, or run the command without a terminal (leave out -t)",
      });
    }
    this.path = `/dev/pts/${number[0]}`;
    this.resize(size);
    this.output = new ReadableStream({
      pull: (controller) => this.#reading = this.#read(controller),
      cancel: async () => {
        this.hangUp();
        await this.#reading.catch(() => {});
        await this.#finish();
      },
    }, { highWaterMark: 0 });
    this.input = new WritableStream({
      write: (bytes) => this.#writing = this.#write(bytes),
      // After an incomplete line, the first Ctrl-D only flushes the line, and a second one signals end of file.
      close: () => {
        const ends = this.#lastTyped === lineEnd ? [endOfInput] : [endOfInput, endOfInput];
        return this.#writing = this.#write(new Uint8Array(ends));
      },
    });
  }

  /** Sets the window size, which sends SIGWINCH to the terminal's foreground processes. */
  resize({ rows, columns }: TerminalSize): void {
    if (this.#isOpen) {
      this.#libc.ioctl(this.#terminal, setSize, new Uint16Array([rows, columns, 0, 0]));
    }
  }

  /**
   * Ends `output` after the buffered data, then closes the terminal, which hangs up the processes that still use it.
   */
  hangUp(): void {
    if (this.#isHungUp || !this.#isOpen) return;
    this.#isHungUp = true;
    this.#libc.write(this.#hungUp, new BigUint64Array([1n]), 8n);
  }

  async #read(controller: ReadableStreamDefaultController<Uint8Array>): Promise<void> {
    const bytes = new Uint8Array(chunkBytes);
    for (;;) {
      const events = await this.#wait(pollIn);
      const count = Number(this.#libc.read(this.#terminal, bytes, BigInt(chunkBytes)));
      if (count > 0) return controller.enqueue(bytes.subarray(0, count));
      if (this.#isHungUp || events & pollGone) break;
    }
    await this.#finish();
    controller.close();
  }

  async #write(bytes: Uint8Array): Promise<void> {
    for (let at = 0; at < bytes.length;) {
      if (this.#isHungUp || !this.#isOpen) return;
      const events = await this.#wait(pollOut);
      if (events & pollGone || this.#isHungUp) return;
      const rest = bytes.slice(at);
      at += Math.max(0, Number(this.#libc.write(this.#terminal, rest, BigInt(rest.length))));
    }
    this.#lastTyped = bytes.at(-1) ?? this.#lastTyped;
  }

  /** Waits until one of the poll events occurs or the terminal is hung up. Returns the terminal's `revents`. */
  async #wait(events: number): Promise<number> {
    const polled = new Int16Array(8); // two struct pollfd, each with a 32-bit fd, 16-bit events and 16-bit revents
    const descriptors = new Int32Array(polled.buffer);
    descriptors[0] = this.#terminal;
    polled[2] = events;
    descriptors[2] = this.#hungUp;
    polled[6] = pollIn;
    await this.#libc.poll(polled, 2n, -1);
    return polled[3];
  }

  async #finish(): Promise<void> {
    this.hangUp();
    await this.#writing.catch(() => {});
    this.#close();
  }

  #close(): void {
    if (!this.#isOpen) return;
    this.#isOpen = false;
    for (const each of [this.#terminal, this.#hungUp]) if (each >= 0) this.#libc.close(each);
  }
}
