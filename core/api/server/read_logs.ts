import { setTimeout as sleep } from "node:timers/promises";
import type { ApiHandlers, AttachCommand, LogPositions } from "../../agent/mod.ts";
import type { ServiceRef } from "../../base/mod.ts";
import { formatLogPositions, LogCursor, parseLogPositions } from "../log_positions.ts";
import type { LogLine } from "../views.ts";
import type { InputOf } from "../operation_types.ts";
import { WithId } from "./event_stream.ts";
import { type Attach, logLines } from "./log_lines.ts";

/** The poll interval for added, removed and moved instances while logs are followed. */
const pollIntervalMs = 10_000;
/** Exponential backoff before logs are reopened, after instances change or a remote log ends. */
const retryDelayMs = 500;
const retryDelayMsMax = 10_000;

type Query = InputOf<"logs">["query"];

/**
 * Yields a service's log lines, each with an id from which a stream resumes without loss or duplicates. Following
 * continues across moves and agent restarts.
 */
export async function* readLogs(
  agent: ApiHandlers,
  ref: ServiceRef,
  query: Query,
  attach: Attach,
  signal: AbortSignal,
): AsyncGenerator<LogLine | WithId<LogLine>> {
  const { follow = false, since } = query;
  let lookupMs = 0;
  const find = (after?: LogPositions) => {
    lookupMs = Date.now();
    return findCommands(agent, ref, query, after);
  };
  const cursor = new LogCursor(parseLogPositions(query.after ?? ""), query.lines);
  const errors = new ErrorDeduplicator();
  let waitMs = retryDelayMs;
  let commands = await find(query.after === undefined ? undefined : cursor.positions);
  for (;;) {
    cursor.restart();
    const hasPositions = recordStartPositions(cursor, commands, query);
    cursor.recordLookup(lookupMs);
    if (follow && hasPositions) yield new WithId(formatLogPositions(cursor.positions));
    const session = new FollowSession(commands, find, () => cursor.recordLookup(lookupMs), signal);
    const isFollowed = follow && hasPositions && !query.here;
    const options = { follow, since, cursor, ...(isFollowed && { onEnd: session.onEnd }) };
    const redact = commands.find((each) => each.redact)?.redact;
    if (isFollowed) session.watch();
    try {
      for await (const read of logLines(commands, attach, session.signal, options)) {
        const line = redact ? { ...read, text: redact(read.text) } : read;
        if (errors.isRepeated(line)) continue;
        yield hasPositions ? new WithId(formatLogPositions(cursor.positions), line) : line;
      }
    } finally {
      session.end();
    }
    if (signal.aborted || !session.isChanged) return;
    waitMs = session.isLong ? retryDelayMs : Math.min(2 * waitMs, retryDelayMsMax);
    commands = await retryLookup(() => find(cursor.positions), waitMs, signal);
  }
}

function findCommands(
  agent: ApiHandlers,
  ref: ServiceRef,
  { instance, lines, since, follow = false, run, own, site, build, here }: Query,
  after: LogPositions | undefined,
): Promise<AttachCommand[]> {
  return agent.services.logs(ref, instance, {
    lines,
    since,
    follow,
    ...(run !== undefined && { run }),
    ...(own && { own }),
    ...(build && { build }),
    ...(site !== undefined && { site }),
    ...(after && { after }),
    here,
  });
}

/** Records each log's start position. Returns whether any position is known. */
function recordStartPositions(
  cursor: LogCursor,
  commands: readonly AttachCommand[],
  { lines }: Query,
): boolean {
  // A log without a position is reread from the start, or from the current time if zero lines were requested.
  const first = { atUs: lines === 0 ? Date.now() * 1_000 : 0, lines: 0 };
  const known = commands.filter(({ log }) => log !== undefined);
  for (const { log, file } of known) {
    cursor.advance(log!.name, file ? { bytes: file.fromBytes } : log!.after ?? first);
  }
  return known.length > 0;
}

/** One period of following a fixed set of logs. Ends if the instances change or a remote log ends. */
class FollowSession {
  readonly #names: string;
  readonly #changed = new AbortController();
  #timer: ReturnType<typeof setTimeout> | undefined;
  readonly #startMs = performance.now();
  readonly signal: AbortSignal;

  constructor(
    commands: readonly AttachCommand[],
    private readonly find: () => Promise<readonly AttachCommand[]>,
    private readonly onUnchanged: () => void,
    signal: AbortSignal,
  ) {
    this.#names = namesOf(commands);
    this.signal = AbortSignal.any([signal, this.#changed.signal]);
  }

  get isChanged(): boolean {
    return this.#changed.signal.aborted;
  }

  get isLong(): boolean {
    return performance.now() - this.#startMs > pollIntervalMs;
  }

  watch(): void {
    this.#timer = setTimeout(async () => {
      // If the lookup fails, keep reading the current logs.
      const names = await this.find().then(namesOf, () => undefined);
      if (this.signal.aborted) return;
      if (names !== undefined && names !== this.#names) return this.#changed.abort();
      if (names !== undefined) this.onUnchanged();
      this.watch();
    }, pollIntervalMs);
  }

  readonly onEnd = ({ elsewhere }: AttachCommand): void => {
    if (elsewhere === undefined || this.signal.aborted) return; // for example, the remote agent has stopped
    this.#changed.abort();
  };

  end(): void {
    clearTimeout(this.#timer);
  }
}

function namesOf(commands: readonly AttachCommand[]): string {
  return commands.map(({ log }) => log?.name).sort().join();
}

/** Retries until the lookup succeeds, because a host may return or its instances may move. */
async function retryLookup(
  find: () => Promise<AttachCommand[]>,
  waitMs: number,
  signal: AbortSignal,
): Promise<AttachCommand[]> {
  for (;;) {
    await sleep(waitMs, undefined, { signal }).catch(() => {});
    if (signal.aborted) return [];
    const found = await find().catch(() => undefined);
    if (found) return found;
  }
}

/** Suppresses repeated errors about an unavailable log. */
class ErrorDeduplicator {
  readonly #last = new Map<string, string>();

  isRepeated({ instance, stream, text }: LogLine): boolean {
    if (stream === "stdout") {
      this.#last.delete(instance);
      return false;
    }
    const isSame = this.#last.get(instance) === text;
    this.#last.set(instance, text);
    return isSame;
  }
}
