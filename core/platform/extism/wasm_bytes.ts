/**
 * A reader for the parts of the WebAssembly binary format that `guardModule` needs (core specification, chapter 5).
 *
 * Reading past the end of the current section throws `MalformedWasm`.
 */
export class WasmReader {
  #at: number;

  constructor(readonly bytes: Uint8Array, start = 0, readonly end: number = bytes.length) {
    this.#at = start;
  }

  get at(): number {
    return this.#at;
  }

  get isAtEnd(): boolean {
    return this.#at >= this.end;
  }

  byte(): number {
    if (this.#at >= this.end) throw new MalformedWasm("it is truncated");
    return this.bytes[this.#at++];
  }

  /** Reads an unsigned LEB128 number of at most 32 bits. */
  u32(): number {
    let value = 0;
    for (let shift = 0; shift < 35; shift += 7) {
      const byte = this.byte();
      value += (byte & 0x7f) * 2 ** shift;
      if ((byte & 0x80) === 0) {
        if (value > 0xffff_ffff) break;
        return value;
      }
    }
    throw new MalformedWasm("a number is longer than 32 bits");
  }

  /** Reads a signed LEB128 number of at most 32 bits. */
  i32(): number {
    let value = 0;
    for (let shift = 0; shift < 35; shift += 7) {
      const byte = this.byte();
      value |= (byte & 0x7f) << shift;
      if (byte < 0x80) return shift < 25 && byte & 0x40 ? value | (-1 << (shift + 7)) : value;
    }
    throw new MalformedWasm("a number is longer than 32 bits");
  }

  /** Skips a signed LEB128 number of at most 33 bits. */
  skipS33(): void {
    for (let count = 0; count < 5; count++) if ((this.byte() & 0x80) === 0) return;
    throw new MalformedWasm("a number is longer than 33 bits");
  }

  take(length: number): Uint8Array {
    if (length > this.end - this.#at) {
      throw new MalformedWasm("a length exceeds the end of its section");
    }
    const taken = this.bytes.subarray(this.#at, this.#at + length);
    this.#at += length;
    return taken;
  }

  name(): string {
    return new TextDecoder("utf-8", { fatal: true }).decode(this.take(this.u32()));
  }
}

/** Thrown for bytes that are not a valid WebAssembly binary. */
export class MalformedWasm extends Error {
  override readonly name = "MalformedWasm";
}

/** Encodes a number as unsigned LEB128. */
export function encodeU32(value: number): number[] {
  const bytes: number[] = [];
  let rest = value;
  do {
    const low = rest % 128;
    rest = Math.floor(rest / 128);
    bytes.push(rest > 0 ? low | 0x80 : low);
  } while (rest > 0);
  return bytes;
}

/** Encodes a number as signed LEB128. */
export function encodeI32(value: number): number[] {
  const bytes: number[] = [];
  for (let rest = value;; rest >>= 7) {
    const low = rest & 0x7f;
    const isLast = rest >> 7 === (low & 0x40 ? -1 : 0);
    bytes.push(isLast ? low : low | 0x80);
    if (isLast) return bytes;
  }
}

/** Encodes a WebAssembly name: the length in bytes, then the UTF-8 bytes. */
export function encodeName(name: string): number[] {
  const bytes = new TextEncoder().encode(name);
  return [...encodeU32(bytes.length), ...bytes];
}

export function concatBytes(parts: readonly (Uint8Array | readonly number[])[]): Uint8Array {
  const total = parts.reduce((sum, part) => sum + part.length, 0);
  const joined = new Uint8Array(total);
  let at = 0;
  for (const part of parts) {
    joined.set(part, at);
    at += part.length;
  }
  return joined;
}
