import type { Client, ClusterOverview } from "../../../api/mod.ts";
import { withReconnect } from "../../client/reconnect.ts";
import { painter, tableColumnsMax } from "../../render/terminal/style.ts";
import type { CliEnvironment, UserTerminal } from "../../environment.ts";
import { fetchDetail } from "./detail.ts";
import { drawAll } from "./frame.ts";
import { keysIn } from "./keys.ts";
import { RefreshScheduler } from "./refresh_scheduler.ts";
import { TopScreen } from "./screen.ts";
import { initialView } from "./view.ts";
import { type AgentFlags, untilInterrupted, withAgent } from "../../client/with_agent.ts";
import { printUsage } from "./usage.ts";
import { parseRef } from "../../parser/service_ref.ts";
import type { NamespaceFlags } from "../../parser/flags.ts";

/**
 * Debounces refreshes after events. With a slow agent the delay grows, so that requests take at most 10% of the time.
 */
const debounceMs = 500;
const idleFactor = 9;

/** Shows the interactive cluster overview until the user quits. Without a terminal, prints the overview once. */
export async function top(
  env: CliEnvironment,
  flags: AgentFlags & NamespaceFlags,
  name?: string,
): Promise<void> {
  if (name !== undefined) return await printUsage(env, flags, parseRef(name, flags.namespace));
  const board = await withAgent(env, flags, (client) => client.call("board", {}));
  const { terminal } = env;
  if (!env.stdout.isTerminal || terminal === undefined || terminal.type === "dumb") {
    const scene = { board, view: initialView, nowMs: env.nowMs() };
    const lines = drawAll(scene, tableColumnsMax(env), painter(env, env.stdout));
    return env.stdout.write(lines.map((line) => `${line.trimEnd()}\n`).join(""));
  }
  await untilInterrupted(env, (signal) => runInteractive(env, flags, { board, signal, terminal }));
}

async function runInteractive(
  env: CliEnvironment,
  flags: AgentFlags,
  { board, signal, terminal }: {
    readonly board: ClusterOverview;
    readonly signal: AbortSignal;
    readonly terminal: UserTerminal;
  },
): Promise<void> {
  const ended = new AbortController();
  const both = AbortSignal.any([signal, ended.signal]);
  const restoreTerminal = terminal.lend({ keys: true, screen: true });
  const screen = new TopScreen(env, board);
  const scheduler = new RefreshScheduler();
  const stopResizing = terminal.onResize(() => {
    screen.redraw();
    scheduler.refreshNow();
  });
  const onInput = (text: string) => {
    const before = screen.opened;
    const isOver = keysIn(text).some((key) => !screen.handleKey(key));
    if (screen.opened !== before) scheduler.refreshNow();
    return !isOver;
  };
  try {
    screen.draw();
    await Promise.race([
      refreshLoop(env, flags, { look: scheduler, screen, signal: both }),
      readKeys(env, both, onInput),
    ]);
  } finally {
    ended.abort();
    stopResizing();
    restoreTerminal();
  }
}

/** Refreshes the screen after each cluster event, and every few seconds. */
async function refreshLoop(
  env: CliEnvironment,
  flags: AgentFlags,
  { look: scheduler, screen, signal }: {
    readonly look: RefreshScheduler;
    readonly screen: TopScreen;
    readonly signal: AbortSignal;
  },
): Promise<void> {
  const onConnectionChange = (why: string | undefined) =>
    screen.setWarning(why && `${why}. Showing the last known state`);
  await withReconnect(env, flags, signal, async ({ client, markConnected: answered }) => {
    const listening = new AbortController();
    listen(client, AbortSignal.any([signal, listening.signal]), () => scheduler.onEvent());
    try {
      while (!signal.aborted) {
        const beganMs = performance.now();
        const { opened } = screen;
        if (opened === undefined) screen.showBoard(await client.call("board", {}, signal));
        else screen.showDetail(opened, await fetchDetail(client, opened, screen.size.columns));
        answered();
        const tookMs = performance.now() - beganMs;
        await scheduler.next(Math.max(debounceMs, idleFactor * tookMs), signal);
      }
    } finally {
      listening.abort();
    }
  }, { onConnectionChange });
}

/** Calls back for each cluster event. Stream errors are ignored, because the next refresh reports them. */
async function listen(client: Client, signal: AbortSignal, onEvent: () => void): Promise<void> {
  try {
    for await (const _ of client.stream("watchEvents", { query: {} }, signal)) onEvent();
  } catch {
    // The agent is unreachable, or the command is exiting.
  }
}

/** Passes keyboard input to `take` until it returns false or the signal aborts. */
async function readKeys(
  env: CliEnvironment,
  signal: AbortSignal,
  onInput: (text: string) => boolean,
): Promise<void> {
  const reader = env.stdin().getReader();
  const decoder = new TextDecoder();
  const stop = () => void reader.cancel().catch(() => {});
  signal.addEventListener("abort", stop, { once: true });
  try {
    for (;;) {
      const { done, value } = await reader.read();
      if (done || !onInput(decoder.decode(value, { stream: true }))) return;
    }
  } finally {
    signal.removeEventListener("abort", stop);
  }
}
