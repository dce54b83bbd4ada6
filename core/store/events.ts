import { formatServiceRef } from "../base/mod.ts";
import type { StoreContext } from "./_context.ts";
import { mergeByTime, parseEvent } from "./_event_lines.ts";
import { listNames, makeLastingDirectory, readIfThere } from "./_directories.ts";
import { guarded, isFileError, isRecallTimeout } from "./_file_problems.ts";
import type { StateEvent } from "./documents.ts";
import { HostEventTail } from "./event_tail.ts";
import { Layout } from "./layout.ts";
import { linesBackwards, linesBackwardsIn } from "./_log_backwards.ts";
import type { EventLog, EventQuery, EventTail, TailOptions } from "./store.ts";

/** A log that has grown beyond this is put aside … */
const logBytesMax = 1024 * 1024;
/** … and this many are kept besides the one that grows. */
const oldLogsMax = 3;
/** So much is read of a host's logs where all together are too much. */
const hostBytesMin = 64 * 1024;

/** While a dead NFS client holds the log, an append is retried for longer than any usual lease. */
const heldRetryMs = 2_000;
const heldMsMax = 300_000;

type NewEvent = Omit<StateEvent, "id" | "at" | "host">;

type TimedEvent = Omit<StateEvent, "id" | "host">;

/**
 * The events of all hosts: `hosts/<host>/events.jsonl`, appended by that host alone, rotated to `events.1.jsonl` and on.
 *
 * An id is `<boot>-<sequence>`. What a reader has seen of several hosts is a list of ids, one for each: see `nextCursor`.
 */
export class HostEventLog implements EventLog {
  readonly #context: StoreContext;
  readonly #layout: Layout;
  #sequence: number | undefined;
  #turn: Promise<unknown> = Promise.resolve();
  /** What is written by the next append: all that came while the last one was under way. */
  #next: { readonly events: TimedEvent[]; readonly written: Promise<StateEvent[]> } | undefined;

  constructor(context: StoreContext) {
    this.#context = context;
    this.#layout = new Layout(context.root);
  }

  async append(event: NewEvent): Promise<StateEvent> {
    this.#next ??= this.#begin();
    const { events, written } = this.#next;
    const index =
      events.push({ ...event, at: new Date(this.#context.clock.nowMs()).toISOString() }) - 1;
    return (await written)[index];
  }

  /** In turns: ids increase in the order of the lines. */
  #begin(): { events: TimedEvent[]; written: Promise<StateEvent[]> } {
    const events: TimedEvent[] = [];
    const written = this.#turn.then(() => {
      this.#next = undefined;
      return guarded(this.#context, "write an event", () => this.#appendWhenFree(events));
    });
    this.#turn = written.catch(() => {});
    return { events, written };
  }

  read(filter: EventQuery): Promise<StateEvent[]> {
    return guarded(this.#context, "read the events", async () => {
      const after = new Set(filter.after?.split(",") ?? []);
      const found: StateEvent[] = [];
      const hosts = await listNames(this.#context, this.#layout.hosts);
      const { bytesMax = Infinity } = filter;
      // However many hosts there are, no more is read of all together; of each at least its newest.
      const query = { ...filter, bytesMax: Math.max(hostBytesMin, bytesMax / hosts.length) };
      for (const host of hosts) {
        found.push(...await this.#readHost(`${this.#layout.hosts}/${host}`, after, query));
      }
      // The order of each host's own lines is kept: its clock may have jumped.
      return mergeByTime(found).slice(-Math.max(0, filter.limit));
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
      await makeLastingDirectory(this.#context, directory);
      const text = await readIfThere(this.#context, path) ?? "";
      // A line that a crash has cut short is ended, so that it spoils no other.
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
      this.#sequence = undefined; // a full disk may have taken a part: the next append looks where that ends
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

  /** Reads a host's logs from the newest line back, until there are enough or one that was seen. */
  async #readHost(
    directory: string,
    after: ReadonlySet<string>,
    { bytesMax = Infinity, ...query }: EventQuery,
  ): Promise<StateEvent[]> {
    const found: StateEvent[] = [];
    const ids = new Set<string>(); // a log that is put aside while we read is read twice
    let leftBytes = bytesMax;
    for (let age = 0; age <= oldLogsMax && found.length < query.limit && leftBytes > 0; age++) {
      const name = age === 0 ? "events.jsonl" : `events.${age}.jsonl`;
      const lines = linesBackwardsIn(this.#context, `${directory}/${name}`, leftBytes);
      for await (const line of lines) {
        leftBytes -= line.length;
        // To look for a name is ten times quicker than to read a line.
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
 * Returns the cursor of a reader that has seen `events` after `cursor`: give it to `read` as `after` to get what is new
 * of every host. It holds the newest id of each boot, the latest `idsMax` of them.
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

function matches(event: StateEvent, { ref, item, withHosts }: EventQuery): boolean {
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
