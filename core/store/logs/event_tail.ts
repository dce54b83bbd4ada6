import type { StoreContext } from "../files/context.ts";
import { mergeByTime, parseEvent } from "./event_lines.ts";
import { listNames } from "../files/directories.ts";
import { guarded, isFileError } from "../files/file_problems.ts";
import type { StateEvent } from "../schemas/logs.ts";
import { Layout } from "../files/layout.ts";
import type { EventTail, TailOptions } from "../store.ts";

/**
 * Follows the event logs of other hosts, like `tail -f`. A log is read only if it has grown. If a log was rotated (see
 * `HostEventLog`), the rest of the rotated file is read first.
 */
export class HostEventTail implements EventTail {
  readonly #context: StoreContext;
  readonly #layout: Layout;
  /** The read offset in each host's log. `undefined` before the first call. */
  #seen: Map<string, number> | undefined;

  readonly #withOwn: boolean;

  constructor(context: StoreContext, { withOwn = false }: TailOptions = {}) {
    this.#context = context;
    this.#withOwn = withOwn;
    this.#layout = new Layout(context.root);
  }

  next(): Promise<StateEvent[]> {
    return guarded(this.#context, "read the events", async () => {
      const isFirst = this.#seen === undefined;
      this.#seen ??= new Map();
      const found: StateEvent[] = [];
      for (const host of await listNames(this.#context, this.#layout.hosts)) {
        if (host === this.#context.writer.host && !this.#withOwn) continue;
        if (isFirst) this.#seen.set(host, await this.#sizeOf(host));
        else found.push(...await this.#readHost(host, this.#seen));
      }
      return mergeByTime(found);
    });
  }

  async #readHost(host: string, seen: Map<string, number>): Promise<StateEvent[]> {
    const before = seen.get(host) ?? 0;
    const size = await this.#sizeOf(host);
    if (size === before) return [];
    const texts: string[] = [];
    // If the log shrank, it was rotated, and the old offset refers to the rotated file.
    const from = size < before ? 0 : before;
    if (size < before) texts.push((await this.#read(host, "events.1.jsonl", before)).text);
    const { text, bytes } = await this.#read(host, "events.jsonl", from);
    texts.push(text);
    seen.set(host, from + bytes);
    return texts.flatMap((each) => each.split("\n")).filter(Boolean)
      .flatMap((line) => parseEvent(line) ?? []);
  }

  /** Reads complete lines from an offset. A partly written line is left for the next call. */
  async #read(
    host: string,
    name: string,
    from: number,
  ): Promise<{ readonly text: string; readonly bytes: number }> {
    const { files } = this.#context;
    const path = `${this.#layout.host(host)}/${name}`;
    const size = (await files.stat(path))?.sizeBytes ?? 0;
    const all = size <= from
      ? new Uint8Array()
      : await files.readPart(path, from, size - from).catch((error) => {
        if (isFileError(error, "ENOENT")) return new Uint8Array();
        throw error;
      });
    const bytes = all.lastIndexOf(0x0a) + 1;
    return { text: new TextDecoder().decode(all.subarray(0, bytes)), bytes };
  }

  async #sizeOf(host: string): Promise<number> {
    const info = await this.#context.files.stat(`${this.#layout.host(host)}/events.jsonl`);
    return info?.sizeBytes ?? 0;
  }
}
