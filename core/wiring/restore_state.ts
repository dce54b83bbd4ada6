import { resolve } from "node:path";
import { checkShare, type RestoredState, restoreState } from "../agent/mod.ts";
import type { SeedOptions } from "../cli/mod.ts";
import { lineLogger } from "../platform/mod.ts";
import { openHostPlatform } from "../platform/host/mod.ts";
import { agentOptions } from "./agent_options.ts";
import { localStore } from "./seed.ts";
import { defaultMode, resolvePaths, resolveRoot } from "./paths.ts";

/** Restores a backup to this host's state directory, or to the directory that was named. */
export async function restoreHostState(
  backup: string,
  asked: SeedOptions,
  warn: (line: string) => void,
): Promise<RestoredState> {
  const mode = asked.mode ?? defaultMode();
  const paths = resolvePaths(asked.root, mode);
  const logger = lineLogger({ form: "text" });
  const world = await openHostPlatform({ mode, runtime: paths.runtime, logger });
  try {
    const options = agentOptions(world, mode, paths, resolveRoot(asked.root) !== undefined);
    const known = await localStore(world.ports, options).agent.read();
    const state = resolve(asked.state ?? known?.state ?? options.state);
    await checkShare(world.ports, { state, uid: Deno.uid()! }, warn);
    return await restoreState(world.ports, {
      backup: resolve(backup),
      cluster: known?.cluster,
      state,
    });
  } finally {
    await world.close();
  }
}
