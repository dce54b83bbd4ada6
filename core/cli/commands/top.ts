import type { BoardView, Client } from "../../api/mod.ts";
import type { AgentFlags } from "../flags.ts";
import { pastRestarts } from "../past_restarts.ts";
import { painter } from "../render/colour.ts";
import { tableColumnsMax } from "../render/columns.ts";
import type { Surroundings, UserTerminal } from "../surroundings.ts";
import { detailOf } from "../top/detail.ts";
import { drawAll } from "../top/frame.ts";
import { keysIn } from "../top/keys.ts";
import { Look } from "../top/look.ts";
import { TopScreen } from "../top/screen.ts";
import { firstView } from "../top/view.ts";
import { untilInterrupted, withAgent } from "../with_agent.ts";

/**
 * Debounces refreshes after events. With a slow agent the delay grows, so that requests take at most 10% of the time.
 */
const restMs = 500;
const restsPerLook = 9;

/** Shows the interactive cluster overview until the user quits. Without a terminal, prints the overview once. */
export async function top(it: Surroundings, flags: AgentFlags): Promise<void> {
  const board = await withAgent(it, flags, (client) => client.call("board", {}));
  const { terminal } = it;
  if (!it.stdout.isTerminal || terminal === undefined || terminal.type === "dumb") {
    const scene = { board, view: firstView, nowMs: it.nowMs() };
    const lines = drawAll(scene, tableColumnsMax(it), painter(it, it.stdout));
    return it.stdout.write(lines.map((line) => `${line.trimEnd()}\n`).join(""));
  }
  await untilInterrupted(it, (signal) => onScreen(it, flags, { board, signal, terminal }));
}

async function onScreen(
  it: Surroundings,
  flags: AgentFlags,
  { board, signal, terminal }: {
    readonly board: BoardView;
    readonly signal: AbortSignal;
    readonly terminal: UserTerminal;
  },
): Promise<void> {
  const ended = new AbortController();
  const both = AbortSignal.any([signal, ended.signal]);
  const giveBack = terminal.lend({ keys: true, screen: true });
  const screen = new TopScreen(it, board);
  const look = new Look();
  const stopResizing = terminal.onResize(() => {
    screen.redraw();
    look.now();
  });
  const take = (text: string) => {
    const before = screen.opened;
    const isOver = keysIn(text).some((key) => !screen.take(key));
    if (screen.opened !== before) look.now();
    return !isOver;
  };
  try {
    screen.draw();
    await Promise.race([
      follow(it, flags, { look, screen, signal: both }),
      readKeys(it, both, take),
    ]);
  } finally {
    ended.abort();
    stopResizing();
    giveBack();
  }
}

/** Refreshes the screen after each cluster event, and every few seconds. */
async function follow(
  it: Surroundings,
  flags: AgentFlags,
  { look, screen, signal }: {
    readonly look: Look;
    readonly screen: TopScreen;
    readonly signal: AbortSignal;
  },
): Promise<void> {
  const say = (why: string | undefined) => screen.say(why && `${why}. Showing its last answer`);
  await pastRestarts(it, flags, signal, async ({ client, answered }) => {
    const listening = new AbortController();
    listen(client, AbortSignal.any([signal, listening.signal]), () => look.heard());
    try {
      while (!signal.aborted) {
        const beganMs = performance.now();
        const { opened } = screen;
        if (opened === undefined) screen.showBoard(await client.call("board", {}, signal));
        else screen.showDetail(opened, await detailOf(client, opened, screen.size.columns));
        answered();
        const tookMs = performance.now() - beganMs;
        await look.next(Math.max(restMs, restsPerLook * tookMs), signal);
      }
    } finally {
      listening.abort();
    }
  }, say);
}

/** Calls back for each cluster event. Stream errors are ignored, because the next refresh reports them. */
async function listen(client: Client, signal: AbortSignal, heard: () => void): Promise<void> {
  try {
    for await (const _ of client.stream("watchEvents", { query: {} }, signal)) heard();
  } catch {
    // The agent is unreachable, or the command is exiting.
  }
}

/** Passes keyboard input to `take` until it returns false or the signal aborts. */
async function readKeys(
  it: Surroundings,
  signal: AbortSignal,
  take: (text: string) => boolean,
): Promise<void> {
  const reader = it.stdin().getReader();
  const decoder = new TextDecoder();
  const stop = () => void reader.cancel().catch(() => {});
  signal.addEventListener("abort", stop, { once: true });
  try {
    for (;;) {
      const { done, value } = await reader.read();
      if (done || !take(decoder.decode(value, { stream: true }))) return;
    }
  } finally {
    signal.removeEventListener("abort", stop);
  }
}
