import { formatServiceRef } from "../../../base/mod.ts";
import { type AnswerOf, type EventSummaryView, exitCodeOf, toProblems } from "../../../api/mod.ts";
import { isCountAsNamespace } from "./inventory.ts";
import { exitCodes } from "../../exit_codes.ts";
import type { NamespaceFlags, OutputFlags, WatchFlags } from "../../parser/flags.ts";
import { withReconnect } from "../../client/reconnect.ts";
import { parseSince } from "../../parser/since.ts";
import { type Listing, printData, printRows } from "../../render/output.ts";
import { listScope } from "../../parser/service_ref.ts";
import { showRows } from "../../client/show_rows.ts";
import type { CliEnvironment } from "../../environment.ts";
import { type AgentFlags, untilInterrupted, withAgent } from "../../client/with_agent.ts";
import { firstLine } from "../../render/table/one_line.ts";

/** The options of `event list`. */
export interface EventFlags {
  readonly limit?: number;
  readonly since?: string;
  readonly summary?: boolean;
}

type Event = AnswerOf<"watchEvents">;
type Flags = AgentFlags & NamespaceFlags & OutputFlags & WatchFlags & EventFlags;

const limitDefault = 50;
/** The agent's maximum number of events per request, used with `--since`. */
const limitMax = 10_000;
const summariesMax = 1_000;
/** Maximum number of missed events to fetch after reconnecting to the agent. */
const missedMax = 1_000;

export async function listEvents(
  env: CliEnvironment,
  flags: Flags,
  service?: string,
): Promise<void> {
  const scope = listScope(flags, service);
  const since = flags.since === undefined ? undefined : parseSince(flags.since, env.nowMs());
  const { limit } = flags;
  if (flags.summary) {
    const most = since === undefined ? limitDefault : summariesMax;
    const range = { limit: limit ?? most, ...(since !== undefined && { after: since }) };
    return await listEventSummaries(env, flags, service, range);
  }
  if (flags.watch) return await watchEvents(env, flags, scope, since);
  const query = { ...scope, limit: limit ?? (since === undefined ? limitDefault : limitMax) };
  const found = await withAgent(env, flags, (client) => client.call("events", { query }));
  const rows = found.filter(({ at }) => since === undefined || at >= since);
  await printRows(env, flags.output, rows, listing);
  if (rows.length === 0 && await isCountAsNamespace(env, flags)) {
    env.stderr.write(
      `There is no namespace "${flags.namespace}": -n is short for --namespace. ` +
        `For the newest ${flags.namespace} events: --limit ${flags.namespace}\n`,
    );
  }
}

/** Prints the past events that `--since` and `--limit` select, then streams. After a reconnect, catches up first. */
async function watchEvents(
  env: CliEnvironment,
  flags: Flags,
  scope: ReturnType<typeof listScope>,
  since: string | undefined,
): Promise<void> {
  const cursor = new EventCursor();
  const print = async (event: Event) => {
    if (cursor.markSeen(event)) await printEvent(env, event, flags.output);
  };
  await untilInterrupted(
    env,
    (signal) =>
      withReconnect(env, flags, signal, async ({ client, markConnected: answered }) => {
        // Subscribe before fetching past events, so that no event falls between the two requests.
        const stream = client.stream("watchEvents", { query: scope }, signal);
        const first = stream.next();
        first.catch(() => {}); // the loop below rethrows the error
        const { after } = cursor;
        const query = { ...scope, limit: since === undefined ? missedMax : limitMax, after };
        const past = await client.call("events", { query }).catch(ignoreUnknownService);
        answered();
        const shown = after === undefined ? selectBacklog(past, since, flags.limit) : past;
        // The newest past event may also be the first event of the stream.
        for (const event of past) cursor.advance(event);
        for (const event of shown) await print(event);
        for (let next = await first; !next.done; next = await stream.next()) {
          await print(next.value);
        }
      }),
  );
}

/** Returns the past events to print before the stream. Without `--since` and `--limit`, there are none. */
function selectBacklog(
  past: readonly Event[],
  since: string | undefined,
  limit: number | undefined,
): readonly Event[] {
  const recent = past.filter(({ at }) => since === undefined || at >= since);
  const count = limit ?? (since === undefined ? 0 : recent.length);
  return recent.slice(Math.max(0, recent.length - count));
}

/** Treats an unknown service as having no events, so that users can watch a service before it is deployed. */
function ignoreUnknownService(error: unknown): Event[] {
  if (exitCodeOf(toProblems(error, "read the events")) === exitCodes.notFound) return [];
  throw error;
}

/**
 * Tracks which events were seen, across all hosts. An event id consists of an agent's start id and a sequence number.
 */
class EventCursor {
  readonly #newest = new Map<string, number>();
  readonly #seen = new Set<string>();

  /** The `after` query parameter that selects unseen events, or `undefined` if no event was seen. */
  get after(): string | undefined {
    const ids = [...this.#newest].map(([start, number]) => `${start}-${number}`);
    return ids.length > 0 ? ids.join(",") : undefined;
  }

  advance({ id }: Event): void {
    const at = id.lastIndexOf("-");
    const [start, number] = [id.slice(0, at), Number(id.slice(at + 1))];
    this.#newest.set(start, Math.max(number, this.#newest.get(start) ?? 0));
  }

  /** Marks an event as seen. Returns false if the event is a duplicate. */
  markSeen(event: Event): boolean {
    if (this.#seen.has(event.id)) return false;
    this.#seen.add(event.id);
    if (this.#seen.size > 2 * missedMax) this.#seen.delete(this.#seen.values().next().value!);
    this.advance(event);
    return true;
  }
}

const listing: Listing<Event> = {
  plural: "events",
  name: (row) => row.id,
  columns: [
    { title: "AT", of: (row) => row.at },
    { title: "HOST", of: (row) => row.host },
    { title: "SERVICE", of: serviceOf },
    { title: "ITEM", of: (row) => row.item ?? "" },
    { title: "EVENT", of: (row) => row.type },
    { title: "MESSAGE", of: (row) => row.message },
    { title: "ID", wide: true, of: (row) => row.id },
  ],
};

/** Prints a streamed event as one line, or as one YAML document. */
async function printEvent(
  env: CliEnvironment,
  event: Event,
  format: Flags["output"],
): Promise<void> {
  if (format !== "yaml") return env.stdout.write(`${formatEvent(event, format)}\n`);
  env.stdout.write("---\n");
  await printData(env, format, event);
}

/** Formats an event as a plain line, because column widths cannot be known for a stream. */
function formatEvent(event: Event, format: Exclude<Flags["output"], "yaml">): string {
  if (format === "json") return JSON.stringify(event);
  if (format === "name") return event.id;
  return [event.at, event.host, serviceOf(event), event.item, event.type, firstLine(event.message)]
    .filter(Boolean).join("  ");
}

function serviceOf(event: Event): string {
  return event.namespace && event.service
    ? formatServiceRef({ namespace: event.namespace, service: event.service })
    : "";
}

/** Implements `event list --summary`: one row per group of related events, oldest first. */
async function listEventSummaries(
  env: CliEnvironment,
  flags: Flags,
  service: string | undefined,
  range: { readonly limit: number; readonly after?: string },
): Promise<void> {
  const query = { ...listScope(flags, service), ...range };
  await showRows(
    env,
    flags,
    async (client) => (await client.call("stories", { query })).toReversed(),
    summaryListing,
  );
}

const summaryListing: Listing<EventSummaryView> = {
  plural: "events",
  name: (row) => row.id,
  isLog: true,
  columns: [
    { title: "AT", of: (row) => row.at },
    { title: "UNTIL", wide: true, of: (row) => row.until ?? "" },
    { title: "STATE", of: (row) => row.state },
    { title: "WHAT", of: (row) => row.title },
    { title: "MORE", of: (row) => row.more.join("; ") },
    { title: "SERVICE", wide: true, of: (row) => row.ref ? formatServiceRef(row.ref) : "" },
    { title: "HOST", wide: true, of: (row) => row.host ?? "" },
    { title: "BY", wide: true, of: (row) => row.by ?? "" },
  ],
};
