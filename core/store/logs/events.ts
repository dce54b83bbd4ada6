import { formatServiceRef, mapConcurrently, Mutex } from "../../base/mod.ts";
import type { StoreContext } from "../files/context.ts";
import { mergeByTime, parseEvent } from "./event_lines.ts";
import { listNames, makeDurableDirectory, readIfThere } from "../files/directories.ts";
import { guarded, isFileError, isRecallTimeout } from "../files/file_problems.ts";
import type { StateEvent } from "../schemas/logs.ts";
import { HostEventTail } from "./event_tail.ts";
import { Layout } from "../files/layout.ts";
import { linesBackwards, linesBackwardsIn } from "./read_backwards.ts";
import type { EventLog, EventQuery, EventTail, TailOptions } from "../store.ts";

/** The log is rotated at this size. */
const logBytesMax = 1024 * 1024;
/** The number of rotated logs to keep. */
const oldLogsMax = 3;
/** The minimum number of bytes read per host, even if the query's total limit is lower. */
const hostBytesMin = 64 * 1024;
/** How many hosts' logs are read at the same time. */
const readsMax = 32;

/** While a dead NFS client holds the log, an append is retried for longer than any usual lease. */
const heldRetryMs = 2_000;
const heldMsMax = 300_000;

type NewEvent = Omit<StateEvent, "id" | "at" | "host">;

type TimedEvent = Omit<StateEvent, "id" | "host">;

/**
 * The event logs of all hosts. Each host appends only to its own `hosts/<host>/events.jsonl`, which is rotated to
 * `events.1.jsonl` and so on.
 *
 * An event id is `<boot>-<sequence>`. A reader's position is a list of ids, one per host; see `nextCursor`.
 */
export class HostEventLog implements EventLog {
  readonly #context: StoreContext;
  readonly #layout: Layout;
  #sequence: number | undefined;
  readonly #mutex = new Mutex();
  /** The next batch, which collects the events that arrive while the previous append is in progress. */
  #next: { readonly events: TimedEvent[]; readonly written: Promise<StateEvent[]> } | undefined;

  constructor(context: StoreContext) {
    this.#context = context;
    this.#layout = new Layout(context.root);
  }

  async append(event: NewEvent): Promise<StateEvent> {
    this.#next ??= this.#startBatch();
    const { events, written } = this.#next;
    const index =
      events.push({ ...event, at: new Date(this.#context.clock.nowMs()).toISOString() }) - 1;
    return (await written)[index];
  }

  /** Starts a batch. Batches are written in sequence, so that ids increase in line order. */
  #startBatch(): { events: TimedEvent[]; written: Promise<StateEvent[]> } {
    const events: TimedEvent[] = [];
    const written = this.#mutex.run(() => {
      this.#next = undefined;
      return guarded(this.#context, "write an event", () => this.#appendWhenFree(events));
    });
    return { events, written };
  }

  read(filter: EventQuery): Promise<StateEvent[]> {
    return guarded(this.#context, "read the events", async () => {
      const after = new Set(filter.after?.split(",") ?? []);
      const hosts = await listNames(this.#context, this.#layout.hosts);
      const { bytesMax = Infinity } = filter;
      // Divide the byte limit among the hosts, but always read each host's newest events.
      const query = { ...filter, bytesMax: Math.max(hostBytesMin, bytesMax / hosts.length) };
      const found = await mapConcurrently(
        hosts,
        readsMax,
        (host) => this.#readHost(`${this.#layout.hosts}/${host}`, after, query),
      );
      // Keep each host's line order, because its clock may have jumped.
      return mergeByTime(found.flat()).slice(-Math.max(0, filter.limit));
    });
  }

  tail(options?: TailOptions): EventTail {
    return new HostEventTail(this.#context, options);
  }

  async #appendWhenFree(events: readonly TimedEvent[]): Promise<StateEvent[]> {
    const { clock } = this.#context;
    const endMs = clock.monotonicMs() + heldMsMax;
    for (;;) {
      try {
        return await this.#append(events);
      } catch (error) {
        if (!isRecallTimeout(error) || clock.monotonicMs() >= endMs) throw error;
      }
      await clock.sleep(heldRetryMs);
    }
  }

  async #append(events: readonly TimedEvent[]): Promise<StateEvent[]> {
    const { files, writer } = this.#context;
    const directory = this.#layout.host(writer.host);
    const path = `${directory}/events.jsonl`;
    let lead = "";
    if (this.#sequence === undefined) {
      await makeDurableDirectory(this.#context, directory);
      const text = await readIfThere(this.#context, path) ?? "";
      // Terminate a line that a crash truncated, so that it does not corrupt the next line.
      if (text !== "" && !text.endsWith("\n")) lead = "\n";
      const before = await readIfThere(this.#context, `${directory}/events.1.jsonl`) ?? "";
      this.#sequence = lastSequence(`${before}\n${text}`, writer.boot);
    }
    const { boot, host } = writer;
    const whole: StateEvent[] = [];
    for (const { at, ...event } of events) {
      whole.push({ id: `${boot}-${++this.#sequence}`, at, host, ...event });
    }
    try {
      await files.append(path, lead + whole.map((each) => `${JSON.stringify(each)}\n`).join(""));
    } catch (error) {
      this.#sequence = undefined; // A full disk may have written a partial line, so the next append rereads the log.
      throw error;
    }
    await this.#rotate(directory, path).catch((error) => {
      if (!isRecallTimeout(error)) throw error; // The events are written. The next append rotates.
    });
    return whole;
  }

  async #rotate(directory: string, path: string): Promise<void> {
    const { files } = this.#context;
    const info = await files.stat(path);
    if (!info || info.sizeBytes < logBytesMax) return;
    for (let age = oldLogsMax; age >= 1; age--) {
      const younger = age === 1 ? path : `${directory}/events.${age - 1}.jsonl`;
      try {
        await files.rename(younger, `${directory}/events.${age}.jsonl`);
      } catch (error) {
        if (!isFileError(error, "ENOENT")) throw error;
      }
    }
  }

  /** Reads a host's logs backwards until the limit or the cursor is reached. */
  async #readHost(
    directory: string,
    after: ReadonlySet<string>,
    { bytesMax = Infinity, ...query }: EventQuery,
  ): Promise<StateEvent[]> {
    const found: StateEvent[] = [];
    const ids = new Set<string>(); // Deduplicates events, because a log that is rotated during the read is read twice.
    let leftBytes = bytesMax;
    for (let age = 0; age <= oldLogsMax && found.length < query.limit && leftBytes > 0; age++) {
      const name = age === 0 ? "events.jsonl" : `events.${age}.jsonl`;
      const lines = linesBackwardsIn(this.#context, `${directory}/${name}`, leftBytes);
      for await (const line of lines) {
        leftBytes -= line.length;
        // Fast path: a substring search is ten times faster than parsing the line.
        const isOther = query.ref && !line.includes(JSON.stringify(query.ref.service)) &&
          !(query.withHosts && !line.includes('"service":'));
        if (isOther && after.size === 0) continue;
        const event = parseEvent(line);
        if (!event) continue;
        if (after.has(event.id)) return found.reverse();
        if (!matches(event, query) || ids.has(event.id)) continue;
        ids.add(event.id);
        found.push(event);
        if (found.length >= query.limit) break;
      }
    }
    return found.reverse();
  }
}

/**
 * Advances a cursor past `events`. Pass the result to `read` as `after` to get only newer events. The cursor holds the
 * newest id of each of the latest 1,000 boots.
 */
export function nextCursor(cursor: string | undefined, events: readonly StateEvent[]): string {
  const idsMax = 1_000;
  const byBoot = new Map<string, string>();
  for (const id of [...cursor?.split(",").filter(Boolean) ?? [], ...events.map(({ id }) => id)]) {
    const boot = id.slice(0, id.lastIndexOf("-"));
    byBoot.delete(boot);
    byBoot.set(boot, id);
  }
  return [...byBoot.values()].slice(-idsMax).join(",");
}

function matches(event: StateEvent, { ref, item, withHosts, accepts }: EventQuery): boolean {
  if (accepts?.(event) === false) return false;
  const { namespace, service } = event;
  if (withHosts && service === undefined) return true;
  if (item !== undefined && event.item !== item) return false;
  if (!ref) return true;
  return namespace !== undefined && service !== undefined &&
    formatServiceRef({ namespace, service }) === formatServiceRef(ref);
}

function lastSequence(text: string, boot: string): number {
  for (const line of linesBackwards(text)) {
    const id = parseEvent(line)?.id;
    if (id === undefined) continue;
    const at = id.lastIndexOf("-");
    return id.slice(0, at) === boot ? Number(id.slice(at + 1)) : 0;
  }
  return 0;
}
