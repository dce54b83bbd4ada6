import { bootIdPrefixLength, heartbeatDuringUpgrade } from "../agent/mod.ts";
import type { SeedOptions } from "../cli/mod.ts";
import {
  IsolatedFiles,
  LocalFiles,
  LocalLocks,
  systemClock,
  systemRandom,
} from "../platform/mod.ts";
import { openHeartbeats, openLocalStore } from "../store/mod.ts";
import { defaultMode, resolvePaths } from "./paths.ts";

/**
 * Runs `work`, which restarts this host's agent, while writing heartbeats so that other hosts do not consider this host
 * dead.
 */
export async function whileUpgrading(
  { mode = defaultMode() }: SeedOptions,
  work: () => Promise<void>,
): Promise<void> {
  const ended = new AbortController();
  const state = new IsolatedFiles();
  // A heartbeat failure must not fail the upgrade. At worst, some instances fail over.
  const beating = writeHeartbeats(mode, state, ended.signal).catch(() => {});
  try {
    await work();
  } finally {
    ended.abort();
    state.close();
    await beating;
  }
}

async function writeHeartbeats(
  mode: "system" | "user",
  { files, locks }: IsolatedFiles,
  signal: AbortSignal,
): Promise<void> {
  const { config, own } = resolvePaths(undefined, mode);
  const id = (await Deno.readTextFile("/proc/sys/kernel/random/boot_id")).slice(
    0,
    bootIdPrefixLength,
  );
  const [clock, random, boot] = [systemClock, systemRandom, `${id}.upgrade`];
  const agent = await openLocalStore({
    ...{ clock, random, files: new LocalFiles(), locks: new LocalLocks() },
    ...{ configDirectory: config, directory: own, writer: { host: Deno.hostname(), boot } },
  }).agent.read();
  if (agent === undefined) return;
  const { cluster, host, state: root } = agent;
  const options = { clock, random, files, locks, root, writer: { host, boot } };
  await heartbeatDuringUpgrade({ clock, store: openHeartbeats(options, cluster) }, host, signal);
}
