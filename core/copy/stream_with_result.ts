/** Wraps a generator for `for await` consumers, and keeps the generator's return value in `end`. */
export class StreamWithResult<End> implements AsyncIterable<Uint8Array> {
  end: End | undefined;
  readonly #parts: AsyncGenerator<Uint8Array, unknown>;

  constructor(parts: AsyncGenerator<Uint8Array, unknown>) {
    this.#parts = parts;
  }

  async *[Symbol.asyncIterator](): AsyncGenerator<Uint8Array> {
    this.end = (yield* this.#parts) as End;
  }
}
