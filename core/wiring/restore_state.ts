import { homedir } from "node:os";
import { resolve } from "node:path";
import {
  checkShare,
  listLocalBackups,
  openTrust,
  type OtherHosts,
  requireStateUnused,
  restoreState,
} from "../agent/mod.ts";
import { fail, message, ProblemError, suggest } from "../base/mod.ts";
import type { CliEnvironment, SeedOptions } from "../cli/mod.ts";
import { installedPaths } from "../install/mod.ts";
import { lineLogger } from "../platform/mod.ts";
import { openHostPlatform } from "../platform/host/mod.ts";
import { agentOptions } from "./agent_options.ts";
import { localStore, trustOwner } from "./seed.ts";
import { tlsPeers } from "./tls.ts";
import { defaultMode, resolvePaths, resolveRoot } from "./paths.ts";

/** Restores a backup to this host's state directory, or to the directory that was named. The default is the newest automatic backup. */
export async function restoreHostState(
  file: string | undefined,
  asked: SeedOptions,
  warn: (line: string) => void,
): ReturnType<CliEnvironment["restoreState"]> {
  const mode = asked.mode ?? defaultMode();
  const paths = resolvePaths(asked.root, mode);
  const logger = lineLogger({ form: "text" });
  const world = await openHostPlatform({ mode, runtime: paths.runtime, logger });
  try {
    const options = agentOptions(world, mode, paths, resolveRoot(asked.root) !== undefined);
    const known = await localStore(world.ports, options).agent.read();
    const state = resolve(asked.state ?? known?.state ?? options.state);
    const directory = `${options.stateBackups}/${known?.cluster}`;
    const backup = file ?? (await listLocalBackups(world.ports.files, directory))[0] ??
      refuseNoBackup();
    const isShared = await checkShare(world.ports, { state, uid: Deno.uid()! }, warn).catch(
      (error) => {
        if (asked.state !== undefined || !(error instanceof ProblemError)) throw error;
        throw new ProblemError({
          ...error.problem,
          fix: "Mount a new, empty share there; or name another directory with --state",
        });
      },
    );
    let others: OtherHosts | undefined;
    const restored = await restoreState(world.ports, {
      backup: resolve(backup),
      member: known,
      state,
      // A named file may be restored beside the live state, to test the backup.
      verify: file !== undefined ? undefined : async (unpacked) => {
        const owner = await trustOwner(world, options);
        const peers = tlsPeers(await openTrust(world.ports, owner), owner.cluster);
        others = await requireStateUnused({ ...world.ports, peers }, unpacked, owner.host);
      },
    });
    const disk = isShared || !known ? undefined : { server: known.address, mode };
    const isUnit = !options.isRelocated &&
      await world.ports.files.stat(installedPaths(mode, homedir()).unit) !== undefined;
    return { ...restored, ...others, backup, disk, isUnit, isNewPath: state !== known?.state };
  } finally {
    await world.close();
  }
}

function refuseNoBackup(): never {
  fail("CLI_USAGE", {
    what: "Cannot restore the state: this host has no automatic backup",
    why: "Up to three hosts have them: the first hosts by name, preferably not the state's servers",
    fix: message(
      "Run the command as the agent's user on one of those hosts, or name a backup: ",
      suggest("cluster restore FILE"),
    ),
  });
}
