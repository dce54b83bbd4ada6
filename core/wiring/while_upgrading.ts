import { bootIdPrefixLength, heartbeatDuringUpgrade } from "../agent/mod.ts";
import { toProblem } from "../base/mod.ts";
import type { SeedOptions } from "../cli/mod.ts";
import {
  IsolatedFiles,
  LocalFiles,
  LocalLocks,
  systemClock,
  systemRandom,
} from "../platform/mod.ts";
import { openHostRecords, openLocalStore } from "../store/mod.ts";
import { defaultMode, resolvePaths } from "./paths.ts";

/**
 * Runs `work`, which restarts this host's agent, while writing heartbeats so that other hosts do not consider this host
 * dead. A failed heartbeat does not fail the upgrade: `warn` receives the first failure.
 */
export async function whileUpgrading(
  { mode = defaultMode() }: SeedOptions,
  work: () => Promise<void>,
  warn: (line: string) => void,
): Promise<void> {
  const ended = new AbortController();
  const state = new IsolatedFiles();
  let hasWarned = false;
  const onFailure = (error: unknown): void => {
    if (hasWarned) return;
    hasWarned = true;
    const { what, why } = toProblem(error, "write the heartbeat");
    warn(
      `warning: ${what}${why ? `: ${why}` : ""}. ` +
        "If the agent restarts slowly, this host's instances can fail over",
    );
  };
  const beating = writeHeartbeats(mode, state, ended.signal, onFailure).catch(onFailure);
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
  onFailure: (error: unknown) => void,
): Promise<void> {
  const { config, own } = resolvePaths(undefined, mode);
  const id = (await Deno.readTextFile("/proc/sys/kernel/random/boot_id")).slice(
    0,
    bootIdPrefixLength,
  );
  const [clock, random, boot] = [systemClock, systemRandom, `${id}.upgrade`];
  const local = openLocalStore({
    ...{ clock, random, files: new LocalFiles(), locks: new LocalLocks() },
    ...{ configDirectory: config, directory: own, writer: { host: Deno.hostname(), boot } },
  });
  const agent = await local.agent.read();
  // A copy of another host must not write that host's heartbeat.
  if (agent === undefined || await local.duplicate.read()) return;
  const { cluster, host, state: root } = agent;
  const options = { clock, random, files, locks, root, writer: { host, boot } };
  const store = openHostRecords(options, cluster);
  await heartbeatDuringUpgrade({ clock, store }, host, signal, onFailure);
}
