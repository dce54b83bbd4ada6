import type { Client } from "../api/mod.ts";
import type { AgentFlags, OutputFlags, WatchFlags } from "./flags.ts";
import { pastRestarts, pause } from "./past_restarts.ts";
import { ChangedRows } from "./render/changed_rows.ts";
import { columnsOf } from "./render/columns.ts";
import { wrapText } from "./render/wrap.ts";
import { LiveText } from "./render/live_text.ts";
import { type Listing, printRows, tableOf } from "./render/output.ts";
import type { Surroundings } from "./surroundings.ts";
import { untilInterrupted, withAgent } from "./with_agent.ts";

/**
 * The poll interval for `--watch`. With a slow agent the interval grows, so that requests take at most 10% of the time.
 */
const lookEveryMs = 1_000;
const restsPerLook = 9;

/** Fetches rows from the agent and prints them. With `--watch`, keeps printing changes until Ctrl-C. */
export async function showRows<Row>(
  it: Surroundings,
  flags: AgentFlags & OutputFlags & WatchFlags,
  fetch: (client: Client) => Promise<readonly Row[]>,
  listing: Listing<Row>,
): Promise<void> {
  if (!flags.watch) {
    return await printRows(it, flags.output, await withAgent(it, flags, fetch), listing);
  }
  const { show, say } = viewOf(it, flags, listing);
  await untilInterrupted(
    it,
    (signal) =>
      pastRestarts(it, flags, signal, async ({ client, answered }) => {
        while (!signal.aborted) {
          const beginMs = performance.now();
          const rows = await unlessAborted(fetch(client), signal);
          if (rows === undefined) return;
          answered();
          await show(rows);
          const tookMs = performance.now() - beginMs;
          await pause(Math.max(lookEveryMs, restsPerLook * tookMs), signal);
        }
      }, say),
  );
}

/** Returns the view for `--watch`: a table on a terminal is redrawn in place, and any other output is appended. */
function viewOf<Row>(it: Surroundings, { output }: OutputFlags, listing: Listing<Row>) {
  const isTable = output === "table" || output === "wide";
  if (!isTable || !it.stdout.isTerminal || it.env("TERM") === "dumb") {
    const changes = new ChangedRows(it, output, listing);
    return { show: (rows: readonly Row[]) => changes.show(rows), say: undefined };
  }
  const live = new LiveText(it);
  const tableOfRows = (rows: readonly Row[]) => tableOf(it, output, rows, listing);
  let last = "";
  return {
    show: (rows: readonly Row[]) => {
      last = rows.length === 0
        ? `There are no ${listing.plural}\n`
        : listing.isLog
        ? newestThatFit(live, rows.slice(-it.stdout.rows()), tableOfRows)
        : tableOfRows(rows);
      live.show(last);
    },
    say: (why: string | undefined) => {
      if (why === undefined) return;
      const note = wrapText(`${why}. Showing its last answer`, columnsOf(it, it.stdout));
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
