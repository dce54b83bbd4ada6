import type { Client } from "../../api/mod.ts";
import type { OutputFlags, WatchFlags } from "../parser/flags.ts";
import { pause } from "./poll.ts";
import { withReconnect } from "./reconnect.ts";
import { ChangedRows } from "../render/table/changed_rows.ts";
import { lineWidth } from "../render/terminal/style.ts";
import { LiveText } from "../render/terminal/live_text.ts";
import { formatListing, type Listing, printRows } from "../render/output.ts";
import { wrapText } from "../render/terminal/wrap.ts";
import type { CliEnvironment } from "../environment.ts";
import { type AgentFlags, untilInterrupted, withAgent } from "./with_agent.ts";

/**
 * The poll interval for `--watch`. With a slow agent the interval grows, so that requests take at most 10% of the time.
 */
const pollIntervalMs = 1_000;
const idleFactor = 9;

/** Fetches rows from the agent and prints them. With `--watch`, keeps printing changes until Ctrl-C. */
export async function showRows<Row>(
  env: CliEnvironment,
  flags: AgentFlags & OutputFlags & WatchFlags,
  fetch: (client: Client) => Promise<readonly Row[]>,
  listing: Listing<Row>,
): Promise<void> {
  if (!flags.watch) {
    return await printRows(env, flags.output, await withAgent(env, flags, fetch), listing);
  }
  const { show, say } = watchView(env, flags, listing);
  await untilInterrupted(
    env,
    (signal) =>
      withReconnect(env, flags, signal, async ({ client, markConnected: answered }) => {
        while (!signal.aborted) {
          const beginMs = performance.now();
          const rows = await unlessAborted(fetch(client), signal);
          if (rows === undefined) return;
          answered();
          await show(rows);
          const tookMs = performance.now() - beginMs;
          await pause(Math.max(pollIntervalMs, idleFactor * tookMs), signal);
        }
      }, { onConnectionChange: say }),
  );
}

/** Returns the view for `--watch`: a table on a terminal is redrawn in place, and any other output is appended. */
function watchView<Row>(env: CliEnvironment, { output }: OutputFlags, listing: Listing<Row>) {
  const isTable = output === "table" || output === "wide";
  if (!isTable || !env.stdout.isTerminal || env.variable("TERM") === "dumb") {
    const changes = new ChangedRows(env, output, listing);
    return { show: (rows: readonly Row[]) => changes.show(rows), say: undefined };
  }
  const live = new LiveText(env);
  const tableOfRows = (rows: readonly Row[]) => formatListing(env, output, rows, listing);
  let last = "";
  return {
    show: (rows: readonly Row[]) => {
      last = rows.length === 0
        ? `There are no ${listing.plural}\n`
        : listing.isLog
        ? newestThatFit(live, rows.slice(-env.stdout.rows()), tableOfRows)
        : tableOfRows(rows);
      live.show(last);
    },
    say: (why: string | undefined) => {
      if (why === undefined) return;
      const note = wrapText(`${why}. Showing the last known state`, lineWidth(env, env.stdout));
      live.show(`${last}\n${note}\n`);
    },
  };
}

/** Formats as many of the newest rows as fit on the screen. */
function newestThatFit<Row>(
  live: LiveText,
  rows: readonly Row[],
  tableOfRows: (rows: readonly Row[]) => string,
): string {
  const table = tableOfRows(rows);
  return rows.length <= 1 || live.fits(table)
    ? table
    : newestThatFit(live, rows.slice(1), tableOfRows);
}

/**
 * Awaits `work`, but resolves to `undefined` as soon as the signal aborts, so that a hung agent cannot block Ctrl-C.
 */
async function unlessAborted<T>(work: Promise<T>, signal: AbortSignal): Promise<T | undefined> {
  const { promise, resolve } = Promise.withResolvers<undefined>();
  const end = () => resolve(undefined);
  signal.addEventListener("abort", end, { once: true });
  try {
    return await Promise.race([work, promise]);
  } finally {
    signal.removeEventListener("abort", end);
  }
}
