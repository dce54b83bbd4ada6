/**
 * Thrown if the input ends too early. `neededBytes` is the minimum total input length with which decoding can continue.
 *
 * A stream reader waits for that many bytes. For a datagram, the error becomes a problem.
 */
export class ShortInput extends Error {
  override readonly name = "ShortInput";

  constructor(readonly neededBytes: number) {
    super(`Needs ${neededBytes} bytes`);
  }
}

/** Reads a buffer sequentially. Returned arrays are views of the buffer, not copies. */
export class ByteReader {
  constructor(readonly bytes: Uint8Array, public position = 0) {}

  /** The number of unread bytes. */
  get left(): number {
    return this.bytes.length - this.position;
  }

  byte(): number {
    if (this.position >= this.bytes.length) throw new ShortInput(this.position + 1);
    return this.bytes[this.position++];
  }

  /** Returns the next byte without consuming it. */
  peek(): number {
    if (this.position >= this.bytes.length) throw new ShortInput(this.position + 1);
    return this.bytes[this.position];
  }

  /** Consumes `expected` if the input continues with it, and returns whether it did. */
  takeIf(expected: Uint8Array): boolean {
    const { bytes, position } = this;
    if (bytes.length - position < expected.length) return false;
    for (let i = 0; i < expected.length; i++) {
      if (bytes[position + i] !== expected[i]) return false;
    }
    this.position += expected.length;
    return true;
  }

  take(count: number): Uint8Array {
    const end = this.position + count;
    if (end > this.bytes.length) throw new ShortInput(end);
    const taken = this.bytes.subarray(this.position, end);
    this.position = end;
    return taken;
  }

  /** Returns a big-endian unsigned number of 1 to 6 bytes. */
  unsigned(bytes: number): number {
    const end = this.position + bytes;
    if (end > this.bytes.length) throw new ShortInput(end);
    let value = 0;
    while (this.position < end) value = value * 256 + this.bytes[this.position++];
    return value;
  }
}
