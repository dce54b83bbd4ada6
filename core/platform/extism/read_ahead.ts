import type { CalledFunction } from "./worker_messages.ts";

/** The maximum number of items to prefetch at once. Each result can be a file of 1 MiB. */
const itemsMax = 64;

/**
 * Prefetching stops after this many unused results, because the guest then reads in another order or reads only a few
 * items.
 */
const unusedMax = 4 * itemsMax;

const reading: ReadonlySet<string> = new Set(["read_file", "list_dir"]);

/**
 * Prefetches file reads. A guest that reads a file for one item usually reads the corresponding file for the following
 * items, so these are requested in the same round trip. Any host call other than a read clears the cache, because later
 * reads must see its effects.
 */
export class ReadAhead {
  readonly #request: ArrayBuffer;
  readonly #answers = new Map<string, Uint8Array>();
  #names: readonly string[] | undefined;
  #unused = 0;

  /** `request` is the guest's input, which lists the items. */
  constructor(request: ArrayBuffer) {
    this.#request = request;
  }

  /** Removes and returns the prefetched result of a call, if there is one. */
  take(called: CalledFunction): Uint8Array | undefined {
    if (!reading.has(called.name)) this.#answers.clear();
    if (this.#answers.size === 0) return undefined;
    const key = keyOf(called);
    const answer = this.#answers.get(key);
    if (this.#answers.delete(key)) this.#unused--;
    return answer;
  }

  /** Returns the same read for each of the following items, or an empty list if the read does not refer to an item. */
  next({ name, input }: CalledFunction): CalledFunction[] {
    if (!reading.has(name) || this.#unused >= unusedMax) return [];
    const text = new TextDecoder().decode(input);
    // Do not prefetch digests: hashing large files concurrently is slower.
    if (text.includes('"digestOnly"')) return [];
    this.#names ??= namesIn(this.#request);
    const index = this.#names.findIndex((each) =>
      [".", "/", '"'].some((end) => text.includes(`/${each}${end}`))
    );
    if (index < 0) return [];
    const others = this.#names.slice(index + 1, index + 1 + itemsMax);
    this.#unused += others.length;
    const own = `/${this.#names[index]}`;
    return others.map((each) => ({
      name,
      input: new TextEncoder().encode(text.replaceAll(own, `/${each}`)),
    }));
  }

  /** Caches prefetched results. Failed prefetches are not cached, so the guest's own call reaches the host. */
  keep(asked: readonly CalledFunction[], answers: readonly (ArrayBuffer | undefined)[]): void {
    asked.forEach((each, index) => {
      const answer = answers[index];
      if (answer) this.#answers.set(keyOf(each), new Uint8Array(answer));
    });
  }
}

function keyOf({ name, input }: CalledFunction): string {
  return `${name} ${new TextDecoder().decode(input)}`;
}

/** Returns the JSON-escaped names of a request's items, or an empty list if the request cannot be parsed. */
function namesIn(request: ArrayBuffer): string[] {
  try {
    const { items } = JSON.parse(new TextDecoder().decode(request));
    return items.map(({ name }: { name: unknown }) => JSON.stringify(name).slice(1, -1));
  } catch {
    return [];
  }
}
